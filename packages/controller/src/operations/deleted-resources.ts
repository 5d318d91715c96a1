/**
 * Finds deleted resources that may still be active on this node.
 *
 * The scheduler knows a deleted resource only from its history, which a daemon restart erases. A resource that was
 * deleted in maintenance mode would then keep running, and the node would later leave with "all resources stopped". The
 * node therefore remembers the definition of each active resource until the host reboots, and probes those that neither
 * the configuration nor its history contains. The probe also gives the executor the parameters for the stop.
 */
import { milliseconds, OCF } from '@holdfast/base';
import { everyResource, mayResourceBeActive } from '@holdfast/cib';
import type { ResourceGraphAction } from '@holdfast/transition';
import { emitEffect } from '../emit-effects.ts';
import { type ControllerState, localNodeName } from '../state.ts';
import { replicatedCibVersion } from '../store/cib-store.ts';
import type { ActiveResource } from './active-resources.ts';
import { resourceBaseName } from './operation-history.ts';

/** Updates the record of a resource after the result of `action` has been added to this node's history. */
export function rememberIfActive(state: ControllerState, action: ResourceGraphAction): void {
  const { own, active } = state.local;
  const { resource, agent, parameters, timeoutMs, task, intervalMs } = action;
  const history = own.history.find((each) => each.resource === resource);
  if (history === undefined || !mayResourceBeActive(history)) {
    if (active.delete(resource)) persist(state);
    return;
  }
  if (intervalMs > 0 || (task !== 'start' && active.has(resource))) return;
  const version = replicatedCibVersion(state.store);
  active.set(resource, { resource, agent, parameters, timeoutMs, version });
  persist(state);
}

/** Forgets the deleted resources whose history an administrator has just erased, which leaves them running. */
export function releaseDeletedResources(state: ControllerState): void {
  const released = unknownResources(state);
  for (const { resource } of released) state.local.active.delete(resource);
  if (released.length > 0) persist(state);
}

/** Returns the probes that this node must run by itself. */
export function dueDeletedResourceProbes(state: ControllerState): readonly ResourceGraphAction[] {
  if (state.view.kind !== 'agreed') return [];
  const { local, store } = state;
  const mark = [local.own.history, store.configuration];
  if (mark.every((part, index) => part === local.searchedForDeleted[index])) return [];
  local.searchedForDeleted = mark;
  return unknownResources(state).map(({ resource, agent, parameters, timeoutMs }) => ({
    ...{ kind: 'resource', id: -1, after: [], priority: 0, node: localNodeName(state) },
    ...{ resource, agent, parameters, timeoutMs, task: 'monitor', targetRc: OCF.notRunning },
    ...{ intervalMs: milliseconds(0), startDelayMs: milliseconds(0), opDigest: undefined },
  }));
}

function unknownResources({ local, store }: ControllerState): readonly ActiveResource[] {
  const recorded = new Set(local.own.history.map(({ resource }) => resource));
  const unrecorded = [...local.active.values()].filter(({ resource }) => !recorded.has(resource));
  if (unrecorded.length === 0) return [];
  const configured = new Set([...everyResource(store.configuration.resources)].map(({ id }) => id));
  return unrecorded.filter(({ resource }) => !configured.has(resourceBaseName(resource)));
}

function persist(state: ControllerState): void {
  emitEffect(state, { kind: 'persist-active', resources: [...state.local.active.values()] });
}
