/** Describes why a volume is not in sync, and names the command that repairs it. */
import { ownValue, shellLine } from '@holdfast/base';
import type { DrbdSuspension } from './status.ts';
import type { DrbdProblem } from './sync.ts';

export type DrbdProblemPlace = {
  readonly resource: string;
  /** The node that has the problem. */
  readonly node: string;
  readonly volumeCount: number;
};

const SUSPENSIONS: Readonly<Record<DrbdSuspension, string>> = {
  quorum: 'is suspended until DRBD has quorum again',
  'no-data': 'is suspended because no up-to-date copy is reachable',
  'io-failures': 'is failing because the device was forcibly demoted; close the device',
  fencing:
    'is suspended until the peer can no longer be promoted; see crm status and the kernel log',
  user: 'was suspended manually; resume it with drbdadm resume-io',
  unknown: 'is suspended; see the kernel log',
};

type Words = { readonly name: string; readonly node: string; readonly state: string };

const TEXTS: Readonly<Record<DrbdProblem['kind'], (words: Words) => string>> = {
  'disk-lost': ({ name, node }) => `the disk of ${name} on ${node} has failed or was detached`,
  'disk-stalled': ({ name, node }) =>
    `the disk of ${name} on ${node} is stalled and completes no requests; see the kernel log`,
  'peer-stalled': ({ name, node }) =>
    `writes to ${name} on ${node} are stalled, because a peer does not acknowledge them`,
  unreachable: ({ name, node }) => `the state of ${name} on ${node} is unknown`,
  down: ({ name, node }) => `${name} is down on ${node}`,
  disconnected: ({ node, state }) =>
    state === 'StandAlone'
      ? `the connection to ${node} is StandAlone, possibly after a split brain`
      : `${node} is not connected`,
  'no-quorum': ({ name }) =>
    `${name} has no DRBD quorum and is not accepting writes; reconnect its peers`,
  suspended: ({ name, state }) =>
    `I/O on ${name} ${ownValue(SUSPENSIONS, state) ?? SUSPENSIONS.unknown}`,
  'not-up-to-date': ({ name, node, state }) => `the disk of ${name} on ${node} is ${state}`,
  resynchronizing: describeResynchronization,
  differences: ({ name }) => `the copies of ${name} have blocks that differ`,
};

function describeResynchronization({ name, node, state }: Words): string {
  if (state.startsWith('Paused')) return `the resynchronization of ${name} to ${node} is paused`;
  return state === 'Ahead' || state === 'Behind'
    ? `${name} on ${node} has fallen behind, because the link is congested`
    : `${name} is resynchronizing to ${node}`;
}

/** Returns a clause without amounts. */
export function describeDrbdProblem(problem: DrbdProblem, place: DrbdProblemPlace): string {
  const volume = namedVolume(problem, place);
  const name = volume === undefined ? place.resource : `${place.resource}/${volume}`;
  return TEXTS[problem.kind]({ name, node: place.node, state: problem.state ?? '' });
}

/** Returns the advice for a problem that lasts until an administrator acts. `hasGoodCopy` refers to the other nodes. */
export function describeDrbdRepair(
  problem: DrbdProblem,
  place: DrbdProblemPlace,
  hasGoodCopy: boolean,
): string | undefined {
  const { resource, node } = place;
  if (problem.kind === 'differences')
    return `name the node with the correct data: ${shellLine('crm', 'volume', 'verify', resource, '--repair-from', 'NODE')}`;
  const volume = namedVolume(problem, place);
  const command = shellLine(
    ...['crm', 'volume', 'replace-disk', resource, '--node', node],
    ...(volume === undefined ? [] : ['--volume', String(volume)]),
    ...['--disk', 'DISK'],
  );
  if (hasGoodCopy && problem.kind === 'disk-stalled')
    return `if the disk does not recover, reboot ${node} and run ${command}`;
  // With `on-io-error pass_on`, a failed disk stays attached and is never resynchronized.
  if (hasGoodCopy && problem.state === 'Inconsistent')
    return `if the kernel log shows I/O errors, run ${command}`;
  if (problem.kind !== 'disk-lost') return undefined;
  const attach = `if the disk is intact, run ${shellLine('drbdadm', 'adjust', resource)} on ${node}`;
  return hasGoodCopy
    ? `${attach}; to replace it, run ${command}`
    : `it may hold the only current copy; ${attach}, but if another node has continued without it, promoting it loses the later writes; replace it only when another node is up to date, with ${command}`;
}

function namedVolume(
  { volume }: DrbdProblem,
  { volumeCount }: DrbdProblemPlace,
): number | undefined {
  return volumeCount > 1 ? volume : undefined;
}
