/** Reads the status section, in Pacemaker's format, into the typed model. */
import { type AgentName, CHECK_RECOVERIES, type NodeName, nodeName } from '@holdfast/base';
import { parseBoolean } from '../model/literals.ts';
import type {
  HistoryEntry,
  CibNodeState,
  ResourceHistory,
  CibStatus,
  TicketState,
} from '../model/status-model.ts';
import { childElements, firstChild } from '../xml/walk.ts';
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
  const checkRecovery = CHECK_RECOVERIES.find((each) => each === attributes['check-recovery']);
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
    ...(checkRecovery !== undefined && { checkRecovery }),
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
