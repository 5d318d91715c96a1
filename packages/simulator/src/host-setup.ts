/** What a simulated host is given at the start, and what its checks observe. */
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

/** A transition, and what it was calculated from. */
export type SimulatedDecision = {
  readonly cib: Cib;
  readonly wallMs: number;
  readonly graph: TransitionGraph;
};

/** The scheduler, or a planted one. */
export type SimulatorPlanner = (cib: Cib, wallMs: number) => SimulatedTransition;

/** Where real time went, in ms. */
export type SimulationTimeSpent = {
  ringMs: number;
  nodeMs: number;
  scheduleMs: number;
  schedules: number;
};

/** The arbitrator as a host sees it. */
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
  /** Undefined: this cluster has none. */
  readonly arbitrator: SimulatedArbitratorFace | undefined;
  /** The time of its watchdog; undefined: it has none. */
  readonly watchdogMs: Milliseconds | undefined;
  /** What its daemons do not see to when they start. */
  readonly neglect: PlantedNeglect;
  /** What is wrong with the attributes that its daemons keep for each other. */
  readonly attributeNeglect: 'lost' | 'stale' | undefined;
  /** The planted fault: it tells a new view nothing of the operations it is busy with. */
  readonly forgetsOrders: boolean;
  /** Its watchdog never fires. */
  readonly isWatchdogDead: boolean;
  readonly firstCib: string | undefined;
  readonly diskLagMs: number | undefined;
  readonly wallStartMs: number;
  readonly wallOffsetMs: number;
  /** Real time, to tell where it goes; never looked at by the world. */
  readonly clock: () => number;
  readonly spent: SimulationTimeSpent;
};

/** What the checks know of a host. */
export type SimulatedHostIdentity = { readonly name: NodeName; readonly id: number };

export type SimulatedHostWatch = {
  /** A daemon starts: this incarnation has delivered nothing yet. */
  readonly began: (host: SimulatedHostIdentity) => void;
  readonly started: (host: SimulatedHostIdentity, resource: string) => void;
  readonly stopped: (host: SimulatedHostIdentity, resource: string) => void;
  /** It has said goodbye, or was told that it counts as off. */
  readonly left: (host: SimulatedHostIdentity) => void;
  /** The node's machine has taken an input. */
  readonly stepped: (host: SimulatedHostIdentity, node: NodeMachine) => void;
  /** The power went while these ran. */
  readonly lost: (host: SimulatedHostIdentity, resources: readonly string[]) => void;
  /** Its watchdog has fired, or has had its time since the power went at `at`. */
  readonly proven: (host: SimulatedHostIdentity, at: number) => void;
  readonly membership: (host: SimulatedHostIdentity, event: RingMembership) => void;
  readonly delivered: (host: SimulatedHostIdentity, from: number, payload: Uint8Array) => void;
  /** A device is asked to switch a node off. */
  readonly shoots: (host: SimulatedHostIdentity, target: NodeName) => void;
  readonly decided: (host: SimulatedHostIdentity, decision: SimulatedDecision) => void;
  readonly operationStarted: (host: SimulatedHostIdentity, op: Operation) => void;
  /** Under the daemon that ran it; one that is killed has failed. */
  readonly operationEnded: (host: SimulatedHostIdentity, op: Operation, rc: number) => void;
  readonly requested: (host: SimulatedHostIdentity, id: string, request: OperatorRequest) => void;
  readonly answered: (
    host: SimulatedHostIdentity,
    id: string,
    answer: OperatorAnswer,
    wasOpen: boolean,
  ) => void;
};

/** Reports every service that begins or ends to the checks, and logs it. */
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
