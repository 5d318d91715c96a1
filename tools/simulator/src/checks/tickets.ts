/** Checks that a revoked ticket stays revoked, and that its service follows it. */
import { areChangesDurable, type ControllerState } from '@holdfast/controller';
import type { World } from '@holdfast/world';
import { TICKET } from '../scenario/scenario.ts';
import type { Stage } from '../steps/step-kind.ts';
import { ticketRequest } from '../steps/ticket-actions.ts';
import { watchTicketMerges } from './ticket-merges.ts';

/** The time that the idle cluster gets to start or stop the service. */
const FOLLOW_MS = 30_000;
const WAIVERS = ['one-owner', 'one-quorum', 'no-lone-fencing'] as const;

/**
 * Reports `stale-grant` if a daemon holds the ticket after a revocation, although no grant has been requested since.
 * A revocation that was acknowledged without a warning binds all daemons. Any other binds the one that acknowledged it.
 * The exception is a node that was confirmed off, and has since learned the grant in a ring without quorum. It may keep
 * its copy while its term is outdated, because no merge counts that copy.
 */
export function watchTickets({ world, cluster, waivers }: Stage): void {
  if (cluster.ticketLossPolicy === undefined) return;
  for (const flag of ['granted', 'standby'] as const) watchTicketMerges(world, flag);
  const openGrants = new Map<string, string>();
  const openRevocations = new Set<string>();
  const bound = new Set<ControllerState | 'all'>();
  const hadQuorum = new WeakSet<ControllerState>();
  let revokedInTerm = 0;
  world.on('requested', ({ id, node, request }) => {
    if (request.kind !== 'change-ticket' || !('granted' in request.values)) return;
    if (request.values['granted'] === 'true') {
      openGrants.set(id, node);
      openRevocations.clear();
      bound.clear();
    } else if (openGrants.size === 0) openRevocations.add(id);
  });
  world.on('daemon-started', ({ node }) => {
    for (const [id, origin] of openGrants) if (origin === node) openGrants.delete(id);
  });
  world.on('answered', ({ id, node, answer }) => {
    openGrants.delete(id);
    if (!openRevocations.delete(id) || answer.kind !== 'outcome') return;
    const controller = world.host(node).daemon?.node.controller;
    if (controller === undefined) return;
    // If an absent node can act on its own, it can also have been granted the ticket on its own.
    const isExclusive = areChangesDurable(controller) && !WAIVERS.some((each) => waivers.has(each));
    const bindsAll = answer.text === '' && isExclusive;
    if (bindsAll && !bound.has('all')) revokedInTerm = controller.store.term;
    bound.add(bindsAll ? 'all' : controller);
  });
  world.on('stepped', ({ node, machine: { controller } }) => {
    if (controller.quorum.kind === 'quorate') hadQuorum.add(controller);
    const isHarmless = !hadQuorum.has(controller) && controller.store.term < revokedInTerm;
    if (!bound.has(controller) && (!bound.has('all') || isHarmless)) return;
    if (controller.replica.tickets.some(({ granted }) => granted))
      world.report('stale-grant', `${node} holds the ticket although it was revoked`);
  });
}

function instanceCount({ hosts }: World): number {
  return hosts.filter(({ services }) => services.get(TICKET.service) !== undefined).length;
}

/** In a settled cluster, reports `liveness` unless a grant starts the service and standby stops it. */
export function checkTicketService({ world, cluster, operator }: Stage): void {
  const host = operator.terminal();
  if (cluster.ticketLossPolicy === undefined || host === undefined) return;
  for (const [standby, wanted] of [
    ['false', 1],
    ['true', 0],
  ] as const) {
    const what = `grant the ticket with standby=${standby}`;
    operator.send(host, what, ticketRequest({ granted: 'true', standby }));
    if (!world.run(FOLLOW_MS)) return;
    const count = instanceCount(world);
    if (count !== wanted)
      world.report('liveness', `${TICKET.service} runs on ${count} nodes after "${what}"`);
  }
}
