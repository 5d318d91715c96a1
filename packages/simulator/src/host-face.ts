/** The interface of a simulated host that is used to perform its effects. */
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

/** One incarnation of a daemon. */
export type SimulatedDaemon = {
  readonly life: number;
  readonly startedAt: number;
  readonly ring: RingState;
  readonly node: NodeMachine;
  /** For each agent run in progress, a function that kills it. */
  readonly calls: Map<CallId, () => void>;
  readonly deviceCalls: Set<CallId>;
  readonly requests: Set<string>;
  readonly jobs: SimulatedHostInput[];
  isWorking: boolean;
  hasCompany: boolean;
  /** Whether the daemon was frozen for longer than the token timeout and has not seen a new ring since. */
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
  /** The host's watchdog, which is notified before each agent runs, or undefined if the host has none. */
  readonly watchdog:
    { readonly beforeRunning: (task: string) => void; readonly engage: () => void } | undefined;
  readonly daemon: SimulatedDaemon | undefined;
  now(): Instant;
  wallMs(): number;
  tell(text: string): void;
  /** Handles the node's clean departure from the cluster. */
  left(): void;
  /** Resets the host, which stops everything and reboots. */
  reset(): void;
  /**
   * Kills only the daemon. Set `endsAgents` to simulate a daemon that exits on its own and terminates its agents as it
   * does so.
   */
  crashDaemon(endsAgents?: boolean): void;
  nodeInput(input: NodeInput): void;
  ringInput(input: RingInput): void;
  laterOnMachine(waitMs: number, run: () => void): void;
  laterInDaemon(waitMs: number, run: () => void): void;
  laterInDaemonNow(run: () => void): void;
};
