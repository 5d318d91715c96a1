/** The initial settings of a simulated host, and the events that the checks observe. */
import type { Milliseconds, NodeName, Note } from '@holdfast/base';
import type { Cib } from '@holdfast/cib';
import type { OperatorAnswer, OperatorRequest } from '@holdfast/controller';
import type { Operation } from '@holdfast/executor';
import type { NodeConfig, NodeEffect, NodeMachine } from '@holdfast/node';
import type { TransitionGraph } from '@holdfast/transition';
import type { RingMembership, RingConfig } from '@holdfast/totem';
import type { PlantedNeglect } from './agents.ts';
import type { SimulatedNetwork } from './network.ts';
import type { SimulatedPower } from './power.ts';
import type { SimulatedServiceWatch } from './services.ts';
import type { SimulationContext } from './simulation-context.ts';

export type SimulatedTransition = {
  readonly graph: TransitionGraph;
  readonly recheckInMs: Milliseconds | undefined;
  readonly notes: readonly Note[];
};

/** A transition and the input from which it was calculated. */
export type SimulatedDecision = {
  readonly cib: Cib;
  readonly wallMs: number;
  readonly graph: TransitionGraph;
};

/** The scheduler, or a variant with an injected bug. */
export type SimulatorPlanner = (cib: Cib, wallMs: number) => SimulatedTransition;

/** Real time spent in each component, in ms. */
export type SimulationTimeSpent = {
  ringMs: number;
  nodeMs: number;
  scheduleMs: number;
  schedules: number;
};

/** The arbitrator's interface to a host. */
export type SimulatedArbitratorFace = {
  readonly carryOut: (
    host: SimulatedHostIdentity,
    effect: (NodeEffect & { kind: 'qdevice' })['effect'],
  ) => void;
  readonly daemonEnded: (host: SimulatedHostIdentity) => void;
};

export type SimulatedHostSetup = {
  readonly stage: SimulationContext;
  readonly network: SimulatedNetwork;
  readonly power: SimulatedPower;
  readonly planner: SimulatorPlanner;
  readonly ringConfig: RingConfig;
  readonly nodeConfig: Omit<NodeConfig, 'incarnation' | 'seed'>;
  /** Undefined if the cluster has no arbitrator. */
  readonly arbitrator: SimulatedArbitratorFace | undefined;
  /** Watchdog timeout, or undefined if the host has no watchdog. */
  readonly watchdogMs: Milliseconds | undefined;
  /** Injected bug: the recovery step that the host's daemons skip at startup. */
  readonly neglect: PlantedNeglect;
  /** Injected bug in the attributes that a daemon saves for its successor. */
  readonly attributeNeglect: 'lost' | 'stale' | undefined;
  /** Injected bug: the host does not report its operations in progress to a new view. */
  readonly forgetsOrders: boolean;
  /** Injected bug: the watchdog never fires. */
  readonly isWatchdogDead: boolean;
  readonly firstCib: string | undefined;
  readonly diskLagMs: number | undefined;
  readonly wallStartMs: number;
  readonly wallOffsetMs: number;
  /** Real-time clock for profiling. It never affects the simulation. */
  readonly clock: () => number;
  readonly spent: SimulationTimeSpent;
};

/** Identifies a host to the checks. */
export type SimulatedHostIdentity = { readonly name: NodeName; readonly id: number };

export type SimulatedHostWatch = {
  /** A daemon has started. The new incarnation has not delivered any messages yet. */
  readonly began: (host: SimulatedHostIdentity) => void;
  readonly started: (host: SimulatedHostIdentity, resource: string) => void;
  readonly stopped: (host: SimulatedHostIdentity, resource: string) => void;
  /** The node has left cleanly or has learned that it is considered fenced. */
  readonly left: (host: SimulatedHostIdentity) => void;
  /** The node's state machine has processed an input. */
  readonly stepped: (host: SimulatedHostIdentity, node: NodeMachine) => void;
  /** The host lost power while these resources were running. */
  readonly lost: (host: SimulatedHostIdentity, resources: readonly string[]) => void;
  /**
   * The host is considered off as of time `at`: either its watchdog fired then, or it lost power then and the watchdog
   * timeout has since elapsed.
   */
  readonly proven: (host: SimulatedHostIdentity, at: number) => void;
  readonly membership: (host: SimulatedHostIdentity, event: RingMembership) => void;
  readonly delivered: (host: SimulatedHostIdentity, from: number, payload: Uint8Array) => void;
  /** A fence device was told to power off a node. */
  readonly shoots: (host: SimulatedHostIdentity, target: NodeName) => void;
  readonly decided: (host: SimulatedHostIdentity, decision: SimulatedDecision) => void;
  readonly operationStarted: (host: SimulatedHostIdentity, op: Operation) => void;
  /** An operation has ended while the daemon that started it was still running. A killed operation counts as failed. */
  readonly operationEnded: (host: SimulatedHostIdentity, op: Operation, rc: number) => void;
  readonly requested: (host: SimulatedHostIdentity, id: string, request: OperatorRequest) => void;
  readonly answered: (
    host: SimulatedHostIdentity,
    id: string,
    answer: OperatorAnswer,
    wasOpen: boolean,
  ) => void;
};

/** Logs every service start and stop and reports it to the checks. */
export function watchSimulatedServices(
  host: SimulatedHostIdentity & { readonly tell: (text: string) => void },
  watch: SimulatedHostWatch,
): SimulatedServiceWatch {
  return {
    onStart: (resource) => {
      host.tell(`${resource} starts running`);
      watch.started(host, resource);
    },
    onStop: (resource) => {
      host.tell(`${resource} has stopped`);
      watch.stopped(host, resource);
    },
  };
}
