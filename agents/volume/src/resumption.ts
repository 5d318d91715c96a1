/** Decides how far a copy can be trusted after its node has booted without the peer. */
import { readNodeResumption, readResumePolicy, type Warning } from '@holdfast/agent';
import {
  type DrbdResource,
  type DrbdStatus,
  type DrbdTrust,
  isDrbdConnected,
} from '@holdfast/drbd';
import { readConstraints } from './constraint.ts';
import { isPeerDiskSuperseded, readPeerDiskCondition } from './disk-report.ts';
import { readFailedDisk } from './failed-disk.ts';
import type { VolumeContext } from './parameters.ts';

/**
 * A current node has the latest configuration. If its peer has written alone, that configuration contains the
 * fence-peer handler's constraint, which prevents the promotion. Other handlers leave no such record.
 */
export async function readResumedTrust(
  context: VolumeContext,
  resource: DrbdResource,
  status: DrbdStatus,
): Promise<DrbdTrust | undefined> {
  const isInDoubt = status.volumes.some(({ disk }) => disk === 'Consistent' || disk === 'Outdated');
  if (!isInDoubt) return undefined;
  const resumption = await readResumption(context, resource, status);
  if (resumption === 'forced')
    return findUnacceptedDiscard(context, resource) === undefined ? 'forced' : undefined;
  const isRecorded = resource.isGuarded && resource.safety?.hasConstraintHandler === true;
  const isAccepted = isRecorded || context.parameters.allow_data_loss;
  return resumption === 'current' && isAccepted ? 'current' : undefined;
}

/** A member whose disk has failed or hangs has contributed its configuration, and has no data to wait for. */
async function readResumption(
  context: VolumeContext,
  resource: DrbdResource,
  status: DrbdStatus,
): Promise<DrbdTrust | undefined> {
  const resumption = isDrbdConnected(status) ? undefined : await readNodeResumption(context);
  if (resumption === 'forced') return resumption;
  const isPair = resource.hosts.length === 2;
  // A superseded disk has failed first and is not attached again, so DRBD would never compare the copies.
  if (await mayHaveMissedWrites(context))
    return isPair && (await isPeerDiskSuperseded(context)) ? 'current' : undefined;
  if (resumption === 'current') return resumption;
  const condition = isPair ? await readPeerDiskCondition(context) : undefined;
  return condition === 'failed' || condition === 'stalled' ? 'current' : undefined;
}

/** After this node's disk had failed, the peer's disk may have taken writes and failed before any monitor ran. */
async function mayHaveMissedWrites(context: VolumeContext): Promise<boolean> {
  if ((await readFailedDisk(context)) === undefined) return false;
  return (await readConstraints(context)).owners.original !== context.node;
}

/** DRBD applies such a setting as soon as the copies connect, before the losing one can be saved. */
function findUnacceptedDiscard(
  { parameters }: VolumeContext,
  { safety }: DrbdResource,
): string | undefined {
  return parameters.allow_data_loss ? undefined : safety?.discardSetting;
}

export async function resumptionWarnings(
  context: VolumeContext,
  resource: DrbdResource,
): Promise<readonly Warning[]> {
  const setting = findUnacceptedDiscard(context, resource);
  if (setting === undefined || (await readResumePolicy(context)) !== 'always') return [];
  const message = `resume-policy=always will not force the promotion of ${resource.name}, because "${setting}" would discard the other copy before it is saved; remove that from drbd.conf, or set allow_data_loss=yes`;
  return [{ code: 'discards-unsaved', harmless: true, message }];
}
