/** Handles an operator's confirmation that a node is off, for cases in which no device can confirm it. */
import { emitFenceAlert } from '../alert-events.ts';
import type { ClusterCommand } from '../commands.ts';
import { recordFenceBegin, recordFenceEnds, pendingFences } from './fence-history.ts';
import { witnessFence } from './stopped-hosts.ts';
import { witnessNodeDown } from '../view/witness.ts';
import { type ControllerState, isViewMember, localNodeName } from '../state.ts';
import { emitEffect, logEvent } from '../emit-effects.ts';
import { markFencedNodeDown } from '../operations/unfinished-migrations.ts';
import { requestSchedule } from '../dc/scheduling-state.ts';
import { completeDcTransitionAction } from '../dc/walks.ts';

/** Applies a manual confirmation. It has the same effect as one from a device, but is recorded as manual. */
export function onFenceConfirm(
  state: ControllerState,
  command: ClusterCommand & { kind: 'fence-confirm' },
): void {
  const { target, by, atMs } = command;
  if (isViewMember(state, target)) return;
  const pending = pendingFences(state.replica).filter((each) => each.target === target);
  const ids = pending.map(({ id }) => id);
  const end = { detail: `confirmed by ${by}`, devices: [], endedAtMs: atMs } as const;
  recordFenceEnds(state.replica, ids, { ...end, state: 'done', isConfirmedByHand: true });
  if (ids.length === 0) beginConfirmed(state, command, end.detail);
  const entry = state.replica.fences.findLast((each) => each.target === target);
  emitFenceAlert(state, entry, 'fenced', end.detail);
  state.replica.attempts.delete(target);
  witnessFence(state, entry ? [entry] : [], { by: 'human', devices: [], atMs });
  markFencedNodeDown(state, target);
  witnessNodeDown(state, target);
  logEvent(state, 'warning', 'fence-by-hand', {
    text: `${by} manually confirmed that ${target} is off`,
    node: target,
    isOff: true,
  });
  if (pending.some(({ origin }) => origin === localNodeName(state))) {
    emitEffect(state, {
      kind: 'fence-withdraw',
      target,
      why: `${by} manually confirmed that it is off`,
    });
  }
  for (const id of ids) completeDcTransitionAction(state, id, true);
  requestSchedule(state, `${target} was confirmed off`, 'major');
}

/** Adds a history entry for a node that was confirmed off while no fencing operation was pending. */
function beginConfirmed(
  { replica, config }: ControllerState,
  { target, by, atMs }: ClusterCommand & { kind: 'fence-confirm' },
  detail: string,
): void {
  const id = `confirm-${target}-${atMs}`;
  const life = replica.incarnations.get(target) ?? '';
  const origin = config.names.get(replica.seniority[0] ?? config.self) ?? target;
  const blank = { device: null, watchdogMs: null, tried: [], progress: null, devices: [] };
  recordFenceBegin(replica, {
    ...blank,
    id,
    target,
    life,
    action: 'off',
    state: 'pending',
    origin,
    originLife: '',
    byHand: true,
    isConfirmedByHand: true,
    detail: `confirmed by ${by}`,
    startedAtMs: atMs,
    endedAtMs: null,
  });
  recordFenceEnds(replica, [id], { state: 'done', detail, devices: [], endedAtMs: atMs });
}
