/** The cause of a decision that a ticket constraint has forced. */
import type { Cluster } from '@holdfast/status';
import { type DecisionCause, stating } from './cause.ts';

/** The remedy changes the ticket, because a resource without the constraint could run at two sites at once. */
export function ticketCause(
  { tickets }: Cluster,
  { id, ticket: name }: { readonly id: string; readonly ticket: string },
  effect: 'ticket' | 'ticket-freeze',
): DecisionCause {
  const { granted: isGranted = false, standby = false } = tickets.get(name) ?? {};
  const actions = [...(isGranted ? [] : ['grant']), ...(standby ? ['activate'] : [])];
  return {
    kind: 'constraint',
    id,
    ...stating({ kind: 'constraint', id, effect, ticket: { name, isGranted } }),
    remedy: actions.map((action) => `crm site ticket ${action} ${name}`).join('; '),
    removals: [{ kind: 'constraint', id }],
  };
}
