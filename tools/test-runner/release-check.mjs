// The release check: runs each step once, most of them in parallel.
import { durationOf, recordDurations } from './durations.mjs';
import { runQueue } from './queue.mjs';
import { isAllowedSkip, print } from './report.mjs';
import { describeStep, hungMsOf, logTail } from './steps.mjs';

const PROGRESS_INTERVAL_MS = 60_000;

/**
 * @typedef {import('./catalog.mjs').Step} Step
 * @typedef {{ step: Step, isPassed?: boolean, skipped: { reason: string }[], log?: string }} Outcome
 *
 * @typedef {object} ReleaseOptions
 * @property {import('./records.mjs').StepRecords} records
 * @property {NodeJS.ProcessEnv} env
 * @property {string} commit The output of `git describe --dirty`, or an empty string.
 * @property {boolean} [isResuming]
 * @property {boolean} [isRecording]
 * @property {(text: string) => void} [report]
 */

const durationKey = ({ file, name }) => file?.source ?? name;

/** Returns the result from an earlier run if it is complete, and belongs to exactly this code. */
function earlierPass(step, { records, commit, isResuming }) {
  if (!isResuming || commit === '' || commit.endsWith('-dirty')) return undefined;
  const last = records.last(step);
  return last?.isPassed && last.commit === commit && last.skipped.every(isAllowedSkip)
    ? last
    : undefined;
}

/** @returns {Promise<Outcome & { text: string }>} */
async function checkStep(step, options) {
  const { records, env, commit, isRecording, report = print } = options;
  const reason = step.needs();
  if (reason) return { step, skipped: [{ reason }], text: `skipped ${step.name}: ${reason}` };
  const earlier = earlierPass(step, options);
  if (earlier) return { ...earlier, step, text: `${describeStep(earlier)} (earlier run)` };
  const log = records.path(step, '.log');
  if (step.phase !== undefined) report(`running ${step.name} (log: ${log})`);
  const result = await records.run(step, { env, log, limitMs: hungMsOf(step) });
  const isComplete = result.isPassed && result.skipped.every(isAllowedSkip);
  const pass = isComplete ? { commit, at: new Date().toISOString() } : records.last(step)?.pass;
  records.store(step, { ...result, commit, pass });
  if (isComplete) recordDurations([{ ...result, name: durationKey(step) }], isRecording);
  const text = [describeStep(result), ...(result.isPassed ? [] : [logTail(log)])].join('\n');
  return { ...result, step, log, text };
}

/**
 * @param {Step[]} steps
 * @param {ReleaseOptions} options
 * @returns {Promise<Outcome[]>}
 */
export async function runReleaseCheck(steps, options) {
  const { report = print } = options;
  const outcomes = [];
  const active = new Set();
  const position = () =>
    `[${outcomes.length}/${steps.length}, ${Math.round(process.uptime() / 60)} min]`;
  const progress = setInterval(
    () => report(`${position()} still running: ${[...active].join('; ')}`),
    PROGRESS_INTERVAL_MS,
  );
  const run = async (step) => {
    active.add(step.name);
    const outcome = await checkStep(step, options);
    active.delete(step.name);
    outcomes.push(outcome);
    report(`${position()} ${outcome.text}`);
    progress.refresh();
  };
  const phase = (name) => steps.filter((step) => step.phase === name);
  const jobOf = (step) => ({
    ...durationOf(durationKey(step), step.file?.suite ?? 'release'),
    run: () => run(step),
  });
  for (const step of phase('first')) await run(step);
  await runQueue(phase(undefined).map(jobOf));
  // Such a pair counts for a whole core, whatever its average, because its bursts of work have deadlines.
  const kernelJobs = phase('kernels').map(jobOf);
  await runQueue(kernelJobs.map((job) => ({ ...job, cpuSeconds: job.seconds })));
  for (const step of phase('last')) await run(step);
  clearInterval(progress);
  return outcomes;
}
