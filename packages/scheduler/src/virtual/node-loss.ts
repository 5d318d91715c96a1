/** Simulates the loss of nodes until the cluster has settled, on the assumption that every action succeeds. */
import { assert, type EpochMs, type NodeName } from '@holdfast/base';
import type { Cib } from '@holdfast/cib';
import type { Cluster } from '@holdfast/status';
import { isPowerOffAction, type TransitionGraph } from '@holdfast/transition';
import { calculateSchedule } from '../calculate.ts';
import type { DecisionCause } from '../explain/cause.ts';
import { placesOfResource } from '../explain/place.ts';
import {
  isManagedQuestion,
  mayBePromotedQuestion,
  mayRunThereQuestion,
  nodeCalled,
  resourceCalled,
} from '../explain/questions.ts';
import { nodeStandingOn } from '../explain/standing.ts';
import { sufficientCauses } from '../explain/sufficient-causes.ts';
import { newScheduleTrials, type ScheduleTrials } from '../explain/trials.ts';
import { transitionGraphOf } from '../output/transition.ts';
import { executionOrder } from './execute.ts';
import { applyWhatIfInjections } from './inject.ts';
import { statusAfterTransition } from './status-after-transition.ts';

export type NodeLoss = {
  readonly cib: Cib;
  readonly now: EpochMs;
  readonly nodes: readonly NodeName[];
  /** A node that fails is fenced. With `standby` and `stop`, it stops its resources itself. */
  readonly action: 'fence' | 'standby' | 'stop';
  /** Whether the remaining nodes have quorum. */
  readonly isQuorate: boolean;
  /** The number of additional scheduler runs that may be spent on finding obstacles that others conceal. */
  readonly trialsMax: number;
  /** Called before every scheduler run. It may throw to abandon the simulation. */
  readonly checkpoint: () => void;
};

export type NodeLossOutcome = {
  /** The transitions that follow the loss, in order. */
  readonly transitions: readonly TransitionGraph[];
  /**
   * The cluster after the first transition that fences no node. Without a further event, the next transition waits for
   * the periodic recheck.
   */
  readonly beforeRecheck: Cluster;
  /** The cluster after the last transition. */
  readonly cluster: Cluster;
  /** Returns the reasons why a resource, given by its instance ID, ends up not running or not promoted on a node. */
  readonly obstacles: (
    resource: string,
    node: NodeName,
    task: 'start' | 'promote',
  ) => readonly DecisionCause[];
  /** Returns the causes that exclude a node for a resource. Unlike `obstacles`, it runs no trials. */
  readonly barriers: (resource: string, node: NodeName) => readonly DecisionCause[];
};

/** A recovery normally takes one transition. Dependent promotions and moves may need more. */
const TRANSITIONS_MAX = 4;

export function simulateNodeLoss(loss: NodeLoss): NodeLossOutcome {
  const { now, checkpoint } = loss;
  const transitions: TransitionGraph[] = [];
  let cib = loss.action === 'fence' ? withLostNodes(loss) : withLeavingNodes(loss);
  let beforeRecheck: Cluster | undefined;
  for (;;) {
    checkpoint();
    const calculation = calculateSchedule({ cib, now });
    const { graph } = transitionGraphOf(calculation.work, calculation.graph);
    const { cluster } = calculation;
    if (transitions.at(-1)?.actions.some(isPowerOffAction) === false) beforeRecheck ??= cluster;
    // A simulated cancellation leaves the monitor in the history, and a simulated shutdown leaves the node a member,
    // so both would be scheduled again forever.
    const isSettled = graph.actions.every(({ kind }) =>
      ['pseudo', 'cancel', 'shutdown'].includes(kind),
    );
    if (isSettled || transitions.length >= TRANSITIONS_MAX) {
      // A node that stops cleanly votes until its resources have moved.
      if (cib.quorate && !loss.isQuorate) {
        cib = { ...cib, quorate: false };
        continue;
      }
      beforeRecheck ??= cluster;
      return { transitions, beforeRecheck, cluster, ...explainOutcome(cib, loss) };
    }
    transitions.push(graph);
    ({ cib } = statusAfterTransition(cib, calculation, executionOrder(calculation)));
    if (cluster.options.isShutdownLock) cib = withShutdownLocks(cib, graph);
  }
}

/** Returns the state in which the cluster settles if it loses no node. */
export function simulateSettling(cib: Cib, now: EpochMs): Cluster {
  const limits = { trialsMax: 0, checkpoint: () => undefined };
  return simulateNodeLoss({ cib, now, nodes: [], action: 'standby', isQuorate: true, ...limits })
    .cluster;
}

function withLeavingNodes({ cib, now, nodes: leaving, action }: NodeLoss): Cib {
  const request =
    action === 'stop' ? { shutdown: String(Math.floor(now / 1000)) } : { standby: 'on' };
  const nodes = cib.status.nodes.map((each) =>
    leaving.includes(each.name)
      ? { ...each, transientAttributes: { ...each.transientAttributes, ...request } }
      : each,
  );
  return { ...cib, status: { ...cib.status, nodes } };
}

function withShutdownLocks(cib: Cib, { actions }: TransitionGraph): Cib {
  const locks = new Map<string, number>();
  for (const each of actions)
    if (each.kind === 'resource' && each.shutdownLock !== undefined)
      locks.set(`${each.resource} ${each.node}`, each.shutdownLock);
  const nodes = cib.status.nodes.map((node) => ({
    ...node,
    history: node.history.map((each) => {
      const shutdownLock = locks.get(`${each.resource} ${node.name}`);
      return shutdownLock === undefined ? each : { ...each, shutdownLock };
    }),
  }));
  return { ...cib, status: { ...cib.status, nodes } };
}

function withLostNodes({ cib, now, nodes: lost, isQuorate }: NodeLoss): Cib {
  const failures = lost.map((node) => ({ kind: 'node', node, to: 'fail' }) as const);
  const injected = applyWhatIfInjections(cib, failures, now);
  assert(injected.ok, 'the lost node is a node of the cluster');
  const { attributes, status } = injected.value.cib;
  const dc = status.nodes.find((each) => each.inCluster === true);
  // The cluster removes the transient attributes of a lost node, including its promotion scores.
  const nodes = status.nodes.map((each) =>
    lost.includes(each.name) ? { ...each, transientAttributes: {} } : each,
  );
  return {
    ...injected.value.cib,
    attributes: { ...attributes, 'dc-uuid': dc?.id ?? '' },
    status: { ...status, nodes },
    quorate: isQuorate,
    dc: dc?.name,
  };
}

function explainOutcome(cib: Cib, loss: NodeLoss): Pick<NodeLossOutcome, 'obstacles' | 'barriers'> {
  let cached: ScheduleTrials | undefined;
  const explained = (): ScheduleTrials => {
    if (cached !== undefined) return cached;
    loss.checkpoint();
    cached = newScheduleTrials(calculateSchedule({ cib, now: loss.now, isExplained: true }), loss);
    return cached;
  };
  return {
    obstacles: (resource, node, task) => {
      const trials = explained();
      const unmanaged = sufficientCauses(trials, isManagedQuestion(resource));
      if (unmanaged.length > 0) return unmanaged;
      const found = resourceCalled(trials.calculation.cluster, resource);
      const isThere = found !== undefined && placesOfResource(found).includes(node);
      const question = task === 'promote' && isThere ? mayBePromotedQuestion : mayRunThereQuestion;
      return sufficientCauses(trials, question(resource, node));
    },
    barriers: (id, name) => {
      const { cluster } = explained().calculation;
      const [resource, node] = [cluster.byId.get(id), nodeCalled(cluster, name)];
      return resource && node ? nodeStandingOn(cluster, resource, node).barriers : [];
    },
  };
}
