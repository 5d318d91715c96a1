/**
 * Draws a split in which one node keeps changing sides, and takes quorum with it. Each side can then regain quorum
 * before its watchdogs expire, so both outlive a wait that should have proved the other dead.
 */
import { between, pick } from '@holdfast/world';
import {
  type ClusterDesign,
  nodeNames,
  type Scenario,
  type Step,
  waitsForAll,
} from '../scenario/scenario.ts';
import type { Drawing } from '../steps/step-kind.ts';

const LENGTH_MS = 60_000;
/** Time for the ring to notice a change. */
const DETECTION_MS = 2500;

export function suitsSwingVoter(cluster: ClusterDesign): boolean {
  const { fencing, nodes, watchdogMs = 0 } = cluster;
  return (
    fencing === 'watchdog' &&
    nodes % 2 === 1 &&
    watchdogMs > 2 * DETECTION_MS &&
    !waitsForAll(cluster)
  );
}

export function drawSwingVoter({ random, cluster }: Drawing): Pick<Scenario, 'steps' | 'lengthMs'> {
  const voter = pick(random, nodeNames(cluster));
  const others = nodeNames(cluster).filter((name) => name !== voter);
  let [near, far] = [others.slice(0, others.length / 2), others.slice(others.length / 2)];
  const steps: Step[] = [];
  for (let atMs = 100; atMs + DETECTION_MS < LENGTH_MS; atMs += between(random, 3000, 7000)) {
    steps.push({ atMs, kind: 'memberships', groups: [[...near, voter], far] });
    if (random.chance(1, 2))
      steps.push({
        atMs: atMs + DETECTION_MS,
        kind: 'fence',
        node: pick(random, far),
        peer: pick(random, near),
      });
    [near, far] = [far, near];
  }
  return { steps, lengthMs: LENGTH_MS };
}
