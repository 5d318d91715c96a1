/** Runs the trials concurrently. That can overload the host, so each inconclusive trial is then repeated alone. */
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { formatDuration, milliseconds } from '@holdfast/base';
import { type FenceBench, observeTrial } from './bench.ts';
import { hasPlugs } from './parameters.ts';
import type { FenceCheck, FenceTestProgress } from './protocol.ts';
import { BASELINE_TRIAL, FENCE_TRIALS, type FenceTrial, PLUG_LIST_TRIAL } from './trials.ts';
import {
  hasMissedFault,
  isHarmlessFailure,
  judgePlugList,
  judgeTrial,
  skippedCheck,
} from './verdict.ts';

type Test = FenceBench & {
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
  readonly record: (check: FenceCheck) => void;
  readonly onProgress: (progress: FenceTestProgress) => void;
};

const REPEATED = 'the agent failed at the first attempt, possibly because of the load on this host';
/** If the simulated devices stall for this long, an agent may time out instead of meeting the intended fault. */
const STALL_NS = 2e9;
const SINGLE_MACHINE = 'the agent controls a single machine';

/** Returns the reason why the test is incomplete, if it is. */
export async function runTrials(test: Test, startEveryMs: number): Promise<string | undefined> {
  const { signal } = test;
  const baseline = await observeTrial(test, BASELINE_TRIAL);
  signal.throwIfAborted();
  test.record(judgeTrial(BASELINE_TRIAL, baseline));
  if (!baseline.isReached || baseline.calls.some(({ code }) => code !== 0))
    return 'the agent cannot fence with a healthy device';
  const lists = hasPlugs(test)
    ? judgePlugList(PLUG_LIST_TRIAL, await observeTrial(test, PLUG_LIST_TRIAL))
    : skippedCheck(PLUG_LIST_TRIAL, SINGLE_MACHINE);
  signal.throwIfAborted();
  test.record(lists);
  const limit = formatDuration(milliseconds(test.timeoutMs));
  const text = `running ${FENCE_TRIALS.length} checks concurrently, for up to ${limit} each`;
  test.onProgress({ kind: 'progress', text });
  // Each pause follows the previous one, so that a busy host does not start overdue trials all at once.
  let turn = Promise.resolve();
  // The last trials take longest, so they start first.
  const running = [...FENCE_TRIALS].reverse().map(async (planned) => {
    // The cluster calls monitor even if the metadata does not list it.
    const known = ['monitor', ...test.metadata.actions];
    const trial = { ...planned, actions: planned.actions.filter((each) => known.includes(each)) };
    const reason = whyNotApplicable(test, trial, lists);
    if (reason !== undefined) {
      test.record(skippedCheck(trial, reason));
      return [];
    }
    turn = turn.then(() => sleep(startEveryMs, undefined, { signal }));
    await turn;
    const check = await attempt(test, trial);
    if (check === undefined) return [trial];
    if (!signal.aborted) test.record(check);
    return [];
  });
  // Every agent must have exited before an error ends the test.
  await Promise.allSettled(running);
  signal.throwIfAborted();
  return repeatAlone(test, (await Promise.all(running)).flat());
}

function whyNotApplicable(
  bench: FenceBench,
  trial: FenceTrial,
  lists: FenceCheck,
): string | undefined {
  if (trial.needsPlugs === true && !hasPlugs(bench)) return SINGLE_MACHINE;
  if ({ ...trial.faults, ...trial.laterFaults }.busy === true && !bench.device.hasLogins)
    return 'the device has no login sessions';
  if (trial.actions.length === 0) return 'the metadata does not list this action';
  return trial.hasTwoPlugs === true ? lists.reason : undefined;
}

/** Returns undefined if the result is inconclusive. */
async function attempt(bench: FenceBench, trial: FenceTrial): Promise<FenceCheck | undefined> {
  const stalls = monitorEventLoopDelay({ resolution: 200 });
  stalls.enable();
  const seen = await observeTrial(bench, trial).finally(() => stalls.disable());
  const check = judgeTrial(trial, seen);
  const isDisturbed =
    stalls.max > STALL_NS &&
    check.outcome === 'passed' &&
    seen.calls.some(({ code, timedOut }) => code === 1 && !timedOut);
  return isDisturbed || isHarmlessFailure(trial, seen) ? undefined : check;
}

async function repeatAlone(test: Test, trials: readonly FenceTrial[]): Promise<string | undefined> {
  const missed: string[] = [];
  for (const trial of trials) {
    test.onProgress({ kind: 'progress', text: `repeating: ${trial.title}` });
    const seen = await observeTrial(test, trial);
    test.signal.throwIfAborted();
    const check = judgeTrial(trial, seen);
    const hasRecovered = check.outcome === 'passed' && !isHarmlessFailure(trial, seen);
    test.record(hasRecovered ? { ...check, advice: [...check.advice, REPEATED] } : check);
    if (hasMissedFault(trial, seen)) missed.push(trial.name);
  }
  if (missed.length === 0) return undefined;
  return `the agent failed before it met the fault in ${missed.join(', ')}; reduce the load on this host, or increase --timeout`;
}
