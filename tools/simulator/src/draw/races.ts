/** Draws runs in which the devices of a pair fail during its fencing delays, which causes retries and uses later levels. */
import type { Prng } from '@holdfast/base';
import { between, pick } from '@holdfast/world';
import { clusterWiring } from '../cluster/fencing.ts';
import { nodeNames, type Step } from '../scenario/scenario.ts';
import { withImpliedLevels } from './by-hand.ts';
import { drawCluster } from './cluster.ts';
import type { Limits } from './general.ts';
import { drawStep } from './steps.ts';
import type { Run } from './unattended.ts';

const EPISODES = 4;
const RECOVERY_MS = 25_000;
const DISTURBANCES = ['device', 'boot-devices', 'cut-from-devices', 'fence', 'stop-device'];

export function drawRaces(random: Prng, { level, holdUpMs }: Limits): Run {
  const drawn = drawCluster(random, { level, holdUpMs, nodes: 2, isForSplits: true });
  const cluster = withImpliedLevels(random, { ...drawn, resources: drawn.resources.slice(0, 1) });
  const wiring = clusterWiring(cluster);
  const delayMs = cluster.delay?.ms ?? 0;
  const steps: Step[] = [];
  let atMs = 100;
  for (let count = 0; count < EPISODES; count += 1) {
    const any = pick(random, nodeNames(cluster));
    const node = random.chance(3, 4) ? (cluster.delay?.node ?? any) : any;
    const forMs = between(random, delayMs, 3 * delayMs) + 15_000;
    steps.push({ atMs, kind: pick(random, ['freeze', 'freeze', 'isolate']), node, forMs });
    for (const target of new Set(wiring.plugs.map(({ controller }) => controller))) {
      const value = pick(random, ['lying', 'lying', 'unreliable', 'good']);
      // A device that fails at first would use up the attempts, so that is brief and comes late in the delay.
      const failsMs = between(random, delayMs >> 1, delayMs + 2000);
      const briefMs = random.chance(1, 3) ? between(random, 1000, 2000) : 0;
      if (briefMs > 0)
        steps.push({
          atMs: atMs + failsMs,
          kind: 'device',
          target,
          value: 'failing',
          forMs: briefMs,
        });
      const fromMs = briefMs > 0 ? failsMs + briefMs + 1 : 0;
      steps.push({ atMs: atMs + fromMs, kind: 'device', target, value, forMs: forMs - fromMs });
    }
    const extra = drawStep(
      { random, cluster, wiring },
      pick(random, DISTURBANCES),
      atMs + between(random, 0, forMs),
      node,
    );
    steps.push({
      ...extra,
      ...(extra.forMs !== undefined && { forMs: between(random, 1000, 8000) }),
    });
    atMs += forMs + RECOVERY_MS;
  }
  return {
    cluster,
    steps: steps.sort((a, b) => a.atMs - b.atMs),
    lengthMs: atMs - RECOVERY_MS + 1,
  };
}
