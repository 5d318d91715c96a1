/** The queries of `crm_ticket`. */
import {
  childElements,
  firstChild,
  formatXml,
  newXmlElement,
  type TicketState,
  type XmlElement,
} from '@holdfast/cib';
import { everyTicket, statusTimeText } from '@holdfast/status';
import type { ToolCall, ToolCib, ToolResult } from './call.ts';
import { CRM_EXIT } from './exit-codes.ts';
import { toolFailure, toolSuccess } from './tool.ts';

/** The attributes that hold a time, in seconds since the epoch. */
const TIMES: ReadonlySet<string> = new Set(['last-granted', 'expires']);

export function ticketStateElements(root: XmlElement, ticket?: string): readonly XmlElement[] {
  const section = firstChild(firstChild(root, 'status'), 'tickets');
  const all = section === undefined ? [] : childElements(section, 'ticket_state');
  return all.filter(({ attributes }) => ticket === undefined || attributes['id'] === ticket);
}

/** Returns the tickets that have a state or that a constraint names. */
export function knownTickets({ cib }: ToolCib): readonly TicketState[] {
  return everyTicket({ cib, tickets: new Map(cib.status.tickets.map((each) => [each.id, each])) });
}

export function noSuchTicket(call: ToolCall, ticket: string): ToolResult {
  return toolFailure(call, CRM_EXIT.noSuch, `No such ticket '${ticket}'`);
}

function pairText([name, value]: readonly [string, string]): string {
  const isTime = TIMES.has(name) && /^\d{1,11}$/.test(value);
  return `${name}=${isTime ? `'${statusTimeText(new Date(1000 * Number(value)))}'` : value}`;
}

type ListForm = 'raw' | 'info' | 'details';

function ticketLine(root: XmlElement, ticket: TicketState, form: ListForm): string {
  const { id, granted, standby, lastGranted } = ticket;
  if (form === 'raw') return id;
  const head = `${id}\t${granted ? 'granted' : 'revoked'} ${standby ? '[standby]' : ' '.repeat(9)}`;
  if (form === 'info')
    return lastGranted === undefined ? head : `${head} ${pairText(['last-granted', lastGranted])}`;
  const [state] = ticketStateElements(root, id);
  const pairs = Object.entries(state?.attributes ?? {}).filter(([name]) => name !== 'id');
  return pairs.length === 0 ? head : `${head} (${pairs.map(pairText).join(', ')})`;
}

export function listTickets(
  call: ToolCall,
  read: ToolCib,
  ticket: string | undefined,
  form: ListForm,
): ToolResult {
  const shown = knownTickets(read).filter(({ id }) => ticket === undefined || id === ticket);
  if (ticket !== undefined && shown.length === 0) return noSuchTicket(call, ticket);
  return toolSuccess(shown.map((each) => `${ticketLine(read.root, each, form)}\n`).join(''));
}

function xmlResult(title: string, element: XmlElement): ToolResult {
  return toolSuccess(`${title} XML:\n\n${formatXml(element).trimEnd()}\n`);
}

export function showTicketXml(call: ToolCall, { root }: ToolCib, ticket?: string): ToolResult {
  const states = ticketStateElements(root, ticket);
  const [first] = states;
  if (first !== undefined)
    return xmlResult('State', ticket === undefined ? newXmlElement('tickets', {}, states) : first);
  const what = ticket === undefined ? 'no ticket has a state' : `'${ticket}' has no state`;
  return toolFailure(call, CRM_EXIT.noSuch, `Could not query ticket XML: ${what} at this site`);
}

export function showTicketConstraints(call: ToolCall, read: ToolCib, ticket?: string): ToolResult {
  const section = firstChild(read.configuration, 'constraints');
  const found = (section === undefined ? [] : childElements(section, 'rsc_ticket')).filter(
    ({ attributes }) => ticket === undefined || attributes['ticket'] === ticket,
  );
  const [first, second] = found;
  if (first === undefined)
    return toolFailure(call, CRM_EXIT.noSuch, 'Could not show ticket constraints: there are none');
  const shown = second === undefined ? first : newXmlElement('xpath-query', {}, found);
  return xmlResult('Constraints', shown);
}

/** Prints an attribute. A missing one is reported by the exit code alone, on which scripts rely. */
export function showTicketAttribute(
  { root }: ToolCib,
  ticket: string,
  name: string,
  fallback: string | undefined,
): ToolResult {
  const [state] = ticketStateElements(root, ticket);
  // The status section omits `standby` from an active ticket.
  const values = new Map(Object.entries(state ? { standby: 'false', ...state.attributes } : {}));
  const value = values.get(name) ?? fallback;
  if (value === undefined) return { code: CRM_EXIT.noSuch, stdout: '', stderr: '' };
  return toolSuccess(`${value}\n`);
}
