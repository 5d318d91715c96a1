/** Applies the rule for "in sync" to the reports of all nodes, and to observations over time. */
import type { DrbdCopy } from './copies.ts';
import { describeDrbdProblem, describeDrbdRepair } from './problem-text.ts';
import { DRBD_STALL_REPORT_MS, type DrbdWait } from './stall.ts';
import { type DrbdProblem, findDrbdProblems, hasCurrentPeer, sortDrbdProblems } from './sync.ts';

export type DrbdCopyProblem = Omit<DrbdProblem, 'peer'> & {
  /** Null for differences, because either copy may be the damaged one. */
  readonly node: string | null;
  readonly text: string;
  readonly fix: string | null;
};

export type DrbdObservedCopy = DrbdCopy & { readonly stalls?: readonly DrbdProblem[] };

/** Returns the waits that have lasted long enough to be reported. A single status cannot show a stall. */
export function findDrbdStalls(waits: readonly DrbdWait[], nowMs: number): readonly DrbdProblem[] {
  return waits
    .filter(({ sinceMs }) => nowMs - sinceMs >= DRBD_STALL_REPORT_MS)
    .map(({ volume, local }) => ({ kind: local > 0 ? 'disk-stalled' : 'peer-stalled', volume }));
}

/** Returns each problem of one resource once, the worst first. A copy that has not reported is not in sync. */
export function findDrbdCopyProblems(
  copies: readonly DrbdObservedCopy[],
): readonly DrbdCopyProblem[] {
  const found = new Map<string, DrbdCopyProblem>();
  for (const copy of copies)
    for (const seen of [...problemsSeenBy(copy), ...findSilentPeers(copies, copy)]) {
      const problem = locate(copies, copy, seen);
      const key = [problem.kind, problem.node, problem.volume].join();
      if (!found.has(key)) found.set(key, problem);
    }
  return sortDrbdProblems([...found.values()]);
}

function problemsSeenBy({
  status,
  hasFailedDisk,
  stalls = [],
}: DrbdObservedCopy): readonly DrbdProblem[] {
  if (status === undefined) return [{ kind: hasFailedDisk === true ? 'disk-lost' : 'down' }];
  return [...stalls, ...findDrbdProblems(status)];
}

function findSilentPeers(
  copies: readonly DrbdCopy[],
  { resource }: DrbdCopy,
): readonly DrbdProblem[] {
  if (copies.length >= resource.hosts.length) return [];
  return resource.hosts
    .filter((host) => !copies.some((each) => each.resource.host === host))
    .map((peer) => ({ kind: 'unreachable', peer }));
}

function locate(
  copies: readonly DrbdCopy[],
  observer: DrbdCopy,
  { peer, ...problem }: DrbdProblem,
): DrbdCopyProblem {
  const { name, volumes } = observer.resource;
  const node = peer === undefined ? observer.node : nodeOfPeer(copies, observer, peer);
  const place = { resource: name, node, volumeCount: (observer.status?.volumes ?? volumes).length };
  return {
    ...problem,
    node: problem.kind === 'differences' ? null : node,
    text: describeDrbdProblem(problem, place),
    fix: describeDrbdRepair(problem, place, hasGoodCopy(copies, node, problem)) ?? null,
  };
}

/** A disconnected secondary does not count, because it reports `UpToDate` however many writes it has missed. */
function hasGoodCopy(copies: readonly DrbdCopy[], node: string, problem: DrbdProblem): boolean {
  return copies.some(({ node: each, status }) => {
    if (status === undefined) return false;
    if (each === node) return hasCurrentPeer(status, problem.volume);
    const isCurrent = status.volumes.every(({ disk }) => disk === 'UpToDate');
    return problem.kind !== 'not-up-to-date' && status.role === 'Primary' && isCurrent;
  });
}

/** DRBD calls a peer by its host name or address, which can differ from the name of the node. */
function nodeOfPeer(copies: readonly DrbdCopy[], observer: DrbdCopy, peer: string): string {
  const isPair = observer.resource.hosts.length === 2;
  return (
    copies.find((each) => each !== observer && (isPair || each.resource.host === peer))?.node ??
    peer
  );
}
