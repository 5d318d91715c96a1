/** Interrupts a drilled cluster for less than the membership timeouts, while its power devices mislead it. */
import { between, pick, randomStream, type Wiring } from '@holdfast/world';
import { whyNotIdle } from '#src/checks/converged.js';
import { clusterWiring } from '#src/cluster/fencing.js';
import { worldOf } from '#src/cluster/world.js';
import type { ClusterDesign } from '#src/scenario/scenario.js';

const TOKEN_MS = 3000;
/** The token timeout plus the consensus timeout, less one second. */
const CUT_MS_MAX = 2.2 * TOKEN_MS - 1000;

export const HAZARDS = [
  'none',
  'wrong-map',
  'half-mapped',
  'restarted-device',
  'late-responses',
  'dead-device',
] as const;

type Hazard = (typeof HAZARDS)[number];

/** With a wrong map, the plugs switch the outlets of other equipment. A half-mapped node has a second supply. */
function wiringFor(cluster: ClusterDesign, hazard: Hazard): Wiring {
  const wiring = clusterWiring(cluster);
  if (hazard !== 'wrong-map' && hazard !== 'half-mapped') return wiring;
  const elements = wiring.elements.map((element) => {
    if (element.kind !== 'node') return element;
    return {
      ...element,
      poweredBy: ['feed-0', ...(hazard === 'half-mapped' ? element.poweredBy : [])],
    };
  });
  return { ...wiring, elements };
}

function designFor(seed: number, hazard: Hazard): ClusterDesign {
  const random = randomStream(seed, 'design');
  const isMiswired = hazard === 'wrong-map' || hazard === 'half-mapped';
  const pdus = ['shared-pdu', 'pdu-per-node', 'dual-pdu'] as const;
  return {
    nodes: pick(random, [2, 2, 3]),
    tokenMs: TOKEN_MS,
    links: 2,
    quorum: {},
    fencing: pick(random, isMiswired ? pdus : [...pdus, 'bmc', 'bmc-then-pdu']),
    slowestDeviceMs: 600,
    properties: {},
    resourceDefaults: {},
    resources: [{ id: 'db', kind: 'service', monitorS: 20 }],
    // A drill cannot verify a level that does not cut the power.
    isDrilled: !isMiswired,
    meterLagMs: between(random, 0, 2000),
  };
}

/** Runs `count` cuts and pauses. Returns a description of the first node loss, or undefined if there was none. */
export function runShortCuts(seed: number, hazard: Hazard, count: number): string | undefined {
  const cluster = designFor(seed, hazard);
  const world = worldOf(
    { seed, level: 'packets', cluster, steps: [], lengthMs: 0 },
    wiringFor(cluster, hazard),
  );
  const random = randomStream(seed, 'cuts');
  const names = world.hosts.map(({ name }) => name);
  while (whyNotIdle(world, cluster) !== undefined && world.now() < 300_000) world.run(500);
  const unsettled = whyNotIdle(world, cluster);
  if (unsettled !== undefined) return unsettled.what;
  const losses: string[] = [];
  world.on('note', ({ node, note }) => {
    if (note.event === 'node-lost' || note.event === 'fence-started')
      losses.push(`${node}: ${note.text}`);
  });
  for (let cut = 1; cut <= count; cut += 1) {
    const { controller, switches } = pick(random, world.hardware.wiring.plugs);
    const restartMs = between(random, 20_000, 25_000);
    if (hazard === 'restarted-device' && cut % 3 === 1) {
      world.devices.restart(controller, restartMs, between(random, 1000, 10_000));
      world.run(restartMs - 4000);
    }
    if (hazard === 'late-responses')
      world.devices.setBehavior(controller, pick(random, ['slow', 'good']));
    if (hazard === 'dead-device')
      world.devices.setBehavior(
        controller,
        pick(random, ['silent', 'failing', 'unreliable', 'good']),
      );
    world.run(between(random, 1500, 4000));
    if (hazard === 'wrong-map' || hazard === 'half-mapped')
      world.hardware.switch(switches, !world.hardware.isSwitchedOn(switches));
    const [node, lengthMs] = [pick(random, names), between(random, 100, CUT_MS_MAX)];
    if (random.chance(1, 3)) world.host(node).freeze(lengthMs);
    else world.network.partition([[node], names.filter((name) => name !== node)], lengthMs);
    world.run(lengthMs + 1000);
    if (losses.length > 0)
      return `${losses.join('; ')} (cut ${cut}: ${node} for ${lengthMs} ms, ${cluster.nodes} nodes, ${cluster.fencing})`;
  }
  return world.violation?.text;
}
