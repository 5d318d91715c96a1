/** A second cluster that uses the same arbitrator. Whatever its nodes do, the first cluster must not notice. */
import { instant, type NodeId } from '@holdfast/base';
import {
  newQdeviceClient,
  type QdeviceClientConfig,
  type QdeviceClientInput,
  type QdeviceClientState,
  qdeviceClientDeadline,
  stepQdeviceClient,
} from '@holdfast/qdevice';
import { type ArbitratorClient, between, pick, type World } from '@holdfast/world';
import { hasArbitrator } from '../scenario/scenario.ts';
import { defective } from './message-damage.ts';
import { drawLongDuration, type StepKinds } from './step-kind.ts';

const TICK_MS = 200;
/** No ring of the first cluster gets this number. */
const RING_SEQ = 1_000_000;
const OTHER_NAME = 'another-site';

/**
 * - `namesake`: the cluster has the same name and node IDs, but other addresses.
 * - `anonymous`: the same, but its nodes send no identity, like Corosync.
 * - `neighbor`: the cluster has another name, and splits and merges. Its nodes may disagree about their settings.
 * - `faulty`: the same, and many of its messages are defective.
 */
export const SECOND_CLUSTER_KINDS = ['namesake', 'anonymous', 'neighbor', 'faulty'] as const;

type Kind = (typeof SECOND_CLUSTER_KINDS)[number];
export type Client = ArbitratorClient & {
  readonly state: QdeviceClientState;
  readonly step: (input: QdeviceClientInput) => void;
};
type ClientOptions = {
  readonly name: string;
  readonly isFaulty?: boolean;
  /** The time that the members need to count a vote. */
  readonly countMs?: number;
  readonly onVote?: () => void;
};

export function startClient(
  world: World,
  config: QdeviceClientConfig,
  { name, isFaulty = false, countMs = 1, onVote }: ClientOptions,
): Client {
  const random = world.random(`${name} ${world.now()}`);
  const state = newQdeviceClient(config, config.self);
  const step = (input: QdeviceClientInput): void => {
    for (const effect of stepQdeviceClient(state, input, instant(world.now()))) {
      if (effect.kind === 'vote') {
        const cast = effect.cast === 'waiting' ? 'none' : effect.cast;
        const { told } = state;
        client.later(countMs, () => {
          if (state.told === told) step({ kind: 'counted', ringSeq: effect.ringSeq, cast });
        });
        onVote?.();
      } else if (effect.kind !== 'note') world.arbitrator?.perform(client, effect);
    }
  };
  const client: Client = {
    machine: { name, random },
    clusterName: isFaulty && random.chance(1, 6) ? 'expired' : config.clusterName,
    isAlive: true,
    state,
    step,
    input: ({ input }) => {
      step(input);
    },
    later: (waitMs, run) => {
      world.queue.after(waitMs, () => {
        if (client.isAlive) run();
      });
    },
  };
  const tick = (): void => {
    if (isFaulty && random.chance(1, 3)) damageSoon(world, client);
    if ((qdeviceClientDeadline(state) ?? Infinity) <= world.now()) step({ kind: 'tick' });
    client.later(TICK_MS, tick);
  };
  client.later(0, tick);
  return client;
}

/** Damages one of the next few messages, so that every step of the handshake is hit. */
function damageSoon({ arbitrator }: World, { machine: { name, random } }: Client): void {
  const to = pick(random, ['node', 'arbitrator', 'arbitrator']);
  const change = (bytes: Uint8Array): Uint8Array => {
    if (random.chance(1, 3)) return defective(random, bytes);
    arbitrator?.damage.set(name, { to, change });
    return bytes;
  };
  if (arbitrator?.damage.has(name) === false) arbitrator.damage.set(name, { to, change });
}

/** Returns the settings of the nodes, which are derived from those of the first cluster. */
function drawConfigs(world: World, kind: Kind): readonly QdeviceClientConfig[] {
  const random = world.random(`settings of a second cluster ${world.now()}`);
  const drawOptions = (): Partial<QdeviceClientConfig> => ({
    algorithm: pick(random, ['ffsplit', 'lms', '2nodelms']),
    tieBreaker: { mode: pick(random, ['lowest', 'highest']) },
    tls: pick(random, ['off', 'on', 'required']),
  });
  const common = { ...drawOptions(), clusterName: OTHER_NAME };
  const hasIdentity = kind === 'namesake' || (kind !== 'anonymous' && random.chance(1, 2));
  return world.hosts.flatMap(({ settings: { node } }) => {
    if (node.qdevice === undefined) return [];
    const config: QdeviceClientConfig = { ...node.qdevice, identity: '0123456789abcdef' };
    if (!hasIdentity) Reflect.deleteProperty(config, 'identity');
    if (!hasOtherName(kind)) return { ...config, heuristics: undefined };
    return { ...config, ...common, ...(random.chance(1, 6) && drawOptions()) };
  });
}

function hasOtherName(kind: Kind): boolean {
  return kind === 'neighbor' || kind === 'faulty';
}

/** Forms one ring of all nodes. A cluster with another name then keeps changing its partitions and heuristics. */
function formRings(world: World, clients: ReadonlyMap<NodeId, Client>, kind: Kind): void {
  const random = world.random(`rings of a second cluster ${world.now()}`);
  const form = (sides: number): void => {
    const partitions = Map.groupBy(clients.keys(), () => random.below(sides));
    const ringSeq = RING_SEQ + world.now();
    for (const members of partitions.values())
      for (const id of members) clients.get(id)?.step({ kind: 'membership', ringSeq, members });
    if (!hasOtherName(kind)) return;
    for (const { machine } of clients.values())
      world.arbitrator?.heuristics.set(machine.name, pick(random, ['pass', 'pass', 'fail']));
    clients
      .values()
      .next()
      .value?.later(between(random, 100, 8000), () => {
        form(between(random, 1, 3));
      });
  };
  form(1);
}

export const SECOND_CLUSTER: StepKinds = {
  'second-cluster': {
    weight: 6,
    suits: hasArbitrator,
    draw: (drawing) => ({
      ...drawLongDuration(drawing),
      value: pick(drawing.random, [...SECOND_CLUSTER_KINDS, 'faulty']),
    }),
    apply: ({ world, step: { value, forMs = 0 } }) => {
      const kind = SECOND_CLUSTER_KINDS.find((each) => each === value) ?? 'namesake';
      world.log('world', `another cluster (${kind}) uses the arbitrator for ${forMs} ms`);
      const configs = drawConfigs(world, kind);
      const clients = new Map(
        configs.map((each) => [
          each.self,
          startClient(world, each, { name: `other-${each.self}`, isFaulty: kind === 'faulty' }),
        ]),
      );
      if (hasOtherName(kind) && configs[0]?.tls === 'required')
        world.arbitrator?.enrolled.add(OTHER_NAME);
      formRings(world, clients, kind);
      world.queue.after(forMs, () => {
        for (const client of clients.values()) {
          client.isAlive = false;
          world.arbitrator?.closeConnections(client);
          world.arbitrator?.damage.delete(client.machine.name);
        }
        world.arbitrator?.enrolled.delete(OTHER_NAME);
      });
    },
  },
};
