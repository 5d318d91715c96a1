/** The ACL check for tickets. */
import {
  aclRefusalOf,
  changeChild,
  childElements,
  newXmlElement,
  withChildren,
  type XmlElement,
} from '@holdfast/cib';
import type { Methods, RpcFault } from '@holdfast/ipc';
import { aclFault, type ApiAccess } from './access.ts';
import { type CibReading, composeCib } from '../configuration/cib-document.ts';

/**
 * Returns the error if the caller may not write the attributes in the ticket's `ticket_state` element. A ticket without
 * state is checked as if it had that element, and a write counts even if it leaves the value unchanged.
 */
export function ticketChangeRefusal(
  access: ApiAccess,
  reading: CibReading,
  { ticket: id, values, cleanup = false }: Methods['ticket.change']['params'],
): RpcFault | undefined {
  if (access.kind !== 'rules') return undefined;
  const whole = composeCib(reading);
  const known = reading.cib.status.tickets.find((each) => each.id === id)?.attributes ?? {};
  const erased = cleanup ? ['granted', 'standby', ...Object.keys(known)] : [];
  const names = [...erased, ...Object.keys(values)];
  const withAll = (value: string): XmlElement => {
    const attributes = Object.fromEntries(names.map((name) => [name, value]));
    const state = newXmlElement('ticket_state', { ...attributes, id });
    return changeChild(whole, 'status', (status) =>
      changeChild(status, 'tickets', (tickets) => {
        const others = childElements(tickets).filter((each) => each.attributes['id'] !== id);
        return withChildren(tickets, [...others, state]);
      }),
    );
  };
  const refusal = aclRefusalOf(withAll('old'), withAll('new'), access.permissions);
  return refusal && aclFault(refusal);
}
