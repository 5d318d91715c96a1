// The search: steps take turns with new seeds until the time is up.
import { randomInt } from 'node:crypto';
import { print } from './report.mjs';
import { describeStep, hungMsOf, logTail } from './steps.mjs';

const MINUTE_MS = 60_000;
/** The fixed tests use lower seeds, and the programs accept nine digits. */
const FIRST_SEEDS = [1_000_000, 900_000_000];
/** No turn uses more consecutive seeds. */
const SEEDS_PER_TURN = 10_000;
/** A shortened simulation needs this long to start, and to finish its last seeds. */
const MARGIN_MS = 15_000;

/**
 * @typedef {import('./catalog.mjs').Step} Step
 *
 * @typedef {object} SearchOptions
 * @property {import('./records.mjs').StepRecords} records
 * @property {NodeJS.ProcessEnv} env
 * @property {number} endsAt The deadline, on the clock of `performance.now()`.
 * @property {(text: string) => void} [report]
 */

/** Returns the step with the command of this seed. */
const withSeed = (step, seed) => ({ ...step, command: step.command.replace('SEED', String(seed)) });

/** A turn that has failed or was interrupted is repeated, so that no finding is lost. Each checkout has its own seeds. */
function nextSeed(last) {
  if (last === undefined) return randomInt(...FIRST_SEEDS);
  return last.isPassed ? last.seed + SEEDS_PER_TURN : last.seed;
}

/** A shortened repetition might not reach the seed that failed. */
const canShorten = (step, last) => step.takesMinutes && (last === undefined || last.isPassed);

/**
 * Returns the next step that fits into the remaining time. Failed steps come first, and then the one that has waited
 * longest.
 */
function nextStep(steps, records, leftMs) {
  const rank = ({ last }) => (last?.isPassed === false ? -1 : (last?.startedAt ?? 0));
  const neededMs = ({ step, last }) => {
    if (canShorten(step, last)) return 2 * MARGIN_MS;
    return last?.isPassed ? last.wallMs : step.minutes * MINUTE_MS;
  };
  return steps
    .map((step) => ({ step, last: records.last(step) }))
    .filter((each) => neededMs(each) <= leftMs)
    .sort((a, b) => rank(a) - rank(b))[0]?.step;
}

/** Returns the outcome, or undefined if the time ran out. */
async function takeTurn(step, { records, env, endsAt, report = print }) {
  const last = records.last(step);
  const turn = { seed: nextSeed(last), startedAt: new Date().getTime() };
  const replay = withSeed(step, turn.seed);
  const log = records.path(step, `-${turn.seed}.log`);
  const leftMs = Math.max(0, endsAt - performance.now());
  const hungMs = hungMsOf(step);
  // The simulator reports a failure only after it has shrunk it, which might outlast the search.
  const limit = canShorten(step, last)
    ? ` --no-shrink --minutes ${((leftMs - MARGIN_MS) / MINUTE_MS).toFixed(2)}`
    : '';
  report(`[${(leftMs / MINUTE_MS).toFixed(1)} min left] ${replay.command} (log: ${log})`);
  if (last?.isPassed !== false) records.store(step, turn);
  const result = await records.run(
    { ...step, command: replay.command + limit },
    { env, log, limitMs: Math.min(leftMs, hungMs) },
  );
  if (result.isTimedOut && leftMs < hungMs) {
    report(`${logTail(log, 5)}\nstopped at the time limit; a later search repeats this turn`);
    return undefined;
  }
  records.store(step, { ...result, ...turn, log });
  report(describeStep({ ...result, name: replay.command }));
  if (!result.isPassed) report(`${logTail(log)}\nreplay: ${replay.command}`);
  return { ...result, step: replay, log };
}

/**
 * Returns the failures of earlier turns that no repetition has cleared.
 *
 * @param {Step[]} steps
 * @returns {import('./release-check.mjs').Outcome[]}
 */
export function openFindings(steps, records) {
  return steps.flatMap((step) => {
    const last = records.last(step);
    return last?.isPassed === false ? [{ ...last, step: withSeed(step, last.seed) }] : [];
  });
}

/**
 * Returns the outcomes of the skipped steps and of the turns that passed, followed by the open findings.
 *
 * @param {Step[]} steps
 * @param {SearchOptions} options
 * @returns {Promise<import('./release-check.mjs').Outcome[]>}
 */
export async function runSearch(steps, options) {
  const { records, endsAt, report = print } = options;
  const outcomes = steps
    .map((step) => ({ step, skipped: [{ reason: step.needs() }] }))
    .filter(({ skipped: [{ reason }] }) => reason);
  const candidates = new Set(steps.filter((each) => !outcomes.some(({ step }) => step === each)));
  const waiting = new Set(candidates);
  for (;;) {
    const step = nextStep([...candidates], records, endsAt - performance.now());
    if (step === undefined) break;
    const outcome = await takeTurn(step, options);
    if (outcome === undefined) break;
    waiting.delete(step);
    if (outcome.isPassed) outcomes.push(outcome);
    else candidates.delete(step);
  }
  if (waiting.size > 0) {
    const needed = [...waiting].map(({ minutes }) => Math.floor(minutes) + 1);
    report(
      `\nSteps without a complete turn: ${waiting.size}. The shortest needs --minutes ${Math.min(...needed)}, and the longest --minutes ${Math.max(...needed)}.`,
    );
  }
  return [...outcomes, ...openFindings(steps, records)];
}
