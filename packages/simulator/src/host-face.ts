/** The part of a host that is used to carry out its effects. */
import type { CallId, Instant, NodeId, NodeName } from '@holdfast/base';
import type { NodeInput, NodeMachine } from '@holdfast/node';
import type { RingInput, RingState } from '@holdfast/totem';
import type { SimulatedAgents } from './agents.ts';
import type { SimulatedDisk } from './disk.ts';
import type { SimulatedHostSetup, SimulatedHostWatch } from './host-setup.ts';
import type { SimulatedServices } from './services.ts';

export type SimulatedHostInput =
  | { readonly kind: 'ring'; readonly input: RingInput }
  | { readonly kind: 'node'; readonly input: NodeInput };

/** One run of one daemon. */
export type SimulatedDaemon = {
  readonly life: number;
  readonly startedAt: number;
  readonly ring: RingState;
  readonly node: NodeMachine;
  /** Runs of agents under way; ends them. */
  readonly calls: Map<CallId, () => void>;
  readonly deviceCalls: Set<CallId>;
  readonly requests: Set<string>;
  readonly jobs: SimulatedHostInput[];
  isWorking: boolean;
  hasCompany: boolean;
  /** It was frozen for longer than the token time, and has not been told of a new ring since. */
  isOutdated: boolean;
};

export type SimulatedHostFace = {
  readonly id: NodeId;
  readonly name: NodeName;
  readonly setup: SimulatedHostSetup;
  readonly watch: SimulatedHostWatch;
  readonly disk: SimulatedDisk;
  readonly services: SimulatedServices;
  readonly agents: SimulatedAgents;
  /** Hears of an agent before it is run; undefined: this host has none. */
  readonly watchdog:
    { readonly beforeRunning: (task: string) => void; readonly engage: () => void } | undefined;
  readonly daemon: SimulatedDaemon | undefined;
  now(): Instant;
  wallMs(): number;
  tell(text: string): void;
  /** The node said goodbye. */
  left(): void;
  /** Everything at once, and on again by itself. */
  reset(): void;
  /** The daemon alone dies; where it ends by itself, so do the agents it was running. */
  crashDaemon(endsAgents?: boolean): void;
  nodeInput(input: NodeInput): void;
  ringInput(input: RingInput): void;
  laterOnMachine(waitMs: number, run: () => void): void;
  laterInDaemon(waitMs: number, run: () => void): void;
  laterInDaemonNow(run: () => void): void;
};
