/** Converts the problems that one node sees into resource warnings, from which the cluster derives its findings. */
import { shellLine } from '@holdfast/base';
import { describeDrbdProblem, describeDrbdRepair } from './problem-text.ts';
import { describeDrbdProgress } from './progress-text.ts';
import type { DrbdNotice } from './safety.ts';
import type { DrbdStatus } from './status.ts';
import { type DrbdProblem, hasCurrentPeer } from './sync.ts';

type Observer = { readonly resource: string; readonly node: string; readonly status: DrbdStatus };

/** Returns one warning for each code. Only the node with a lost disk names the replacement, because it knows its name. */
export function drbdSyncWarnings(
  observer: Observer,
  problems: readonly DrbdProblem[],
): readonly DrbdNotice[] {
  return [...new Set(problems.map(codeOf))].map((code) => {
    const own = problems.filter((each) => codeOf(each) === code);
    const text = [...new Set(own.map((each) => describe(observer, each)))].join('; ');
    if (code !== 'not-replicating') return { code, message: text };
    const { resource } = observer;
    const fix = own.some(({ state }) => state === 'StandAlone')
      ? `; fix: ${shellLine('crm', 'volume', 'resolve', resource, '--keep', 'NODE')}`
      : '';
    return { code, message: `${resource} is degraded: ${text} (see crm volume status)${fix}` };
  });
}

/** Returns the warnings about the next kernel and the replication link, which do not affect a failover. */
export function drbdSetupWarnings(
  kernel: string | undefined,
  link: string | undefined,
): readonly (DrbdNotice & { readonly harmless: true })[] {
  return Object.entries({ 'kernel-module': kernel, 'volume-link': link }).flatMap(
    ([code, message]) => (message === undefined ? [] : { code, message, harmless: true as const }),
  );
}

/** A resynchronization uses the two codes that daemons of every release accept as an obstacle to a promotion. */
function codeOf({ kind, peer }: DrbdProblem): string {
  if (kind === 'differences') return 'copies-differ';
  if (peer !== undefined) return 'not-replicating';
  return kind === 'resynchronizing' ? 'not-up-to-date' : kind;
}

function describe({ resource, node, status }: Observer, problem: DrbdProblem): string {
  const place = { resource, node: problem.peer ?? node, volumeCount: status.volumes.length };
  const effect = codeOf(problem) === 'not-up-to-date' ? ', so this node cannot take over' : '';
  const text = `${describeDrbdProblem(problem, place)}${describeDrbdProgress(problem.progress)}${effect}`;
  if (codeOf(problem) === 'not-replicating') return text;
  const repair = describeDrbdRepair(problem, place, hasCurrentPeer(status, problem.volume));
  return repair === undefined ? text : `${text}; ${repair}`;
}
