/** Draws hangs and cuts of a pair that probes with ARP. Many of them end just as one of the nodes would fence. */
import type { Prng } from '@holdfast/base';
import { between, drawFrom, pick } from '@holdfast/world';
import { fencingLevels } from '../cluster/fencing.ts';
import { type ClusterDesign, nodeNames, type Step } from '../scenario/scenario.ts';

/** Usually places the resources on the protected node, which then waives its delay. */
export function withNeighborProbes(random: Prng, cluster: ClusterDesign): ClusterDesign {
  const anyNode = pick(random, nodeNames(cluster));
  const prefers = random.chance(7, 8) ? (cluster.delay?.node ?? anyNode) : anyNode;
  return {
    ...cluster,
    hasNeighborProbes: true,
    properties: { 'fence-delay-waiver': 'true', 'stonith-timeout': '600s' },
    fenceAgents: pick(random, ['plugin', 'plugin', 'program']),
    resourceDefaults: { 'resource-stickiness': '0' },
    resources: [{ id: 'db', kind: 'service', monitorS: 20, prefers }],
  };
}

/** Returns steps whose times count from the start of the fault. */
export function drawHang(site: {
  readonly random: Prng;
  readonly cluster: ClusterDesign;
  readonly node: string;
}): readonly Step[] {
  const { random, cluster, node } = site;
  const peer = nodeNames(cluster).find((name) => name !== node) ?? node;
  const delayMs = cluster.delay?.ms ?? 0;
  const lostMs = Math.round(2.2 * cluster.tokenMs);
  const yieldMs = fencingLevels(cluster, node).length * delayMs + 5000 + Math.max(delayMs, 15_000);
  const longestMs = lostMs + yieldMs + cluster.slowestDeviceMs;
  const fenceMs = lostMs + pick(random, [0, 0, delayMs, yieldMs - delayMs - lostMs, yieldMs]);
  const forMs = drawFrom(
    random,
    [500, longestMs],
    [fenceMs - 1000, fenceMs + cluster.slowestDeviceMs],
  );
  const fault = (kind: string, more: Partial<Step> = {}): Step => ({
    atMs: 0,
    kind,
    node,
    peer,
    forMs,
    ...more,
  });
  const noArp = (more: Partial<Step> = {}): readonly Step[] => [
    fault('drop-arp', more),
    fault('drop-arp', { ...more, node: peer, peer: node }),
  ];
  const ring = fault('isolate');
  const atMs = Math.min(forMs - 1, between(random, 0, lostMs + 2000));
  const later = { atMs, forMs: forMs - atMs };
  const longRing = fault('isolate', {
    forMs: drawFrom(random, [500, longestMs], [longestMs, longestMs + delayMs]),
  });
  const hang = forMs % 2 === 0 ? 'freeze' : 'pause';
  return pick(random, [
    [longRing, fault(hang)],
    [longRing, fault(hang), ...noArp({ forMs: longestMs })],
    [longRing, fault('pull-cables')],
    [longRing, fault('pull-cables')],
    [fault(hang)],
    [fault('pull-cables')],
    [ring],
    [fault('cut-one-way')],
    [ring, ...noArp()],
    [ring, fault('drop-arp')],
    [ring, ...noArp({ value: String(between(random, 500, 980)) })],
    [ring, ...noArp(later)],
    [fault('isolate', { forMs: longestMs }), ...noArp()],
    [ring, fault(pick(random, [hang, 'pull-cables']), later)],
    [ring, fault('break-probe')],
    [fault('switch-reboot', { value: String(between(random, 0, 1500)) }), ...noArp()],
  ]);
}
