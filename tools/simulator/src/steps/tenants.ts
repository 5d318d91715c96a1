/**
 * A tenant is another cluster that uses the arbitrator, and consists only of its real clients. No node of a tenant is
 * ever fenced, so the vote is contested in hundreds of splits for the CPU time of one failover.
 */
import { milliseconds, nodeId, type Prng } from '@holdfast/base';
import type { QdeviceClientConfig } from '@holdfast/qdevice';
import { ARBITRATOR, between, drawFrom, pick, type World } from '@holdfast/world';
import { TenantVoteChecker } from '../checks/tenant-votes.ts';
import { hasArbitrator } from '../scenario/scenario.ts';
import { type Client, startClient } from './second-cluster.ts';
import { drawLongDuration, type StepKinds } from './step-kind.ts';

const HEARTBEAT_MS = milliseconds(2000);

function drawConfigs(random: Prng, clusterName: string): readonly QdeviceClientConfig[] {
  const nodes = Array.from({ length: pick(random, [2, 2, 2, 4]) }, (_, index) => nodeId(index + 1));
  const timeoutMs = milliseconds(HEARTBEAT_MS / 2);
  const common = {
    ...{
      server: ARBITRATOR,
      clusterName,
      nodes,
      identity: '0123456789abcdef',
      tls: 'off' as const,
    },
    ...{ heartbeatMs: HEARTBEAT_MS, connectTimeoutMs: HEARTBEAT_MS },
    algorithm: pick(random, ['ffsplit', 'ffsplit', 'lms'] as const),
    tieBreaker: { mode: pick(random, ['lowest', 'highest'] as const) },
    keepsActivePartition: random.chance(1, 2),
    heuristics: pick(random, [
      undefined,
      { commands: [], intervalMs: HEARTBEAT_MS, timeoutMs, syncTimeoutMs: timeoutMs },
    ]),
  };
  return nodes.map((self) => ({ ...common, self }));
}

/** Gives each partition a new ring, unless its members are the same as before. */
function regroup(world: World, clients: readonly Client[], sideOf: () => number): void {
  const formed = [...Map.groupBy(clients, sideOf).values()].flatMap((group) => {
    const members = group.map(({ state }) => state.config.self);
    return group
      .filter(({ state }) => state.ring?.members.join() !== members.join())
      .map((client) => ({ client, members }));
  });
  for (const { client, members } of formed)
    client.step({ kind: 'membership', ringSeq: world.now(), members });
}

/** Applies one random fault or change. */
function disturb(world: World, random: Prng, clients: readonly Client[]): void {
  const { network, arbitrator } = world;
  const voters = clients.filter(({ state }) => state.told?.cast === 'yes');
  const client = pick(random, voters.length > 0 && random.chance(1, 2) ? voters : clients);
  const { name } = client.machine;
  const { config } = client.state;
  const forMs = drawFrom(random, [0, HEARTBEAT_MS], [HEARTBEAT_MS, 3 * HEARTBEAT_MS]);
  const faults = {
    split: () => {
      regroup(world, clients, () => random.below(3));
    },
    merge: () => {
      regroup(world, clients, () => 0);
    },
    cut: () => {
      network.partition([[name], [ARBITRATOR]], forMs);
    },
    mute: () => {
      network.cut(ARBITRATOR, name, forMs);
    },
    reset: () => {
      faults.mute();
      arbitrator?.resetConnections(name);
    },
    heuristics: () => arbitrator?.heuristics.set(name, pick(random, ['pass', 'fail', 'slow'])),
    reload: () => {
      client.step({
        kind: 'configure',
        config: { ...config, tls: config.tls === 'off' ? 'on' : 'off' },
      });
    },
  } satisfies Record<string, () => unknown>;
  const kind = pick(random, [
    'split',
    'split',
    'merge',
    'cut',
    'mute',
    'reset',
    'reload',
    'heuristics',
  ] as const);
  world.log('world', `${kind} in ${config.clusterName}, aimed at ${name} for ${forMs} ms`);
  faults[kind]();
}

function runTenant(world: World, forMs: number): void {
  const clusterName = `tenant-${world.now()}`;
  const random = world.random(clusterName);
  const clients: Client[] = [];
  const checker = new TenantVoteChecker(world, () => clients.map(({ state }) => state));
  const [hasFencing, countMs] = [random.chance(3, 4), pick(random, [1, 50])];
  for (const config of drawConfigs(random, clusterName)) {
    const onVote = (): void => {
      checker.onVote(client.state);
    };
    const client = startClient(world, config, {
      name: `${clusterName}/${config.self}`,
      countMs,
      onVote,
    });
    client.state.hasFencing = hasFencing;
    clients.push(client);
  }
  const next = (): void => {
    const pauseMs = drawFrom(
      random,
      [1, 100],
      [100, HEARTBEAT_MS],
      [100, HEARTBEAT_MS],
      [HEARTBEAT_MS, 3 * HEARTBEAT_MS],
    );
    clients[0]?.later(pauseMs, () => {
      disturb(world, random, clients);
      next();
    });
  };
  const poll = (): void => {
    checker.checkProgress();
    clients[0]?.later(HEARTBEAT_MS / 4, poll);
  };
  regroup(world, clients, () => 0);
  next();
  poll();
  world.queue.after(forMs, () => {
    for (const client of clients) {
      client.isAlive = false;
      world.arbitrator?.closeConnections(client);
    }
  });
}

export const TENANT_FAULTS: StepKinds = {
  tenant: {
    weight: 2,
    suits: hasArbitrator,
    draw: drawLongDuration,
    apply: ({ world, step: { forMs = 0 } }) => {
      runTenant(world, forMs);
    },
  },
  /** A write takes up to `value` milliseconds. That is less than the time for which the arbitrator waits for it. */
  'slow-arbitrator-disk': {
    weight: 4,
    suits: hasArbitrator,
    draw: (drawing) => ({
      ...drawLongDuration(drawing),
      value: String(between(drawing.random, 100, 1500)),
    }),
    apply: ({ world, step: { value, forMs = 0 } }) => {
      const { arbitrator } = world;
      if (arbitrator === undefined) return;
      world.log(ARBITRATOR, `needs up to ${value ?? ''} ms for a write`);
      arbitrator.storeMsMax = Number(value);
      world.queue.after(forMs, () => (arbitrator.storeMsMax = undefined));
    },
  },
};
