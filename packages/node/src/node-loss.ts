/** Reads the facts outside the CIB that determine whether the cluster would recover from the loss of a member. */
import { type Milliseconds, milliseconds, type NodeName } from '@holdfast/base';
import {
  type ReplicatedFenceProof,
  sbdWatchFindings,
  localEventTimeMs,
  type RaceDelays,
  raceDelaysAgainst,
} from '@holdfast/controller';
import { watchdogFencingWaitMs } from '@holdfast/fencing';
import { currentPartitionRules, wouldKeepQuorum } from '@holdfast/quorum';
import { distrustedPaths, drilledPaths } from './distrusted-paths.ts';
import { ringTimes } from './ring-times.ts';
import type { NodeMachine } from './state.ts';
import { voteOrder } from './vote-order.ts';

export type MemberLossFacts = {
  readonly name: NodeName;
  /** Whether the other members would be quorate without this one. */
  readonly keepsQuorum: boolean;
  /** The time after which its watchdog confirms that it is off, or undefined if waiting cannot confirm that. */
  readonly watchdogWaitMs: Milliseconds | undefined;
  /** Undefined if the configured delays apply. */
  readonly delays?: RaceDelays;
  /** The reasons why SBD messages would not reach it. */
  readonly sbdProblems: readonly string[];
};

export type NodeLossFacts = {
  readonly configuredNodes: number;
  readonly members: readonly MemberLossFacts[];
  readonly proofs: readonly ReplicatedFenceProof[];
  /** The checks that have shown that a path does not control its target. */
  readonly distrusted?: readonly ReplicatedFenceProof[];
  /** The paths that have passed a real drill with their current settings. */
  readonly drilled?: readonly ReplicatedFenceProof[];
  /** Undefined if there is no arbitrator. */
  readonly arbitrator:
    | {
        readonly isCounted: boolean;
        readonly heartbeatMs: number;
        /** Whether its vote lets the remaining node fence without a delay. */
        readonly skipsDelays?: boolean;
      }
    | undefined;
};

/** Returns plain data, or undefined while the members have not agreed on a view and counted its votes. */
export function readNodeLossFacts(state: NodeMachine): NodeLossFacts | undefined {
  const { controller, quorum, config } = state;
  const { view, witness, store, replica } = controller;
  if (view.kind !== 'agreed' || controller.quorum.kind === 'pending') return undefined;
  const sbd = sbdWatchFindings(controller);
  const { isExclusive } = currentPartitionRules(quorum);
  const members = [...controller.config.names]
    .filter(([id]) => view.members.includes(id))
    .map(([id, name]): MemberLossFacts => {
      const armedMs = isExclusive ? witness.watchdogs.get(name) : undefined;
      return {
        name,
        keepsQuorum: wouldKeepQuorum(quorum, id),
        watchdogWaitMs:
          armedMs === undefined
            ? undefined
            : watchdogFencingWaitMs(store.configuration, milliseconds(armedMs), ringTimes(config)),
        delays: raceDelaysAgainst(controller, name),
        sbdProblems: sbd.get(name)?.problems ?? [],
      };
    });
  return {
    configuredNodes: controller.config.names.size,
    members,
    proofs: replica.proofs.map((proof) => ({
      ...proof,
      atMs: localEventTimeMs(controller, proof.target, proof.atMs),
    })),
    distrusted: distrustedPaths(state),
    drilled: drilledPaths(state),
    arbitrator: config.qdevice && {
      isCounted: view.members.every((id) => quorum.casts.get(id) === 'yes'),
      heartbeatMs: config.qdevice.heartbeatMs,
      skipsDelays: voteOrder(state) === 'first',
    },
  };
}
