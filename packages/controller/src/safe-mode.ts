/**
 * Safe mode, in which a daemon starts after repeated crashes on one configuration. The node takes part in the ring and
 * in configuration changes, but runs no operation, not even a probe.
 *
 * The other members continue to manage their resources (`dc/safe-members.ts`). A DC in safe mode schedules for them. If
 * that makes it crash again, it returns as the newest member and is no longer the DC.
 *
 * A member announces safe mode in its offer, so the DC knows of it before its first decision. The end is announced as
 * the deletion of an attribute that was never set.
 */
import {
  formatDuration,
  type Instant,
  instantAfter,
  type NodeId,
  earliestInstant,
  milliseconds,
} from '@holdfast/base';
import { type Cib, UNPROBED_MEMBER } from '@holdfast/cib';
import { cibConfigurationElement, sameXml } from '@holdfast/cib';
import type { ClusterCommand, ViewOffer } from './commands.ts';
import { logEvent, multicastClusterCommand } from './emit-effects.ts';
import { type ControllerState, isViewMember, localNodeName, nodeNameOf } from './state.ts';
import { isNodeProvenDown } from './view/replica.ts';
import { requestSchedule } from './dc/scheduling-state.ts';

const END_ATTRIBUTE = 'holdfast-safe-mode';

/** The time for which a member may keep unmonitored services before a working member takes them over. */
export const SAFE_MODE_GRACE_MS = milliseconds(5 * 60_000);
/** Allows for the restart of a peer that has crashed on the same configuration. */
const TAKE_OVER_MS = milliseconds(30_000);

export function trackSafeMode(state: ControllerState, now: Instant): void {
  if (state.view.kind !== 'agreed') return;
  trackWorkingPeers(state, now);
  trackOwnSafeMode(state, now);
  for (const [name, member] of state.safeMode.members) {
    if (isSchedulingSuspended(state)) member.fenceAt = undefined;
    else if (member.fenceAt === undefined) member.fenceAt = instantAfter(now, SAFE_MODE_GRACE_MS);
    else if (member.fenceAt !== 'due' && member.fenceAt <= now) {
      member.fenceAt = 'due';
      requestSchedule(state, `${name} is still in safe mode`);
    }
  }
}

/** Plans an early retry if no other node is left to run the services. */
function trackWorkingPeers(state: ControllerState, now: Instant): void {
  const { own, members } = state.safeMode;
  if (own === undefined) return;
  const working = state.replica.seniority
    .map((id) => nodeNameOf(state, id))
    .filter((name) => !members.has(name));
  if (working.length > 0) own.workingPeers = working;
  const areLost =
    own.workingPeers.length > 0 && !own.workingPeers.some((name) => isViewMember(state, name));
  own.takeOverAt = areLost ? (own.takeOverAt ?? instantAfter(now, TAKE_OVER_MS)) : undefined;
}

/** Ends this node's safe mode when the configuration has changed, or when it is time to try again. */
function trackOwnSafeMode(state: ControllerState, now: Instant): void {
  const { own } = state.safeMode;
  if (own === undefined) return;
  const node = localNodeName(state);
  if (own.until === undefined) {
    own.until = instantAfter(now, own.retryAfterMs);
    const text = `${node} is in safe mode: ${own.reason}; it starts and stops nothing until the configuration changes or ${formatDuration(own.retryAfterMs)} have passed`;
    logEvent(state, 'critical', 'safe-mode', text);
  }
  const { root } = state.store;
  const isSame =
    root === own.root || sameXml(cibConfigurationElement(root), cibConfigurationElement(own.root));
  own.root = root;
  if (isSame && now < Math.min(own.until, own.takeOverAt ?? Infinity)) return;
  state.safeMode.own = undefined;
  const why = isSame ? 'trying the same configuration again' : 'the configuration has changed';
  logEvent(state, 'notice', 'safe-mode', `${node} is leaving safe mode: ${why}`);
  multicastClusterCommand(state, { kind: 'attribute', node, name: END_ATTRIBUTE, value: null });
}

export function safeModeDeadline({ safeMode, view }: ControllerState): Instant | undefined {
  if (view.kind !== 'agreed' || safeMode.members.size === 0) return undefined;
  const fenceTimes = [...safeMode.members.values()].map(({ fenceAt }) =>
    fenceAt === 'due' ? undefined : fenceAt,
  );
  return earliestInstant(safeMode.own?.until, safeMode.own?.takeOverAt, ...fenceTimes);
}

/** Call this before the members are admitted, while the replica still shows which nodes were down. */
export function recordSafeModeOffers(
  state: ControllerState,
  offers: ReadonlyMap<NodeId, ViewOffer>,
): void {
  const { replica, safeMode } = state;
  const before = new Map(safeMode.members);
  safeMode.members.clear();
  for (const [id, { safeModeReason: reason, incarnation }] of offers) {
    if (reason === undefined) continue;
    const name = nodeNameOf(state, id);
    const known = before.get(name);
    const isDown = areOthersFromOneView(offers) && isNodeProvenDown(replica, name);
    const downState = isDown ? replica.nodes.get(name) : undefined;
    safeMode.members.set(
      name,
      known?.incarnation === incarnation
        ? known
        : { reason, incarnation, downState, inactive: new Set(), unpromoted: new Set() },
    );
  }
}

/** Otherwise, the replica may have missed a whole run of a node that it shows as down (`view/witness.ts`). */
function areOthersFromOneView(offers: ReadonlyMap<NodeId, ViewOffer>): boolean {
  const others = [...offers.values()].filter(({ safeModeReason }) => safeModeReason === undefined);
  const [view = '', ...more] = new Set(others.flatMap(({ previous }) => previous.split('/')));
  return view !== '' && more.length === 0;
}

export function applySafeModeEnd(
  state: ControllerState,
  { node, name }: ClusterCommand & { kind: 'attribute' },
): void {
  if (name === END_ATTRIBUTE && state.safeMode.members.delete(node))
    requestSchedule(state, `${node} left safe mode`);
}

/** Marks the members whose history does not show what they run, so that clients do not report it as stopped. */
export function withUnprobedMembers({ safeMode: { members } }: ControllerState, cib: Cib): Cib {
  if (members.size === 0) return cib;
  const nodes = cib.status.nodes.map((node) =>
    members.has(node.name) && members.get(node.name)?.downState === undefined
      ? { ...node, transientAttributes: { ...node.transientAttributes, [UNPROBED_MEMBER]: 'true' } }
      : node,
  );
  return { ...cib, status: { ...cib.status, nodes } };
}

/** Returns true if every member is in safe mode. */
export function isSchedulingSuspended({ safeMode, replica }: ControllerState): boolean {
  return safeMode.members.size > 0 && safeMode.members.size >= replica.seniority.length;
}
