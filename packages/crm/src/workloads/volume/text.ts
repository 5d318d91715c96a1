/** Describes replicated disks as text: the state of each copy and its unreplicated data. */
import {
  describeDrbdProgress,
  type DrbdAloneTime,
  type DrbdCopy,
  type DrbdCopyProblem,
  type DrbdPairState,
  drbdUnsyncedBytes,
  formatVolumeBytes,
} from '@holdfast/drbd';

export { formatVolumeBytes };

export function describeVolumeProblem({ text, fix, progress }: DrbdCopyProblem): string {
  const repair = fix === null ? '' : `    ${fix}\n`;
  return `  Problem: ${text}${describeDrbdProgress(progress)}\n${repair}`;
}

/** Describes a volume that is not in sync. */
export function describeVolumeState(state: DrbdPairState): string {
  switch (state.kind) {
    case 'connected':
      return 'DEGRADED';
    case 'equal':
      return 'not connected; neither copy has newer data';
    case 'ahead':
      return `not connected; ${state.node} has newer data`;
    case 'diverged':
      return 'SPLIT BRAIN: each copy has data that the other one lacks';
    case 'unrelated':
      return 'not connected; the copies are unrelated';
    case 'unknown':
      return 'unknown: a copy is down or unreachable';
  }
}

/** Returns a multi-line description of the copy, without the resource name. */
export function describeVolumeCopy(copy: DrbdCopy): string {
  const { node, status, aloneTimes } = copy;
  if (status === undefined) return `  ${node}: down\n`;
  const disks = [...new Set(status.volumes.map(({ disk }) => disk))].join(', ');
  const links = [...new Set(status.peers.map(({ connection }) => connection))].join(', ');
  const alone = drbdUnsyncedBytes(copy);
  const unsynced = alone === 0 ? '' : `, ${formatVolumeBytes(alone)} out of sync`;
  const times = aloneTimes.map((time) => `    ${describeAloneTime(time)}\n`);
  return `  ${node}: ${status.role}, ${disks}, ${links}${unsynced}\n${times.join('')}`;
}

function describeAloneTime({ from, to, isOver }: DrbdAloneTime): string {
  const [since, until] = [from, to].map((time) => time.replace(/\.\d+Z$/, 'Z'));
  return isOver
    ? `was primary without a peer from ${since ?? ''} to ${until ?? ''}`
    : `has been primary without a peer since ${since ?? ''}`;
}

export function describeTwoPrimaries(resource: string): string {
  return `${resource} is primary on both nodes; if a guest is migrating, wait until it has moved`;
}
