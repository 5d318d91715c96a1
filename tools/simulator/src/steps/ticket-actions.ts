/** Operator actions on the ticket of a cluster that is one of several sites. */
import type { OperatorRequest } from '@holdfast/controller';
import { OPERATOR_USER } from '../run/operator.ts';
import { TICKET } from '../scenario/scenario.ts';
import { send } from './configuration-actions.ts';
import { AFTER_MOVE, type StepKind, type StepKinds } from './step-kind.ts';

type TicketValues = Readonly<Record<string, string | null>>;

export function ticketRequest(values: TicketValues): OperatorRequest {
  return { kind: 'change-ticket', ticket: TICKET.name, values, user: OPERATOR_USER };
}

function ticketAction(verb: string, request: OperatorRequest): StepKind {
  return {
    weight: 1,
    suits: ({ ticketLossPolicy }) => ticketLossPolicy !== undefined,
    causes: AFTER_MOVE,
    methods: ['ticket.change'],
    apply: (action) => {
      send(action, `${verb} the ticket`, request);
    },
  };
}

export const TICKET_ACTIONS: StepKinds = {
  'grant-ticket': ticketAction('grant', ticketRequest({ granted: 'true' })),
  'revoke-ticket': ticketAction('revoke', ticketRequest({ granted: 'false' })),
  'delete-ticket': ticketAction('delete', ticketRequest({ granted: null, standby: null })),
  'standby-ticket': ticketAction('suspend', ticketRequest({ standby: 'true' })),
  'activate-ticket': ticketAction('activate', ticketRequest({ standby: 'false' })),
};
