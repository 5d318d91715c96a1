/** Draws scenarios in which the cluster settles between failures, so that the cost of each one can be checked. */
import { DEFAULT_DISCHARGE_MS } from '@holdfast/base';
import { between, drawFrom, pick } from '@holdfast/world';
import { HARMLESS_KINDS, NODE_FAILURES } from '../checks/availability.ts';
import { arbitratorTimeoutMs } from '../cluster/corosync-conf.ts';
import { type ClusterDesign, nodeNames, type Scenario, type Step } from '../scenario/scenario.ts';
import { stepKind } from '../steps/kinds.ts';
import { AFTER_LOSS, type Drawing } from '../steps/step-kind.ts';
import { aim, drawStep } from './steps.ts';

/** Time for a node to boot and for the resources to settle after a failure has ended. */
const RECOVERY_MS = 40_000;

/** Gives each device a new speed. Sometimes a device loses requests, or a BMC that has a second level is dead. */
function drawDeviceSteps(
  { random, cluster, wiring }: Drawing,
  atMs: number,
  forMs: number,
): readonly Step[] {
  return [...new Set(wiring.plugs.map(({ controller }) => controller))].map((target): Step => {
    const mayBeDead = target.startsWith('bmc') && cluster.fencing.includes('then');
    if (mayBeDead && random.chance(1, 3))
      return { atMs, kind: 'device', target, value: 'silent', forMs };
    if (random.chance(1, 10)) return { atMs, kind: 'device', target, value: 'unreliable', forMs };
    return {
      atMs,
      kind: 'device-speed',
      target,
      value: String(between(random, 20, cluster.slowestDeviceMs)),
    };
  });
}

export function longestFailoverMs(cluster: ClusterDesign): number {
  return (
    (cluster.delay?.ms ?? 0) +
    4 * cluster.slowestDeviceMs +
    (cluster.holdUpMs === undefined ? 0 : DEFAULT_DISCHARGE_MS + cluster.slowestDeviceMs) +
    2 * (cluster.watchdogMs ?? 0) +
    3 * (cluster.arbitratorTimeoutMs ?? 0) +
    8000
  );
}

export function drawSingleFailures(
  drawing: Drawing,
  count: number,
  isOnlySplits: boolean,
): Pick<Scenario, 'steps' | 'lengthMs'> {
  const { random, cluster } = drawing;
  const failoverMs = longestFailoverMs(cluster);
  const draw = (kind: string, atMs: number): Step =>
    drawStep(drawing, kind, atMs, pick(random, nodeNames(cluster)));
  const longestOutageMs = arbitratorTimeoutMs(cluster) - 300;
  const steps: Step[] = [];
  let atMs = 100;
  for (let index = 0; index < count; index += 1) {
    const forMs = drawFrom(
      random,
      [100, 6000],
      [3000, failoverMs],
      [failoverMs, failoverMs + 5000],
    );
    const kind = isOnlySplits
      ? 'split'
      : pick(random, ['split', 'split', 'split', 'isolate', ...NODE_FAILURES]);
    if (isOnlySplits) steps.push(...drawDeviceSteps(drawing, atMs, 3000 + failoverMs));
    steps.push({ ...draw(kind, atMs + 3000), forMs });
    const harmless = pick(
      random,
      HARMLESS_KINDS.filter((each) => stepKind(each).suits?.(cluster) !== false),
    );
    if (!isOnlySplits)
      steps.push(aim(random, draw(harmless, atMs + 3000), pick(random, AFTER_LOSS)));
    if (cluster.arbitrator !== undefined && random.chance(1, 4))
      steps.push({ ...draw('second-cluster', atMs), forMs: 3000 + failoverMs });
    if (cluster.arbitrator !== undefined && random.chance(3, 4))
      steps.push({
        kind: 'restart-arbitrator',
        atMs: atMs + between(random, 1000, 9000),
        forMs: drawFrom(random, [10, longestOutageMs], [longestOutageMs - 500, longestOutageMs]),
      });
    atMs += 3000 + Math.max(forMs, failoverMs) + RECOVERY_MS;
  }
  return { steps: steps.sort((a, b) => a.atMs - b.atMs), lengthMs: atMs - RECOVERY_MS };
}
