/** Draws runs in which nodes fall silent for less than the membership timeouts, while their devices mislead. */
import type { Prng } from '@holdfast/base';
import { between, drawFrom, pick } from '@holdfast/world';
import { fencingLevels } from '../cluster/fencing.ts';
import { type ClusterDesign, nodeNames, type Step } from '../scenario/scenario.ts';
import type { Limits } from './general.ts';
import type { Run } from './unattended.ts';

const ROUNDS = 24;
/** A longer wrong report makes the device distrusted for the rest of the run, so only the last rounds have one. */
const BRIEF_ROUNDS = 18;

/** The seeds take these in turn. */
const DESIGNS: readonly (Pick<ClusterDesign, 'fencing'> & Partial<ClusterDesign>)[] = [
  { fencing: 'bmc-then-dual-pdu' },
  { fencing: 'shared-pdu', meterLagMs: 0 },
  { fencing: 'bmc-then-pdu', nodes: 3 },
  { fencing: 'pdu-then-watchdog', watchdogMs: 10_000 },
  { fencing: 'pdu-per-node', isDrilled: false },
  { fencing: 'bmc-then-pdu', fenceAgents: 'program' },
  { fencing: 'dual-pdu', nodes: 3 },
];

type Silence = { readonly node: string; readonly atMs: number; readonly forMs: number };

/** Returns a fault of one of the node's devices or supplies that exceeds the silence by at most `marginMs` at each end. */
function drawHazard(
  random: Prng,
  cluster: ClusterDesign,
  { node, atMs, forMs }: Silence,
  marginMs: number,
): Step[] {
  const devices = fencingLevels(cluster, node).flat();
  const { id: target, kind } = pick(
    random,
    devices.filter((each) => each.kind !== 'watchdog'),
  );
  const fromMs = atMs + between(random, -marginMs, 500);
  const lasting = { atMs: fromMs, forMs: atMs + forMs + between(random, 0, marginMs) - fromMs };
  const misreport = { ...lasting, kind: 'misreport', target };
  const downMs = drawFrom(random, [100, 2000], [5000, 9000]);
  const failing = { ...lasting, kind: 'device', target, value: 'failing' };
  const names = nodeNames(cluster);
  const hazards: Step[][] = [
    [misreport],
    [misreport, { atMs: fromMs - downMs, kind: 'restart-device', target, forMs: downMs }],
    [misreport, { ...failing, atMs: fromMs - 1500, forMs: between(random, 1500, 3000) }],
    [misreport, { ...failing, value: pick(random, ['slow', 'unreliable']) }],
  ];
  if (kind === 'pdu' && cluster.meterLagMs !== undefined)
    hazards.push(
      pick(random, [[node], names]).map((each) => ({ ...lasting, kind: 'idle', node: each })),
    );
  if (kind === 'pdu' && cluster.fencing.includes('dual'))
    hazards.push([
      { ...lasting, kind: 'fail-element', target: `${target}/${names.indexOf(node) + 1}` },
    ]);
  return pick(random, hazards);
}

export function drawPowerReports(random: Prng, { nodes, turn, holdUpMs }: Limits): Run {
  const cluster: ClusterDesign = {
    ...{ nodes: 2, tokenMs: 8000, links: 1, quorum: {}, fencing: 'bmc' as const },
    ...{ slowestDeviceMs: 600, isDrilled: true, hasWrongReports: true },
    ...(random.chance(2, 3) && { meterLagMs: between(random, 0, 1000) }),
    ...(holdUpMs !== undefined && { holdUpMs }),
    ...{ properties: {}, resourceDefaults: {} },
    resources: [{ id: 'db', kind: 'service', monitorS: 20 }],
    ...DESIGNS[turn % DESIGNS.length],
    ...(nodes !== undefined && { nodes }),
  };
  const steps: Step[] = [];
  let atMs = 15_000;
  for (let round = 0; round < ROUNDS; round += 1) {
    const node = pick(random, nodeNames(cluster));
    const silence = {
      node,
      atMs,
      forMs: drawFrom(random, [1000, 3000], [1000, 3000], [3000, 7000]),
    };
    // The end of a silence prompts a query, so one just before the next shows the fault while the node responds.
    const leadMs = between(random, 1500, 4000);
    if (random.chance(1, 2))
      steps.push({
        atMs: atMs - leadMs,
        kind: 'isolate',
        node,
        forMs: leadMs - between(random, 300, 1000),
      });
    steps.push(...drawHazard(random, cluster, silence, round < BRIEF_ROUNDS ? 900 : 6000), {
      ...silence,
      kind: 'isolate',
      node: random.chance(1, 4) ? pick(random, nodeNames(cluster)) : node,
    });
    atMs += silence.forMs + between(random, 8000, 20_000);
  }
  return { cluster, steps: steps.sort((a, b) => a.atMs - b.atMs), lengthMs: atMs };
}
