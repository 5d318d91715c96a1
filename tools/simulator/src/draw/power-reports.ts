/** Draws runs in which nodes fall silent, mostly for less than the membership timeouts, while their devices mislead. */
import type { Prng } from '@holdfast/base';
import { between, drawFrom, pick } from '@holdfast/world';
import { fencingLevels } from '../cluster/fencing.ts';
import { type ClusterDesign, nodeNames, type Step } from '../scenario/scenario.ts';
import type { Limits } from './general.ts';
import type { Run } from './unattended.ts';

const ROUNDS = 24;
const TOKEN_MS = 5000;
const DESIGNS = ['bmc-then-dual-pdu', 'pdu-per-node', 'bmc-then-pdu', 'shared-pdu', 'bmc'] as const;

/** Returns a fault of one of the node's devices or supplies that begins at about `atMs`. */
function drawHazard(random: Prng, cluster: ClusterDesign, node: string, atMs: number): Step[] {
  const { id: target, kind } = pick(random, fencingLevels(cluster, node).flat());
  const fromMs = atMs + drawFrom(random, [-4000, 0], [-1000, 500], [0, 1500]);
  const lasting = { atMs: fromMs, forMs: atMs - fromMs + between(random, 2000, 4000) };
  const misreport = { ...lasting, kind: 'misreport', target };
  const downMs = drawFrom(random, [100, 2000], [5000, 9000]);
  const outlet = `${target}/${nodeNames(cluster).indexOf(node) + 1}`;
  const hazards: Step[][] = [
    [misreport],
    [misreport, { atMs: fromMs - downMs, kind: 'restart-device', target, forMs: downMs }],
    [misreport, { atMs: fromMs - 1500, kind: 'device', target, value: 'failing', forMs: 1500 }],
    [
      misreport,
      { ...lasting, kind: 'device', target, value: pick(random, ['slow', 'unreliable']) },
    ],
    [{ ...lasting, kind: 'idle', node }],
    ...(kind === 'pdu' && cluster.fencing.includes('dual')
      ? [[{ ...lasting, kind: 'fail-element', target: outlet }]]
      : []),
  ];
  return pick(random, hazards);
}

export function drawPowerReports(random: Prng, { nodes, turn, holdUpMs }: Limits): Run {
  const cluster: ClusterDesign = {
    ...{ nodes: nodes ?? pick(random, [2, 2, 3]), tokenMs: TOKEN_MS, links: 1, quorum: {} },
    fencing: DESIGNS[turn % DESIGNS.length] ?? 'bmc',
    ...{ slowestDeviceMs: 600, isDrilled: true, hasWrongReports: true },
    ...(random.chance(2, 3) && { meterLagMs: between(random, 0, 1000) }),
    ...(holdUpMs !== undefined && { holdUpMs }),
    ...{ properties: {}, resourceDefaults: {} },
    resources: [{ id: 'db', kind: 'service', monitorS: 20 }],
  };
  const steps: Step[] = [];
  let atMs = 15_000;
  for (let round = 0; round < ROUNDS; round += 1) {
    const node = pick(random, nodeNames(cluster));
    // The end of a silence prompts a query, so one just before the next shows the fault while the node responds.
    const leadMs = between(random, 1500, 4000);
    if (random.chance(1, 2))
      steps.push({
        atMs: atMs - leadMs,
        kind: 'isolate',
        node,
        forMs: leadMs - between(random, 300, 1000),
      });
    steps.push(...drawHazard(random, cluster, node, atMs), {
      atMs,
      kind: 'isolate',
      node,
      forMs: between(random, 1000, 3000),
    });
    atMs += between(random, 12_000, 25_000);
  }
  return { cluster, steps: steps.sort((a, b) => a.atMs - b.atMs), lengthMs: atMs };
}
