/** Checks that two partitions of a cluster with an arbitrator are never quorate at the same time (T9.25, T9.33). */
import type { SimulatedHostInput } from '../host-face.ts';
import type { SimulatedHost } from '../host.ts';
import { reportViolation, type SimulationContext } from '../simulation-context.ts';

/** Returns the members of the node's quorate partition, or undefined if the node is not allowed to act. */
function quorateMembers(host: SimulatedHost): readonly number[] | undefined {
  const { daemon } = host;
  if (daemon === undefined || host.isFrozen() || daemon.isOutdated) return undefined;
  const { ring, node } = daemon;
  const { view, quorum } = node.controller;
  if (ring.phase.kind !== 'operational' || node.trust.kind !== 'sure') return undefined;
  // A new ring has formed, but the node is still processing messages from the old one.
  if (daemon.jobs.some(isNewMembership)) return undefined;
  return view.kind === 'agreed' && view.isCounted && quorum.quorate ? view.members : undefined;
}

function isNewMembership({ kind, input }: SimulatedHostInput): boolean {
  return kind === 'node' && input.kind === 'ring' && input.event.kind === 'regular';
}

export function checkSplitQuorum(
  stage: SimulationContext,
  hosts: readonly SimulatedHost[],
  host: SimulatedHost,
): void {
  const own = quorateMembers(host);
  if (own === undefined || own.length === hosts.length) return;
  for (const other of hosts) {
    const members = own.includes(other.id) ? undefined : quorateMembers(other);
    if (members === undefined || members.includes(host.id)) continue;
    const text = `partitions ${own.join(' ')} and ${members.join(' ')} are both quorate`;
    reportViolation(stage, 'two-quorate-parts', text);
  }
}
