/** The state of a node, for status output. Changes nothing. */
import { formatDuration, milliseconds, type Instant } from '@holdfast/base';
import { type Cib, clusterOption, type XmlElement } from '@holdfast/cib';
import {
  areChangesDurable,
  type FenceHistoryEntry,
  pausedRetries,
  cibSnapshot,
  clientVisibleCib,
  shutdownEscalationAt,
  type ShutdownWait,
  shutdownWaits,
} from '@holdfast/controller';
import { fencerActivity } from '@holdfast/fencer';
import { isQuorumAwaitingDevice, type QuorumView, quorumView } from '@holdfast/quorum';
import type { WatchdogPartitionRights } from '@holdfast/watchdog';
import type { NodeMachine } from './state.ts';

export type NodeReading = {
  readonly cib: Cib;
  /** The document in force: its status section means nothing, `cib` has what is known. */
  readonly root: XmlElement;
  readonly quorum: QuorumView;
  /** `waiting`, `joining`, `scheduling`, `transition`, `idle`. */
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
    activity: activityOf(state),
    isDurable: areChangesDurable(controller),
    fences: controller.replica.fences,
  };
}

/**
 * After an answer of the scheduler: the number of the transition that the DC began with it; null: there is nothing
 * that it could do; undefined: the answer was out of date, or this is not the DC.
 */
export function readNodeTransition({ controller }: NodeMachine): number | null | undefined {
  const { replica, config, view, transitionRunner } = controller;
  if (view.kind !== 'agreed' || replica.seniority[0] !== config.self) return undefined;
  const { phase, isConfigurationNew } = transitionRunner;
  if (phase.kind === 'walking') return phase.number;
  return phase.kind === 'idle' && !isConfigurationNew ? null : undefined;
}

/** What this node's partition may do; undefined while its members are agreeing on a view. */
export function nodePartitionRights({
  controller,
  quorum: quorumState,
  trust,
}: NodeMachine): WatchdogPartitionRights | undefined {
  // It was not run for a while, and has not heard yet whether its view still stands.
  if (trust.kind !== 'sure') return undefined;
  const { view, quorum, store } = controller;
  if (view.kind !== 'agreed') return undefined;
  // The arbitrator is there: it gives its vote to nobody else before this partition has heard a no.
  if (!view.isCounted) return isQuorumAwaitingDevice(quorumState) ? 'allowed' : undefined;
  if (quorum.quorate) return view.authoritative ? 'vouched' : 'allowed';
  return clusterOption(store.configuration, 'no-quorum-policy') === 'ignore' ? 'allowed' : 'lost';
}

function activityOf(state: NodeMachine): string {
  const { view, transitionRunner: deciding, underWay, replica } = state.controller;
  if (view.kind === 'none') return 'waiting';
  if (view.kind === 'joining') return 'joining';
  switch (deciding.phase.kind) {
    case 'idle': {
      if (deciding.isConfigurationNew) return 'scheduling';
      // Only the DC walks through a transition; the others see what it has ordered.
      const isFencing = replica.fences.some((fence) => fence.state === 'pending');
      return underWay.size > 0 || isFencing ? 'transition' : 'idle';
    }
    case 'delayed':
    case 'scheduling':
      return 'scheduling';
    case 'walking':
      return 'transition';
  }
}

/** Resources that keep failing and are not tried again yet, one sentence each. */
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
  /** When it leaves without the cluster's consent; undefined: it was not asked to leave. */
  readonly escalatesInMs: number | undefined;
};

/** What holds up a node that was asked to leave. */
export function readNodeShutdown({ controller }: NodeMachine, now: Instant): ShutdownReading {
  const at = shutdownEscalationAt(controller);
  return {
    waits: shutdownWaits(controller, now),
    escalatesInMs: at === undefined ? undefined : Math.max(0, at - now),
  };
}

/** What the fencer on this node is doing, one sentence a target. */
export function readNodeFencerActivity(state: NodeMachine, now: Instant): readonly string[] {
  return fencerActivity(state.fencer).map((each) => {
    const wait =
      each.until === undefined
        ? ''
        : `, for ${formatDuration(milliseconds(Math.max(0, each.until - now)))} more`;
    return `${each.target}: ${each.doing}${wait}`;
  });
}
