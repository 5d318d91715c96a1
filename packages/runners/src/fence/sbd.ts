/**
 * Runs an SBD fence agent only if the target monitors the disks that the agent writes to. The check is made here,
 * outside the agent, so that it also covers `fence_sbd` from fence-agents.
 */
import { hostname } from 'node:os';
import { errorMessage } from '@holdfast/base';
import { type FenceAgentRun, sbdDeliveryProblem, sbdDevicePaths } from '@holdfast/fencing';
import { awaitPendingSlotTest, readSbdDiskUuid, testNodeSlots } from '@holdfast/sbd';
import type { AgentRun, AgentRunnerOptions, FenceAgentRunnerExit } from '../types.ts';

type StartAgent = (onEnd: (end: FenceAgentRunnerExit) => void) => AgentRun;
type Tools = Pick<AgentRunnerOptions, 'sbdDisks'>;

/** Actions whose success is not taken as proof that the target is down. */
const HARMLESS: ReadonlySet<string> = new Set(['list', 'monitor', 'status', 'on']);

export function runSbdFenceAgent(
  tools: Tools,
  run: FenceAgentRun,
  start: StartAgent,
  onEnd: (end: FenceAgentRunnerExit) => void,
): AgentRun {
  if (HARMLESS.has(run.action) && run.isDrill !== true) return start(onEnd);
  const abort = new AbortController();
  let agent: AgentRun | undefined;
  let hasEnded = false;
  const end = (exit: FenceAgentRunnerExit): void => {
    if (!hasEnded) onEnd(exit);
    hasEnded = true;
  };
  const runAgent = (): Promise<FenceAgentRunnerExit> =>
    new Promise<FenceAgentRunnerExit>((resolve) => {
      if (abort.signal.aborted) resolve(KILLED);
      else agent = start(resolve);
    }).finally(() => {
      agent = undefined;
    });
  perform(tools, run, runAgent, abort.signal).then(end, (cause: unknown) => {
    end(failure(errorMessage(cause)));
  });
  return {
    kill: () => {
      abort.abort();
      // A hung disk must not prevent the run from finishing. If the agent is running, it reports its own exit.
      if (agent !== undefined) agent.kill();
      else
        queueMicrotask(() => {
          end(KILLED);
        });
    },
    isWaiting: () => agent?.isWaiting?.() === true,
  };
}

function failure(output: string): FenceAgentRunnerExit {
  return { code: 1, output, timedOut: false };
}

const KILLED = failure('the fence agent was killed');

async function perform(
  { sbdDisks = [] }: Tools,
  run: FenceAgentRun,
  runAgent: () => Promise<FenceAgentRunnerExit>,
  signal: AbortSignal,
): Promise<FenceAgentRunnerExit> {
  const { target, plug, sbdWatched: watched } = run;
  if (run.sbdRefusal !== undefined) return failure(run.sbdRefusal);
  const named = sbdDevicePaths(run.parameters);
  const paths = named.length > 0 ? named : sbdDisks.map(({ path }) => path);
  // Let the agent report the missing parameter.
  if (paths.length === 0) return runAgent();
  if (watched !== undefined) {
    const written = await Promise.all(
      paths.map(async (path) => {
        const atStart = sbdDisks.find((disk) => disk.path === path)?.uuid ?? null;
        return { path, uuid: (await readSbdDiskUuid(path)) ?? atStart };
      }),
    );
    const problem = sbdDeliveryProblem({ target, plug, written, watched });
    if (problem !== undefined) return failure(problem);
  }
  const test = { paths, node: plug, signal };
  if (run.isDrill !== true) {
    await awaitPendingSlotTest(test);
    return runAgent();
  }
  const status = await runAgent();
  if (status.code !== 0 && status.code !== 2) return status;
  const tested = await testNodeSlots(test, hostname());
  return tested.ok ? { ...status, output: 'test message consumed' } : failure(tested.fault);
}

/** Adds this node's own disks for `external/sbd`, which uses them by default. */
export function withDefaultSbdDisks(
  { sbdDisks = [] }: Tools,
  agent: string,
  given: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> {
  if (agent !== 'external/sbd' || sbdDevicePaths(given).length > 0) return given;
  return { ...given, sbd_device: sbdDisks.map(({ path }) => path).join(';') };
}
