/** Describes the two nodes of a pair for the calculation of their fencing delays. */
import type { NodeName } from '@holdfast/base';
import { clusterOption } from '@holdfast/cib';
import {
  type FencingConfig,
  type FencingPair,
  machineDrillKey,
  readFencingConfig,
  withSafeHeadStart,
} from '@holdfast/fencing';
import { type ControllerState, nodeNameOf } from '../state.ts';
import { hasPreviousRelease } from '../view/previous-release.ts';

/** The time to notice a loss, in token timeouts, with the default `consensus`. */
const DETECTION_TOKENS = 2.2;

export function detectionMs({ config }: ControllerState): number {
  return DETECTION_TOKENS * (config.ringTimes?.tokenMs ?? 0);
}

/** Returns the other node of a pair, or undefined if the cluster has another size. */
export function peerOf({ config }: ControllerState, node: NodeName): NodeName | undefined {
  return config.names.size === 2
    ? [...config.names.values()].find((name) => name !== node)
    : undefined;
}

/** Returns true if the cluster is a pair whose nodes would both fence in a split. */
export function isRacingPair({ config, store }: ControllerState): boolean {
  return (
    config.names.size === 2 &&
    (config.quorumDevice === undefined ||
      clusterOption(store.configuration, 'no-quorum-policy') === 'ignore')
  );
}

/** Returns the pair with the delays that apply, which may be longer than the configured ones. */
export function fencingPairOf(
  state: ControllerState,
  self: NodeName,
  peer: NodeName,
  fencer: FencingConfig = readFencingConfig(state.store.configuration),
): FencingPair {
  const priorityDelayMs = clusterOption(state.store.configuration, 'priority-fencing-delay');
  const pair = { fencer, self, peer, priorityDelayMs };
  // A peer of 0.6.0 derives its yields from the configured delays, so a longer wait could end together with its own.
  return !isRacingPair(state) || hasPreviousRelease(state) ? pair : withAddedHeadStart(state, pair);
}

/** Returns true if a peer of 0.6.0 prevents a delay that the pair needs. Remove in 0.8.0. */
export function isAddedDelayWithheld(state: ControllerState): boolean {
  const [self] = state.config.names.values();
  if (self === undefined || !isRacingPair(state) || !hasPreviousRelease(state)) return false;
  if (!clusterOption(state.store.configuration, 'stonith-enabled')) return false;
  const pair = pairAgainst(state, self);
  return pair !== undefined && withAddedHeadStart(state, pair).addedDelay !== undefined;
}

type KnownPair = { readonly inputs: readonly unknown[]; readonly pair: FencingPair };

/** The pair is needed as each node sees it after every operation of a resource, and its inputs rarely change. */
const knownPairs = new WeakMap<FencingConfig, Map<NodeName, KnownPair>>();

function withAddedHeadStart(state: ControllerState, pair: FencingPair): FencingPair {
  const { proofs } = state.replica;
  const firstId = [...state.config.names.keys()].reduce((a, b) => (a < b ? a : b));
  const [first, detectMs] = [nodeNameOf(state, firstId), detectionMs(state)];
  const inputs = [...Object.values(pair), first, detectMs, proofs];
  const byNode = knownPairs.getOrInsert(pair.fencer, new Map());
  const known = byNode.get(pair.self);
  if (known?.inputs.every((each, index) => each === inputs[index]) === true) return known.pair;
  const safe = withSafeHeadStart(pair, {
    first,
    detectMs,
    drilledMs: (target, device) => {
      const drills = proofs.filter(
        (each) =>
          each.target === target && each.device === device.id && each.drilledMs !== undefined,
      );
      const key = drills.length > 0 && machineDrillKey(pair.fencer, device, target);
      return drills.find(({ drilledPath, executor }) => drilledPath === key && executor !== target)
        ?.drilledMs;
    },
  });
  byNode.set(pair.self, { inputs, pair: safe });
  return safe;
}

/** Returns the pair as seen by the node that would fence `target`, or undefined if the cluster is no pair. */
export function pairAgainst(state: ControllerState, target: NodeName): FencingPair | undefined {
  const self = peerOf(state, target);
  return self && fencingPairOf(state, self, target);
}
