/**
 * Guards a resource that `ocf:linbit:drbd` manages. The daemon sends this notification before a start or a promotion,
 * and while the resource needs it. The roles and the promotion scores remain with the other agent.
 */
import {
  failed,
  OCF,
  type Outcome,
  success,
  withWarnings,
  withClusterTimeLimit,
} from '@holdfast/agent';
import {
  type DrbdResource,
  type DrbdStatus,
  findDrbdPeerWithNewerData,
  readDrbdResources,
  withDrbdConf,
} from '@holdfast/drbd';
import { readCopyStatus } from './drbdadm.ts';
import { completeHandlers } from './failed-handlers.ts';
import { guardResource } from './guard.ts';
import type { VolumeContext } from './parameters.ts';
import { pacer, readStatusAfter, withDeadline } from './wait.ts';
import { unguardedWarning } from './warnings.ts';

/** The cluster repeats a refused promotion at once, so the refusal waits for the peer. */
const CONNECT_MS = 10_000;

/** Exits with `noPrivilege` only if the operation named in the meta-attribute `guard` must not run. */
export async function guardForeignVolume(given: VolumeContext): Promise<Outcome> {
  const context = withDrbdConf(withDeadline(withClusterTimeLimit(given)), given.meta['drbdconf']);
  const found = await readDrbdResources(context, context.parameters.drbd_resource);
  const [resource] = found.ok ? found.value : [];
  if (resource === undefined) return success;
  const guarded = await guardResource(context, resource);
  const { guard: occasion, unguarded_peer: unguarded = '' } = context.meta;
  if (guarded.ok && occasion === 'monitor') return tendHandlers(context, guarded.value);
  const mayLoseWrites = occasion === 'promote' && (!guarded.ok || unguarded !== '');
  const peer = mayLoseWrites ? await awaitPeer(context, resource) : undefined;
  if (peer === undefined)
    return withWarnings(success, guarded.ok ? [] : [unguardedWarning(guarded.fault, 'fail over')]);
  const cause = guarded.ok ? `${unguarded} had no fencing settings for it` : guarded.fault;
  return failed(
    `cannot promote ${resource.name}: ${peer} is unreachable and may have newer data (${cause}). To accept the loss, run drbdadm primary ${resource.name}`,
    OCF.noPrivilege,
  );
}

/** Returns the name of a peer that stays unreachable. */
async function awaitPeer(
  context: VolumeContext,
  resource: DrbdResource,
): Promise<string | undefined> {
  const peerOf = (status: DrbdStatus | undefined): string | undefined =>
    status?.role === 'Secondary' ? findDrbdPeerWithNewerData(status) : undefined;
  const isInDoubt = (status: DrbdStatus): boolean => peerOf(status) !== undefined;
  return peerOf(await readStatusAfter(context, resource, isInDoubt, pacer(context, CONNECT_MS)));
}

/**
 * A failed handler must neither leave the writes suspended nor block the next failover. A peer that has not been
 * upgraded yet may also lack the unfence handler.
 */
async function tendHandlers(context: VolumeContext, resource: DrbdResource): Promise<Outcome> {
  const status = await readCopyStatus(context, resource);
  if (status === undefined) return success;
  const { warnings } = await completeHandlers(context, resource, status, { isMonitor: true });
  return withWarnings(success, warnings);
}
