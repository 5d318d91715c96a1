/** Converts the status section between XML, in Pacemaker's format, and the typed model. */
import { type AgentName, type NodeName, nodeName } from '@holdfast/base';
import { cibElementId } from '../change/element-id.ts';
import { parseBoolean } from '../model/literals.ts';
import type {
  HistoryEntry,
  CibNodeState,
  ResourceHistory,
  CibStatus,
  TicketState,
} from '../model/status-model.ts';
import { childElements, newXmlElement, firstChild } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';

/**
 * Resource histories that were extracted during parsing and are not in the tree, keyed by their enclosing
 * `<lrm_resources>` element.
 */
export type ExtractedHistories = ReadonlyMap<XmlElement, readonly ResourceHistory[]>;

export function readCibStatus(
  cib: XmlElement,
  histories: ExtractedHistories = new Map(),
): CibStatus {
  const section = firstChild(cib, 'status');
  if (section === undefined) return { nodes: [], tickets: [] };
  const tickets = firstChild(section, 'tickets');
  return {
    nodes: childElements(section, 'node_state')
      .filter(({ attributes }) => (attributes['id'] ?? '') !== '')
      .map((state) => readNodeState(state, histories)),
    tickets: tickets === undefined ? [] : childElements(tickets, 'ticket_state').map(readTicket),
  };
}

/** Parses a flag that is either a boolean or, in newer Pacemaker versions, a timestamp, with 0 meaning false. */
function presence(text: string | undefined): boolean | undefined {
  if (text === undefined) return undefined;
  const flag = parseBoolean(text);
  if (flag !== undefined) return flag;
  return /^\d+$/.test(text) ? Number(text) > 0 : undefined;
}

function daemonPresence(text: string | undefined): boolean | undefined {
  if (text === 'online') return true;
  if (text === 'offline') return false;
  return presence(text);
}

function readNodeState(state: XmlElement, histories: ExtractedHistories): CibNodeState {
  const { attributes } = state;
  const lrm = firstChild(firstChild(state, 'lrm'), 'lrm_resources');
  return {
    id: attributes['id'] ?? '',
    name: nameOf(attributes['uname']) ?? nodeName(attributes['id'] ?? ''),
    ...(nameOf(attributes['uname']) === undefined ? { isNameless: true } : {}),
    inCluster: presence(attributes['in_ccm']),
    ...sinceOf('inClusterSince', attributes['in_ccm']),
    daemonOnline: daemonPresence(attributes['crmd']),
    join: attributes['join'],
    expected: attributes['expected'],
    nodeFenced: attributes['node_fenced'],
    inMaintenance: presence(attributes['node_in_maintenance']) ?? false,
    transientAttributes: readTransient(state, 'instance_attributes'),
    ...utilizationOf(state),
    history: lrm === undefined ? [] : (histories.get(lrm) ?? historiesIn(lrm)),
    remote: parseBoolean(attributes['remote_node']) ?? false,
  };
}

function nameOf(text: string | undefined): NodeName | undefined {
  return text === undefined || text === '' ? undefined : nodeName(text);
}

/** Returns the timestamp if the attribute holds one instead of a flag. 0 and 1 are flags. */
function sinceOf<Key extends string>(
  key: Key,
  text: string | undefined,
): Partial<Readonly<Record<Key, number>>> {
  const since = number(text, 0);
  return since > 1 ? ({ [key]: since } as Partial<Readonly<Record<Key, number>>>) : {};
}

/** Reads transient attributes. If there are several sets, the last one takes precedence, as usual (A0.13). */
function readTransient(state: XmlElement, tag: string): Readonly<Record<string, string>> {
  const found = new Map<string, string>();
  const section = firstChild(state, 'transient_attributes');
  const sets = section === undefined ? [] : childElements(section, tag);
  for (const set of [...sets].reverse()) {
    for (const { attributes } of childElements(set, 'nvpair')) {
      const { name, value } = attributes;
      if (name !== undefined && value !== undefined && !found.has(name)) found.set(name, value);
    }
  }
  return Object.fromEntries(found);
}

function utilizationOf(state: XmlElement): Pick<CibNodeState, 'transientUtilization'> {
  const transientUtilization = readTransient(state, 'utilization');
  return Object.keys(transientUtilization).length === 0 ? {} : { transientUtilization };
}

function historiesIn(lrm: XmlElement): readonly ResourceHistory[] {
  return childElements(lrm, 'lrm_resource').map(readResourceHistory);
}

export function readResourceHistory(resource: XmlElement): ResourceHistory {
  const { attributes } = resource;
  return {
    resource: attributes['id'] ?? '',
    agent: agentOf(attributes),
    container: attributes['container'],
    ...sinceOf('shutdownLock', attributes['shutdown-lock']),
    ops: childElements(resource, 'lrm_rsc_op').map(readEntry),
  };
}

/**
 * The most recently read agent for each type. Thousands of histories refer to the same few agents and can share these
 * objects.
 */
const agents = new Map<string, AgentName>();
const AGENTS_MAX = 1000;

function agentOf({
  class: standard = '',
  provider = '',
  type = '',
}: XmlElement['attributes']): AgentName {
  const known = agents.get(type);
  if (known?.class === standard && known.provider === provider) return known;
  const agent = { class: standard, provider, type };
  if (agents.size >= AGENTS_MAX) agents.clear();
  agents.set(type, agent);
  return agent;
}

function readEntry(op: XmlElement): HistoryEntry {
  const { attributes } = op;
  const key = attributes['transition-key'] ?? '';
  const { id = '' } = attributes;
  const filed = attributes['operation_key'];
  return {
    id,
    task: attributes['operation'] ?? '',
    intervalMs: number(attributes['interval'], 0),
    // The key usually equals the ID, so share the string.
    operationKey: filed === undefined || filed === id ? id : filed,
    callId: number(attributes['call-id'], -1),
    rc: number(attributes['rc-code'], -1),
    opStatus: number(attributes['op-status'], -2),
    targetRc: number(partOf(key, 2), -1),
    transitionKey: key,
    exitReason: attributes['exit-reason'] ?? '',
    lastRcChange: number(attributes['last-rc-change'], 0),
    lastRun: attributes['last-run'] === undefined ? undefined : number(attributes['last-run'], 0),
    execMs: number(attributes['exec-time'], 0),
    queueMs: number(attributes['queue-time'], 0),
    opDigest: attributes['op-digest'],
    opForceRestart: attributes['op-force-restart'],
    opRestartDigest: attributes['op-restart-digest'],
    opSecureParams: attributes['op-secure-params'],
    opSecureDigest: attributes['op-secure-digest'],
    ...(attributes['op-digests-masked'] === 'true' && { areDigestsMasked: true }),
    onNode: nameOf(attributes['on_node']),
    migrateSource: attributes['migrate_source'],
    migrateTarget: attributes['migrate_target'],
    featureSet: attributes['crm_feature_set'],
  };
}

/** Returns the colon-separated field at the zero-based index `colons`. */
function partOf(text: string, colons: number): string | undefined {
  let from = 0;
  for (let count = 0; count < colons; count += 1) {
    from = text.indexOf(':', from) + 1;
    if (from === 0) return undefined;
  }
  const end = text.indexOf(':', from);
  return text.slice(from, end < 0 ? text.length : end);
}

/** Parses a decimal integer, or returns `fallback` if the text is not one. */
function number(text: string | undefined, fallback: number): number {
  if (text === undefined) return fallback;
  const first = text.startsWith('-') ? 1 : 0;
  let value = 0;
  for (let at = first; at < text.length; at += 1) {
    const digit = text.charCodeAt(at) - 0x30;
    if (!(digit >= 0 && digit <= 9)) return fallback;
    value = value * 10 + digit;
  }
  if (text.length === first || !Number.isSafeInteger(value)) return fallback;
  return first === 0 ? value : -value;
}

function readTicket(ticket: XmlElement): TicketState {
  const {
    id = '',
    granted,
    standby,
    'last-granted': lastGranted,
    ...attributes
  } = ticket.attributes;
  return {
    id,
    granted: parseBoolean(granted) ?? false,
    standby: parseBoolean(standby) ?? false,
    lastGranted,
    attributes,
  };
}

/** Returns the status section as `cibadmin --query` would show it. */
export function statusToXml(status: CibStatus): XmlElement {
  const nodes = status.nodes.map(nodeStateToXml);
  if (status.tickets.length === 0) return newXmlElement('status', {}, nodes);
  const tickets = status.tickets.map(({ id, granted, standby, lastGranted, attributes }) =>
    newXmlElement('ticket_state', {
      id,
      granted: String(granted),
      ...(standby ? { standby: 'true' } : {}),
      ...(lastGranted === undefined ? {} : { 'last-granted': lastGranted }),
      ...attributes,
    }),
  );
  return newXmlElement('status', {}, [...nodes, newXmlElement('tickets', {}, tickets)]);
}

function nodeStateToXml(state: CibNodeState): XmlElement {
  const { inCluster, daemonOnline, join, expected, nodeFenced } = state;
  const attributes = present({
    id: state.id,
    uname: state.isNameless === true ? undefined : state.name,
    remote_node: state.remote ? 'true' : undefined,
    in_ccm: inCluster === undefined ? undefined : String(state.inClusterSince ?? inCluster),
    crmd: daemonOnline === undefined ? undefined : onlineText(daemonOnline),
    join,
    expected,
    node_fenced: nodeFenced,
    node_in_maintenance: state.inMaintenance ? 'true' : undefined,
  });
  return newXmlElement('node_state', attributes, [...transientOf(state), ...historyOf(state)]);
}

const onlineText = (isOnline: boolean): string => (isOnline ? 'online' : 'offline');

function historyOf({ id, history }: CibNodeState): readonly XmlElement[] {
  if (history.length === 0) return [];
  const resources = newXmlElement('lrm_resources', {}, history.map(historyToXml));
  return [newXmlElement('lrm', { id }, [resources])];
}

function transientOf({
  id,
  transientAttributes,
  transientUtilization = {},
}: CibNodeState): readonly XmlElement[] {
  const attributes = Object.entries(transientAttributes);
  const utilization = Object.entries(transientUtilization);
  const isEmpty = attributes.length === 0 && utilization.length === 0;
  return isEmpty ? [] : [transientToXml(id, attributes, utilization)];
}

type Pairs = readonly (readonly [string, string])[];

function transientToXml(id: string, attributes: Pairs, utilization: Pairs): XmlElement {
  const set = (tag: string, setId: string, pairs: Pairs): readonly XmlElement[] =>
    pairs.length === 0 ? [] : [newXmlElement(tag, { id: setId }, pairs.map(nvpair(setId)))];
  return newXmlElement('transient_attributes', { id }, [
    ...set('instance_attributes', `status-${id}`, attributes),
    ...set('utilization', `status-${id}-utilization`, utilization),
  ]);
}

const nvpair =
  (setId: string) =>
  ([name, value]: readonly [string, string]): XmlElement =>
    newXmlElement('nvpair', { id: cibElementId(`${setId}-${name}`), name, value });

function historyToXml({
  resource,
  agent,
  container,
  shutdownLock,
  ops,
}: ResourceHistory): XmlElement {
  return newXmlElement(
    'lrm_resource',
    {
      id: resource,
      class: agent.class,
      ...(agent.provider === '' ? {} : { provider: agent.provider }),
      type: agent.type,
      ...(container === undefined ? {} : { container }),
      ...(shutdownLock === undefined ? {} : { 'shutdown-lock': String(shutdownLock) }),
    },
    ops.map(entryToXml),
  );
}

/** Converts a history entry to XML. A number below its smallest valid value means "not recorded" and is omitted. */
function entryToXml(entry: HistoryEntry): XmlElement {
  const given = (value: number, least: number): string | undefined =>
    value < least ? undefined : String(value);
  return newXmlElement(
    'lrm_rsc_op',
    present({
      id: entry.id,
      operation_key: entry.operationKey,
      operation: entry.task,
      crm_feature_set: entry.featureSet,
      'transition-key': entry.transitionKey,
      'transition-magic': `${entry.opStatus}:${entry.rc};${entry.transitionKey}`,
      'exit-reason': entry.exitReason,
      on_node: entry.onNode,
      'call-id': String(entry.callId),
      'rc-code': given(entry.rc, 0),
      'op-status': given(entry.opStatus, -1),
      interval: String(entry.intervalMs),
      'last-rc-change': given(entry.lastRcChange, 1),
      'last-run': entry.lastRun === undefined ? undefined : String(entry.lastRun),
      'exec-time': String(entry.execMs),
      'queue-time': String(entry.queueMs),
      'op-digest': entry.opDigest,
      'op-force-restart': entry.opForceRestart,
      'op-restart-digest': entry.opRestartDigest,
      'op-secure-params': entry.opSecureParams,
      'op-secure-digest': entry.opSecureDigest,
      'op-digests-masked': entry.areDigestsMasked === true ? 'true' : undefined,
      migrate_source: entry.migrateSource,
      migrate_target: entry.migrateTarget,
    }),
  );
}

function present(
  values: Readonly<Record<string, string | undefined>>,
): Readonly<Record<string, string>> {
  const pairs = Object.entries(values).filter((pair): pair is [string, string] => {
    return pair[1] !== undefined;
  });
  return Object.fromEntries(pairs);
}
