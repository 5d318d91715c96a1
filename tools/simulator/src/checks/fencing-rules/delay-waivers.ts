/** Checks the waiver with which one node of a pair lets the other skip the fencing delay. */
import type { NodeInput, NodeMachine } from '@holdfast/node';
import { hasNeighborEvidence } from '@holdfast/power-monitor';
import type { World } from '@holdfast/world';
import { clockOf } from './device-runs.ts';

const UNANSWERED_MIN = 8;

type Probes = { taskId: number; unanswered: number };

function countProbe(probes: Probes, input: NodeInput | undefined): void {
  if (input?.kind !== 'neighbor-result' || input.id !== probes.taskId) return;
  if (input.result.kind === 'probed')
    probes.unanswered = input.result.responding.length === 0 ? probes.unanswered + 1 : 0;
}

/** Reports `waiver-conflict` if a node has taken back a waiver that its peer may use, and `false-evidence`. */
export function watchDelayWaivers(world: World): void {
  const probes = new WeakMap<NodeMachine, Probes>();
  /** The tokens that their nodes have taken back. */
  const released = new Set<string>();
  const given = new WeakMap<object, string | undefined>();
  world.on('stepped', ({ node, machine, input }) => {
    const { power } = machine;
    const own = probes.getOrInsert(machine, { taskId: 0, unanswered: 0 });
    countProbe(own, input);
    own.taskId = power.neighbor.taskId;
    for (const { name, pairing } of power.peers.values()) {
      const [before, token] = [given.get(pairing), pairing.own.waiver?.token];
      given.set(pairing, token);
      if (before !== undefined && before !== token) released.add(before);
      const { held } = pairing;
      if (held !== undefined && held.status !== 'returned' && released.has(held.token))
        world.report('waiver-conflict', `${node} may use a waiver that ${name} has taken back`);
      if (
        hasNeighborEvidence(power, name, clockOf(world, node)) &&
        (own.unanswered < UNANSWERED_MIN || pairing.isLate)
      )
        world.report(
          'false-evidence',
          `${node} skips the delay of ${name} without enough timely probes`,
        );
    }
  });
}
