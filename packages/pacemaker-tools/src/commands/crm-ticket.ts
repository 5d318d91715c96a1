/** `crm_ticket`: queries and changes the tickets of this site. Booth calls it to grant and revoke them. */
import { fail, ok, ownValue, type Result } from '@holdfast/base';
import {
  changeChild,
  expandCibIncrement,
  newXmlElement,
  parseBoolean,
  withChildren,
  type XmlElement,
} from '@holdfast/cib';
import { ask, type ToolCall, type ToolCib, type ToolResult, type ToolSteps } from '../call.ts';
import { storeCib } from '../cib/change-cib.ts';
import { cibFileOf, readToolCib } from '../cib/source.ts';
import { CRM_EXIT, toolExitCodeOfFault } from '../exit-codes.ts';
import type { ToolOptions } from '../options.ts';
import {
  knownTickets,
  listTickets,
  noSuchTicket,
  showTicketAttribute,
  showTicketConstraints,
  showTicketXml,
  ticketStateElements,
} from '../show-tickets.ts';
import { defineTool, toolFailure, toolSuccess } from '../tool.ts';

const NO_SETS = 'the attributes of a ticket are not stored in sets; use -S NAME -v VALUE';

const OPTIONS = {
  info: { spelled: '-l --info', help: 'list the tickets with their state' },
  details: { spelled: '-L --details', help: 'list the tickets with all their attributes' },
  raw: { spelled: '-w --raw', help: 'list the names of the tickets' },
  xml: { spelled: '-q --query-xml', help: 'print the state as XML' },
  constraints: { spelled: '-c --constraints', help: 'print the rsc_ticket constraints as XML' },
  grant: { spelled: '-g --grant', help: 'grant the ticket to this site; needs --force' },
  revoke: { spelled: '-r --revoke', help: 'revoke the ticket from this site; needs --force' },
  standby: { spelled: '-s --standby', help: 'stop or demote its resources, without fencing' },
  activate: { spelled: '-a --activate', help: 'end standby' },
  get: { spelled: '-G --get-attr', value: 'NAME', help: 'print an attribute' },
  set: { spelled: '-S --set-attr', value: 'NAME', help: 'set an attribute; can be repeated' },
  delete: { spelled: '-D --delete-attr', value: 'NAME', help: 'delete an attribute' },
  cleanup: { spelled: '-C --cleanup', help: "delete the ticket's state at this site" },
  value: { spelled: '-v --attr-value', value: 'VALUE', help: 'the value for -S' },
  default: { spelled: '-d --default', value: 'VALUE', help: 'what -G prints if there is no value' },
  force: { spelled: '-f --force', help: 'confirm a grant or a revocation' },
  ticket: { spelled: '-t --ticket', value: 'NAME', help: 'the ticket; a query defaults to all' },
  quiet: { spelled: '-Q --quiet', help: 'print only the value, as -G always does' },
  setName: { spelled: '-n --set-name', value: 'ID', refusal: NO_SETS },
  pair: { spelled: '-i --nvpair', value: 'ID', refusal: NO_SETS },
} as const;

type Options = ToolOptions<keyof typeof OPTIONS>;
type Values = Readonly<Record<string, string | null>>;
type Change = { readonly ticket: string; readonly values: Values; readonly cleanup: boolean };

const QUERIES = ['info', 'details', 'raw', 'xml', 'constraints', 'get'] as const;
const CHANGES = ['grant', 'revoke', 'standby', 'activate', 'set', 'delete', 'cleanup'] as const;

const SHORTHANDS: Readonly<Record<string, readonly [name: string, value: string]>> = {
  grant: ['granted', 'true'],
  revoke: ['granted', 'false'],
  standby: ['standby', 'true'],
  activate: ['standby', 'false'],
};

export const crmTicket = defineTool({
  summary: 'query, grant and revoke the tickets of this site',
  options: OPTIONS,
  *run(call, options) {
    const query = options.last(...QUERIES);
    const fault = usageFault(options);
    if (fault !== undefined) return toolFailure(call, CRM_EXIT.usage, fault);
    const read = yield* readToolCib(call);
    if (!read.ok) return read.fault;
    if (query !== undefined) return answerQuery(call, read.value, query, options);
    const ticket = options.text('ticket') ?? '';
    const [state] = ticketStateElements(read.value.root, ticket);
    const values = valuesOf(options, state?.attributes ?? {});
    if (!values.ok) return toolFailure(call, CRM_EXIT.usage, values.fault);
    const change = { ticket, values: values.value, cleanup: options.has('cleanup') };
    const refusal = options.has('force') ? undefined : unconfirmed(call, read.value, change);
    return refusal ?? (yield* applyChange(call, read.value, change));
  },
});

function usageFault(options: Options): string | undefined {
  const isQuery = QUERIES.some(options.has);
  const isChange = CHANGES.some(options.has);
  const [word] = options.words;
  if (word !== undefined) return `unexpected argument '${word}'; name the ticket with -t`;
  if (!isQuery && !isChange) return 'Must supply a command';
  if (isQuery && isChange) return 'a call can either query or change a ticket, but not both';
  if (options.has('value') && !options.has('set')) return 'Must supply a name with -S for -v';
  const needsTicket = isChange || options.has('get');
  return needsTicket && !options.text('ticket') ? 'Must supply ticket ID with -t' : undefined;
}

function answerQuery(
  call: ToolCall,
  read: ToolCib,
  query: (typeof QUERIES)[number],
  { text }: Options,
): ToolResult {
  const ticket = text('ticket');
  switch (query) {
    case 'info':
    case 'details':
    case 'raw':
      return listTickets(call, read, ticket, query);
    case 'xml':
      return showTicketXml(call, read, ticket);
    case 'constraints':
      return showTicketConstraints(call, read, ticket);
    case 'get':
      return showTicketAttribute(read, ticket ?? '', text('get') ?? '', text('default'));
  }
}

/** Collects the new values. The first `-v` belongs to the first `-S`, and so on. */
function valuesOf({ given }: Options, current: XmlElement['attributes']): Result<Values, string> {
  const texts = given.filter(({ name }) => name === 'value').map(({ value }) => value);
  const values = new Map<string, string | null>();
  for (const { name, value: attribute = '' } of given) {
    const shorthand = SHORTHANDS[name];
    if (shorthand !== undefined) values.set(...shorthand);
    if (name === 'delete') values.set(attribute, null);
    if (name !== 'set') continue;
    const text = texts.shift();
    if (text === undefined) return fail(`Must supply value with -v for -S ${attribute}`);
    values.set(attribute, expandCibIncrement(attribute, text, ownValue(current, attribute)));
  }
  if (texts.length > 0) return fail(`Must supply a name with -S for -v ${texts[0] ?? ''}`);
  return ok(Object.fromEntries(values));
}

/** Returns the refusal of a change that needs `--force`. */
function unconfirmed(call: ToolCall, read: ToolCib, change: Change): ToolResult | undefined {
  const { ticket, values, cleanup } = change;
  const known = knownTickets(read).find(({ id }) => id === ticket);
  if (cleanup && known === undefined) return noSuchTicket(call, ticket);
  const { granted = cleanup && known?.granted === true ? null : undefined } = values;
  if (granted === undefined) return undefined;
  const risk =
    parseBoolean(granted ?? '') === true
      ? `this command cannot check whether another site holds '${ticket}'; if none does, add --force`
      : `revoking '${ticket}' applies the loss-policy of its constraints (see --constraints), which can fence nodes; use --standby first to stop the resources cleanly, and then add --force`;
  return toolFailure(call, CRM_EXIT.denied, `Ticket modification not allowed: ${risk}`);
}

function* applyChange(call: ToolCall, { root }: ToolCib, change: Change): ToolSteps<ToolResult> {
  if (cibFileOf(call) !== undefined) {
    const after = withTicket(root, change, call.nowMs);
    return (yield* storeCib(call, { before: root, after })) ?? toolSuccess('');
  }
  const answer = yield* ask('ticket.change', { ...change, user: call.user });
  if (!answer.ok) return toolFailure(call, toolExitCodeOfFault(answer.fault), answer.fault.message);
  const stderr = answer.value.warnings.map((each) => `${call.program}: warning: ${each}\n`);
  return { ...toolSuccess(''), stderr: stderr.join('') };
}

function withTicket(root: XmlElement, change: Change, nowMs: number): XmlElement {
  const { ticket: id, values, cleanup } = change;
  const [old] = ticketStateElements(root, id);
  const isNewGrant =
    parseBoolean(values['granted'] ?? '') === true &&
    parseBoolean(old?.attributes['granted']) !== true;
  const dated = isNewGrant ? { 'last-granted': String(Math.floor(nowMs / 1000)) } : {};
  const pairs = Object.entries<string | null>({
    id,
    ...(!cleanup && old?.attributes),
    ...dated,
    ...values,
  });
  const kept = pairs.filter((pair): pair is [string, string] => pair[1] !== null);
  const states = kept.length > 1 ? [newXmlElement('ticket_state', Object.fromEntries(kept))] : [];
  return changeChild(root, 'status', (status) =>
    changeChild(status, 'tickets', (section) =>
      withChildren(section, [...section.children.filter((each) => each !== old), ...states]),
    ),
  );
}
