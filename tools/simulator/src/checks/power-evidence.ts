/**
 * Checks the evidence on which a node ends the membership timeouts for a silent peer. The peer is fenced in any case, so
 * wrong evidence does harm only if the silence would have been short.
 */
import type { Host, World } from '@holdfast/world';
import { hasMisassignedBmcs } from '../cluster/fence-forms.ts';
import type { ClusterDesign } from '../scenario/scenario.ts';

/** The age of the oldest response that may count, plus the lag of a meter. */
const EVIDENCE_AGE_MS_MAX = 10_000;

/** Returns true if the host has been running on one of its designed supplies for longer than any evidence lasts. */
function hasSteadyPower({ hardware }: World, { name }: Host): boolean {
  const isSteady = (element: string): boolean =>
    hardware.isWorking(element) && hardware.unchangedForMs(element) > EVIDENCE_AGE_MS_MAX;
  const { poweredBy = [] } = hardware.wiring.elements.find((each) => each.name === name) ?? {};
  const supplies = hardware.suppliesOf(name).filter((each) => poweredBy.includes(each));
  return isSteady(name) && (poweredBy.length === 0 || supplies.some(isSteady));
}

/** Reports `false-evidence` if a node excludes a peer that has power, or trusts devices that no drill has verified. */
export function watchPowerEvidence(world: World, cluster: ClusterDesign): void {
  // The exercises, whose designs have no resources, change the devices.
  if (cluster.resources.length === 0 || hasMisassignedBmcs(cluster)) return;
  /** The last time at which a meter may have shown no load for each running node. */
  const idleAt = new Map<string, number>();
  let isDrilled = cluster.isDrilled === true;
  world.on('effect', ({ node, effect }) => {
    if (effect.kind === 'run-device')
      for (const name of world.devices.idleNodes) idleAt.set(name, world.now());
    const peer = effect.kind === 'exclude-peer' && world.hosts.find(({ id }) => id === effect.peer);
    if (!peer) return;
    const wasIdle = world.now() - (idleAt.get(peer.name) ?? -Infinity) < EVIDENCE_AGE_MS_MAX;
    if (!isDrilled)
      world.report('false-evidence', `${node} excludes ${peer.name} without a previous drill`);
    if (!wasIdle && cluster.hasWrongReports !== true && hasSteadyPower(world, peer))
      world.report('false-evidence', `${node} excludes ${peer.name}, which has not lost power`);
  });
  world.on('stepped', ({ machine }) => {
    isDrilled ||= machine.fencer.jobs.values().some(({ order }) => order.device !== undefined);
  });
}
