/** Reads the state of a node for status output, without side effects. */
import { formatDuration, milliseconds, type Instant } from '@holdfast/base';
import { type Cib, clusterOption, type XmlElement } from '@holdfast/cib';
import {
  areChangesDurable,
  type FenceHistoryEntry,
  isLocalNodeBeingFenced,
  pausedRetries,
  cibSnapshot,
  clientVisibleCib,
  shutdownEscalationAt,
  type ShutdownWait,
  shutdownWaits,
} from '@holdfast/controller';
import { fencerActivity, powerOnWarnings } from '@holdfast/fencer';
import { isQuorumAwaitingDevice, type QuorumView, quorumView } from '@holdfast/quorum';
import type { WatchdogPartitionRights } from '@holdfast/watchdog';
import type { NodeMachine } from './state.ts';

export type NodeReading = {
  readonly cib: Cib;
  /** The committed CIB document. Its status section is not meaningful; use `cib` for the current status. */
  readonly root: XmlElement;
  readonly quorum: QuorumView;
  /** The current activity: `waiting`, `joining`, `scheduling`, `transition` or `idle`. */
  readonly activity: string;
  readonly isDurable: boolean;
  readonly fences: readonly FenceHistoryEntry[];
};

export function readNodeMachine(state: NodeMachine): NodeReading {
  const { controller } = state;
  return {
    cib: clientVisibleCib(controller, cibSnapshot(controller)),
    root: controller.store.root,
    quorum: quorumView(state.quorum),
    activity: readNodeActivity(state),
    isDurable: areChangesDurable(controller),
    fences: controller.replica.fences,
  };
}

/**
 * Returns the number of the transition that the DC started in response to a scheduler result. Returns null if the DC
 * could take no action, and undefined if the result was stale or this node is not the DC.
 */
export function readNodeTransition({ controller }: NodeMachine): number | null | undefined {
  const { replica, config, view, transitionRunner } = controller;
  if (view.kind !== 'agreed' || replica.seniority[0] !== config.self) return undefined;
  const { phase, isConfigurationNew } = transitionRunner;
  if (phase.kind === 'walking') return phase.number;
  return phase.kind === 'idle' && !isConfigurationNew ? null : undefined;
}

/**
 * Returns the actions that this node's partition is allowed to take, or undefined while its members are agreeing on a
 * view.
 */
export function nodePartitionRights({
  controller,
  quorum: quorumState,
  trust,
}: NodeMachine): WatchdogPartitionRights | undefined {
  // The node was stalled and does not yet know whether its view is still valid.
  if (trust.kind !== 'sure') return undefined;
  const { view, quorum, store } = controller;
  if (view.kind !== 'agreed') return undefined;
  // A reachable arbitrator will not vote for another partition until it has notified this partition that the vote has
  // been revoked.
  if (quorum.kind === 'pending') return isQuorumAwaitingDevice(quorumState) ? 'allowed' : undefined;
  // SBD fencing succeeds without a response, because a node that cannot read its slot is assumed to reset itself.
  if (quorum.kind === 'quorate')
    return view.authoritative && !isLocalNodeBeingFenced(controller) ? 'vouched' : 'allowed';
  return clusterOption(store.configuration, 'no-quorum-policy') === 'ignore' ? 'allowed' : 'lost';
}

export function readNodeActivity(state: NodeMachine): string {
  const { view, transitionRunner: deciding, scheduling, replica } = state.controller;
  const { underWay } = state.controller.agreement;
  if (view.kind === 'none') return 'waiting';
  if (view.kind === 'joining') return 'joining';
  switch (deciding.phase.kind) {
    case 'idle': {
      if (deciding.isConfigurationNew || scheduling.startupWait !== 'over') return 'scheduling';
      // Only the DC executes a transition. The other nodes see only the actions that the DC has requested.
      const isFencing = replica.fences.some((fence) => fence.state === 'pending');
      return underWay.size > 0 || isFencing || deciding.draining.length > 0 ? 'transition' : 'idle';
    }
    case 'delayed':
    case 'scheduling':
      return 'scheduling';
    case 'walking':
      return 'transition';
  }
}

/** Returns one message for each repeatedly failing resource whose retries are currently paused. */
export function readNodeResourceRetries(
  { controller }: NodeMachine,
  now: Instant,
): readonly string[] {
  return pausedRetries(controller, now).map(({ resource, node, failures, inMs }) => {
    const pause = formatDuration(milliseconds(Math.ceil(inMs / 1000) * 1000));
    return `${resource} failed on ${node} ${failures} times in a row; next attempt on that node in ${pause}`;
  });
}

type ShutdownReading = {
  readonly waits: readonly ShutdownWait[];
  /** Time until the node leaves without the cluster's approval, or undefined if no shutdown was requested. */
  readonly escalatesInMs: number | undefined;
};

/** Returns what a requested shutdown of this node is waiting for. */
export function readNodeShutdown({ controller }: NodeMachine, now: Instant): ShutdownReading {
  const at = shutdownEscalationAt(controller);
  return {
    waits: shutdownWaits(controller, now),
    escalatesInMs: at === undefined ? undefined : Math.max(0, at - now),
  };
}

/** Returns the current activity of this node's fencer, one message per target. */
export function readNodeFencerActivity(state: NodeMachine, now: Instant): readonly string[] {
  return fencerActivity(state.fencer).map((each) => {
    const wait =
      each.until === undefined
        ? ''
        : `, for ${formatDuration(milliseconds(Math.max(0, each.until - now)))} more`;
    return `${each.target}: ${each.doing}${wait}`;
  });
}

export function readNodePowerOnWarnings({ fencer }: NodeMachine): readonly string[] {
  return powerOnWarnings(fencer);
}
