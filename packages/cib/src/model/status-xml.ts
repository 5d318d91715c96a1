/** Writes the typed model of the status section as XML, in Pacemaker's format. */
import { cibElementId } from '../change/element-id.ts';
import { newXmlElement } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';
import type { CibNodeState, CibStatus, HistoryEntry, ResourceHistory } from './status-model.ts';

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
      'check-recovery': entry.checkRecovery,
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
