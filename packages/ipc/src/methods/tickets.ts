/** The method that changes tickets. Clients read tickets from the status section of the CIB. */
import { dictionary, flag, optional, record, texts, word } from '../schema-parts.ts';
import { valueOrNull } from './common.ts';

export const TICKET_METHODS = {
  /**
   * Sets attributes of a ticket, such as `granted` and `standby`, in one step. Null deletes an attribute, and `cleanup`
   * deletes all of them first. Responds when every member has applied the change.
   */
  'ticket.change': {
    params: record({
      ticket: word,
      values: dictionary(valueOrNull),
      cleanup: optional(flag),
      user: word,
    }),
    result: record({ warnings: texts }),
  },
};
