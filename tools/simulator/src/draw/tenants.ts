/** Draws runs in which many other clusters use the arbitrator, while it restarts and its disk is slow. */
import type { Prng } from '@holdfast/base';
import { between, drawFrom } from '@holdfast/world';
import type { ClusterDesign, Step } from '../scenario/scenario.ts';
import type { Run } from './unattended.ts';

const TENANTS = 6;
const LENGTH_MS = 240_000;

export function drawTenants(random: Prng): Run {
  const cluster: ClusterDesign = {
    ...{ nodes: 2, tokenMs: 3000, links: 1, quorum: {}, arbitrator: 'ffsplit' },
    ...{ fencing: 'bmc', slowestDeviceMs: 600, properties: {}, resourceDefaults: {} },
    resources: [{ id: 'db', kind: 'service', monitorS: 20 }],
  };
  const steps = Array.from({ length: TENANTS }, (_, atMs): Step => ({
    atMs,
    kind: 'tenant',
    forMs: LENGTH_MS - TENANTS,
  }));
  for (let atMs = 5000; atMs < LENGTH_MS; atMs += drawFrom(random, [1000, 8000], [8000, 25_000])) {
    const forMs = drawFrom(random, [10, 300], [10, 300], [300, 3000]);
    steps.push({ atMs, kind: 'restart-arbitrator', forMs });
    if (random.chance(1, 2)) {
      const value = String(between(random, 500, 1500));
      steps.push({ atMs: atMs - 4000, kind: 'slow-arbitrator-disk', value, forMs: 4000 });
    }
  }
  return { cluster, steps: steps.sort((a, b) => a.atMs - b.atMs), lengthMs: LENGTH_MS };
}
