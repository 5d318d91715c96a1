/** Describes why a copy is not in sync, and follows a resynchronization. */
import { ok, type Result } from '@holdfast/base';
import {
  describeDrbdProblem,
  describeDrbdProgress,
  type DrbdProblem,
  type DrbdProgress,
  findDrbdProblems,
} from '@holdfast/drbd';
import type { CrmShell } from '../../../core/shell.ts';
import { followProgress, type Progress } from '../../../change/progress.ts';
import { formatVolumeBytes } from '../text.ts';
import { type Copy, readCopy } from './pair.ts';

export const STALL_MS = 5 * 60_000;
/** The source learns of a new disk or of a repair only after a handshake. This many polls take about 15 s. */
const HANDSHAKE_POLLS = 12;

/** Returns the problems that the node sees with one volume, or with all of them. */
export function problemsOf({ status }: Copy, volume?: number): readonly DrbdProblem[] {
  if (status === undefined) return [{ kind: 'down' }];
  return findDrbdProblems(status).filter(
    (each) => volume === undefined || (each.volume ?? volume) === volume,
  );
}

export function differingBytes(copy: Copy, volume?: number): number {
  return problemsOf(copy, volume)
    .filter(({ kind }) => kind === 'differences')
    .reduce((sum, { outOfSyncBytes = 0 }) => sum + outOfSyncBytes, 0);
}

export function describeProblem({ node, resource }: Copy, problem: DrbdProblem): string {
  const { name, volumes } = resource;
  const place = { resource: name, node: problem.peer ?? node.name, volumeCount: volumes.length };
  return `${describeDrbdProblem(problem, place)}; see crm volume status ${name}`;
}

/** Returns the progress of a resynchronization or a verification. `position` changes whenever it advances. */
export function copyProgress(
  activity: string,
  position: number,
  progress: DrbdProgress | undefined,
): Progress<never> {
  return { kind: 'pending', text: activity, estimate: describeDrbdProgress(progress), position };
}

/** Returns the progress of the problems' resynchronizations, or undefined if there is none. */
export function resyncProgress(problems: readonly DrbdProblem[]): Progress<never> | undefined {
  const resyncs = problems.filter(({ kind }) => kind === 'resynchronizing');
  if (resyncs.length === 0) return undefined;
  const bytes = resyncs.reduce((sum, { outOfSyncBytes = 0 }) => sum + outOfSyncBytes, 0);
  const [slowest] = resyncs
    .flatMap(({ progress }) => progress ?? [])
    .sort((one, other) => (other.remainingSeconds ?? 0) - (one.remainingSeconds ?? 0));
  return copyProgress(`synchronizing: ${formatVolumeBytes(bytes)} to copy`, bytes, slowest);
}

/** Waits until the other copy has caught up with `source`, and returns a sentence that states the result. */
export async function followResync(
  shell: CrmShell,
  source: Copy,
  { volume, noWait }: { readonly volume?: number; readonly noWait?: boolean } = {},
): Promise<Result<string, string>> {
  if (noWait === true)
    return ok(`DRBD synchronizes in the background; see crm volume status ${source.resource.name}`);
  let idlePolls = 0;
  return followProgress(shell, STALL_MS, async (): Promise<Progress<string>> => {
    const current = await readCopy(source);
    if (!current.ok) return { kind: 'failed', error: current.fault };
    const problems = problemsOf(current.value, volume);
    const [problem] = problems;
    if (problem === undefined) return { kind: 'done', value: 'Both copies are in sync.' };
    const { kind, peer } = problem;
    const resync = resyncProgress(problems);
    if (kind === 'resynchronizing' && resync !== undefined) {
      idlePolls = HANDSHAKE_POLLS / 2;
      return resync;
    }
    const text = describeProblem(source, problem);
    if (kind === 'disconnected' || kind === 'suspended') return { kind: 'pending', text };
    idlePolls += 1;
    return peer === undefined || idlePolls > HANDSHAKE_POLLS
      ? { kind: 'failed', error: `the synchronization has stopped: ${text}` }
      : { kind: 'pending', text: 'waiting for the synchronization' };
  });
}
