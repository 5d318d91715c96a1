/** Derives the fencer's view of the cluster from the controller's state. */
import { clusterOption } from '@holdfast/cib';
import {
  type ControllerState,
  type FenceHistoryEntry,
  pendingFences,
  resourcesWithFailCount,
  localEventTimeMs,
} from '@holdfast/controller';
import type { FencerCluster } from '@holdfast/fencer';
import { clearableChecks } from './distrusted-paths.ts';
import { ringTimes } from './ring-times.ts';
import type { NodeMachine } from './state.ts';
import { voteOrder } from './vote-order.ts';

/** Returns the current view, or undefined if it has not changed. Called in every step, so the usual case is cheap. */
export function changedFencerCluster(state: NodeMachine): FencerCluster | undefined {
  const { controller, config, fencer, trust, fencerClusterSources: before } = state;
  const { replica, view, quorum } = controller;
  const self = config.names.get(config.self);
  const attributes = self === undefined ? undefined : replica.nodes.get(self)?.transientAttributes;
  // Each of these is replaced when it changes. The attempts change only together with the history, or by removal.
  const sources = [
    view,
    trust,
    quorum,
    config,
    fencer.config,
    attributes,
    replica.fences,
    replica.proofs,
    replica.departed,
    replica.attempts.size,
    voteOrder(state),
  ];
  if (sources.every((each, index) => each === before[index])) return undefined;
  state.fencerClusterSources = sources;
  const cluster = fencerCluster(state);
  return JSON.stringify(cluster) === JSON.stringify(fencer.cluster) ? undefined : cluster;
}

function fencerCluster(state: NodeMachine): FencerCluster {
  const { controller, config, fencer, trust } = state;
  const { replica, view, quorum } = controller;
  const self = config.names.get(config.self);
  const isValid = view.kind === 'agreed' && trust.kind === 'sure';
  const attempts = [...replica.attempts];
  const failed = resourcesWithFailCount(controller);
  const order = voteOrder(state);
  return {
    self,
    members: isValid ? view.members.flatMap((id) => config.names.get(id) ?? []) : [],
    nodeCount: config.names.size,
    isQuorate: isValid && quorum.kind === 'quorate',
    vote: order && {
      order,
      priorityDelayMs: clusterOption(controller.store.configuration, 'priority-fencing-delay'),
    },
    departed: replica.departed,
    fencedByOthers: pendingFences(replica)
      .filter(({ origin, action }) => origin !== self && action !== 'on')
      .map(({ target }) => target),
    failedTargets: attempts.map(([target]) => target),
    abandonedTargets: attempts.flatMap(([target, { nextAtMs }]) =>
      nextAtMs === null ? target : [],
    ),
    failedDevices: fencer.config.devices.map(({ id }) => id).filter((id) => failed.has(id)),
    failedChecks: clearableChecks(state).map(({ target, device: id }) => ({ target, id })),
    tokenMs: ringTimes(config).tokenMs,
    manualOffs: replica.fences
      .filter(
        ({ byHand, action, isConfirmedByHand }) =>
          (byHand && action === 'off') || isConfirmedByHand,
      )
      .map((entry) => ({
        id: entry.id,
        target: entry.target,
        isInEffect: isInEffect(controller, entry),
      })),
  };
}

/** The time within which the loss of a node is attributed to a manual "off" that could not be confirmed. */
const LOST_WITHIN_MS = 30_000;

function isInEffect(controller: ControllerState, off: FenceHistoryEntry): boolean {
  const { replica } = controller;
  const { target, life, state, startedAtMs, endedAtMs } = off;
  if (state === 'pending') return true;
  if (off.isConfirmedByHand === true || life !== replica.incarnations.get(target)) return false;
  const local = (stampMs: number): number => localEventTimeMs(controller, target, stampMs);
  // Operations against an earlier incarnation are older. Their timestamps can say otherwise, because the ages of
  // events are lost when all nodes restart.
  const later = replica.fences
    .filter((each) => each.target === target && each.life === life)
    .filter((each) => local(each.startedAtMs) > local(startedAtMs));
  if (later.some(({ byHand }) => byHand)) return false;
  return (
    state === 'done' ||
    later.some((each) => local(each.startedAtMs) < local(endedAtMs ?? 0) + LOST_WITHIN_MS)
  );
}
