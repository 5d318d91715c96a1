/** Builds a simulated ring with all its checks. It runs in virtual time and is fully determined by the seed. */
import { assert, type NodeId, nodeId, prng, type Prng } from '@holdfast/base';
import { type RingConfig, totemTimeouts } from '@holdfast/totem';
import { EventQueue } from '@holdfast/world';
import { RingOrderChecker } from './check-order.ts';
import { RingStepChecker } from './check-steps.ts';
import { RingWireChecker } from './check-wire.ts';
import {
  type RingViolation,
  type SimulatedIncarnation,
  countSimulatedWaitingPayloads,
} from './node-incarnation.ts';
import { SimulatedRingNetwork } from './ring-network.ts';
import { SimulatedRingNode } from './node.ts';
import type { RingSimulatorBug } from './planted-ring-bugs.ts';

/** Maximum number of violations kept per seed. More would add no information. */
const BROKEN_MAX = 20;

export type RingShape = {
  readonly nodes: number;
  readonly tokenMs: number;
  readonly windowSize: number;
  readonly maxMessages: number;
  readonly failRecvConst: number;
  readonly messageBytes: number;
};

export type RingWorld = {
  readonly agenda: EventQueue;
  readonly network: SimulatedRingNetwork;
  readonly ids: readonly NodeId[];
  readonly order: RingOrderChecker;
  readonly wire: RingWireChecker;
  readonly broken: RingViolation[];
  readonly lives: readonly SimulatedIncarnation[];
  readonly node: (id: NodeId) => SimulatedRingNode;
  readonly tell: (text: string) => void;
};

type WorldOptions = {
  readonly seed: number;
  readonly shape: RingShape;
  readonly plant: RingSimulatorBug;
  readonly tell: (text: string) => void;
};

export function ringWorld({ seed, shape, plant, tell }: WorldOptions): RingWorld {
  const agenda = new EventQueue();
  const dice: Prng = prng(seed);
  const ids = Array.from({ length: shape.nodes }, (_, index) => nodeId(index + 1));
  const broken: RingViolation[] = [];
  const report = (rule: string, text: string): void => {
    tell(`VIOLATED ${rule}: ${text}`);
    if (broken.length < BROKEN_MAX) broken.push({ rule, text });
  };
  const lives: SimulatedIncarnation[] = [];
  const order = new RingOrderChecker(report);
  const steps = new RingStepChecker(report, () => lives.filter(({ isDead }) => !isDead));
  const wire = new RingWireChecker(report);
  const nodes = new Map<NodeId, SimulatedRingNode>();
  const network = new SimulatedRingNetwork(agenda, dice, (to, bytes) =>
    nodes.get(to)?.arrive(bytes),
  );
  const node = (id: NodeId): SimulatedRingNode => {
    const found = nodes.get(id);
    assert(found !== undefined, 'the node exists in this simulation');
    return found;
  };
  let waitingBefore = 0;
  const watch: SimulatedRingNode['parts']['watch'] = {
    born: (life) => {
      lives.push(life);
      order.born(life);
    },
    says: (life, what) => {
      order.said(life, what);
    },
    stepBegins: (life) => {
      waitingBefore = countSimulatedWaitingPayloads(life);
      steps.begins(life);
    },
    stepEnds: (life, effects) => {
      steps.ends(life, effects, node(life.id).now());
      const { phase } = life.state;
      if (phase.kind === 'commit')
        order.promised(life, `${phase.ringId.representative}.${phase.ringId.seq}`);
    },
    carriesOut: (life, effect, diskSeq) => {
      if (effect.kind === 'persist-ring-seq') steps.persisted(life, effect.seq);
      if (effect.kind === 'send') wire.sent(life, effect.bytes, diskSeq);
      else if (effect.kind === 'note') tell(`${life.id}#${life.number}: ${effect.text}`);
      else order.take(life, effect, waitingBefore);
    },
  };
  const send = (from: NodeId, to: NodeId | 'all', bytes: Uint8Array): void => {
    if (to !== 'all') network.post(from, to, bytes);
    else for (const id of ids) if (id !== from) network.post(from, id, bytes);
  };
  const nextLife = (): number => lives.length + 1;
  const parts = { agenda, dice, plant, watch, send, nextLife };
  for (const id of ids)
    nodes.set(id, new SimulatedRingNode({ id, config: configOf(id, ids, shape), ...parts }));
  return { agenda, network, ids, order, wire, broken, lives, node, tell };
}

function configOf(self: NodeId, nodes: readonly NodeId[], shape: RingShape): RingConfig {
  const { tokenMs, windowSize, maxMessages, failRecvConst, messageBytes } = shape;
  const times = totemTimeouts({ tokenMs, nodeCount: 2 });
  return {
    ...times,
    self,
    nodes,
    clusterName: 'drawn',
    windowSize,
    maxMessages,
    failRecvConst,
    messageBytes,
  };
}
