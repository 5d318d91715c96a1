/** Warnings for the operator about a running volume. */
import type { Warning } from '@holdfast/agent';
import type { DrbdResource, DrbdStatus } from '@holdfast/drbd';
import type { VolumeContext } from './parameters.ts';

type Peer = DrbdStatus['peers'][number];

const SUSPENSIONS: Readonly<Record<NonNullable<DrbdStatus['suspended']>, string>> = {
  quorum: 'is suspended until DRBD has quorum again',
  'no-data': 'is suspended because no up-to-date copy is reachable',
  'io-failures': 'is failing because the device was forcibly demoted; close the device',
  fencing:
    'is suspended until the peer can no longer be promoted; see crm status and the kernel log',
  user: 'was suspended manually; resume it with drbdadm resume-io',
  unknown: 'is suspended; see the kernel log',
};

export function describeRisks({ name, safety }: DrbdResource): string {
  const fixes = safety?.risks.join('; ') ?? 'use protocol C with fencing or quorum';
  return `${name} could lose writes: ${fixes}. Change drbd.conf, or set allow_data_loss=yes`;
}

export function volumeWarnings(
  { parameters }: VolumeContext,
  resource: DrbdResource,
  status: DrbdStatus,
  isPromotable: boolean,
): readonly Warning[] {
  const { name, isGuarded, safety } = resource;
  const warnings: Warning[] = [...(safety?.notices ?? [])];
  const warn = (code: string, message: string): void => {
    warnings.push({ code, message, ...(code === 'common-unread' && { harmless: true }) });
  };
  if (safety !== undefined && !isGuarded && !parameters.allow_data_loss)
    warn(
      'unsafe-configuration',
      `${describeRisks(resource)}. Until you do, the resource will not fail over or restart`,
    );
  if (resource.commonFault !== undefined)
    warn(
      'common-unread',
      `the common section of drbd.conf was not checked: ${resource.commonFault}`,
    );
  if (status.lacksQuorum === true)
    warn(
      'no-quorum',
      `${name} has no DRBD quorum and is not accepting writes; reconnect its peers`,
    );
  if (status.suspended !== undefined)
    warn('suspended', `I/O on ${name} ${SUSPENSIONS[status.suspended]}`);
  const disk = findStaleDisk(status.volumes);
  if (disk !== undefined && !isPromotable)
    warn('not-up-to-date', `the local disk of ${name} is ${disk}, so this node cannot take over`);
  const problems = status.peers.flatMap(describePeerProblem);
  if (problems.length > 0) warn('not-replicating', `${name} is degraded: ${problems.join('; ')}`);
  return warnings;
}

function describePeerProblem({ name, connection, volumes }: Peer): readonly string[] {
  if (connection === 'StandAlone')
    return [
      `the connection to ${name} is StandAlone, possibly after a split brain (see crm volume status)`,
    ];
  if (connection === 'Connecting') return [`${name} is not connected`];
  const disk = findStaleDisk(volumes);
  return disk === undefined ? [] : [`the disk of ${name} is ${disk}`];
}

function findStaleDisk(volumes: DrbdStatus['volumes'] | Peer['volumes']): string | undefined {
  return volumes.find((each) => !each.isClient && each.disk !== 'UpToDate')?.disk;
}
