/**
 * Records the fencing operations that ended every process of their target. This is more than the cluster needs for its
 * own resources, and is meant for agents that recover processes outside its control, such as Kubernetes Pods.
 */
import type { NodeName } from '@holdfast/base';
import {
  cutsOnlyAccess,
  deviceKindOf,
  type FenceDevice,
  readFencingConfig,
} from '@holdfast/fencing';
import type { ClusterCommand, FenceHistoryEntry } from '../commands.ts';
import { type ControllerState, isViewMember } from '../state.ts';
import type { HostStop } from '../view/witness-state.ts';
import { sbdAnnouncementOf } from './sbd-announcements.ts';

type HostReading = { readonly isMember: boolean; readonly stoppedBy?: HostStop };

/** The caller must have a confirmation that is newer than the target's last join. */
export function witnessHostStop(
  state: ControllerState,
  { target, devices, by, atMs }: ClusterCommand & { kind: 'fence-end' },
  entries: readonly FenceHistoryEntry[],
): void {
  const entry = entries.find(({ action }) => action !== 'on');
  if (entry === undefined) return;
  const methods = readFencingConfig(state.store.configuration)
    .devices.filter(({ id }) => devices.includes(id))
    .map((device) => stopMethodOf(state, device, target));
  const isReset = by === 'watchdog' || methods.includes('watchdog');
  if (!isReset && !methods.includes('power')) return;
  const method = methods.includes('power') ? 'power' : 'watchdog';
  state.witness.hostStops.set(target, { id: entry.id, method, atMs });
}

function stopMethodOf(
  state: ControllerState,
  device: FenceDevice,
  target: NodeName,
): HostStop['method'] | undefined {
  const kind = deviceKindOf(device);
  // Only a running daemon reads its slot.
  if (kind === 'sbd')
    return (sbdAnnouncementOf(state, target)?.watched.length ?? 0) > 0 ? 'watchdog' : undefined;
  if (kind === 'watchdog') return state.witness.watchdogs.has(target) ? 'watchdog' : undefined;
  return kind === 'fabric' || kind === 'condition' || cutsOnlyAccess(device) ? undefined : 'power';
}

/** `stoppedBy` is set if fencing stopped the host and its daemon has not been seen since. The host may have booted. */
export function readHostStop(state: ControllerState, node: NodeName): HostReading {
  const stoppedBy = state.witness.hostStops.get(node);
  return { isMember: isViewMember(state, node), ...(stoppedBy && { stoppedBy }) };
}
