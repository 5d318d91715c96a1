/**
 * Renders the status as XML. Agents parse it with grep, so the attribute order and the one-tag-per-line layout must
 * be preserved (C5.8.5).
 */
import {
  lastCibChange,
  newXmlElement,
  parseDurationLeniently,
  type XmlElement,
} from '@holdfast/cib';
import {
  type Cluster,
  type ClusterNode,
  countInstances,
  statusTimeText,
  everyTicket,
  withFrozenResources,
  nodeHealthStatusOf,
} from '@holdfast/status';
import { crmMonShownAttributes } from './attributes.ts';
import {
  crmMonBans,
  crmMonDcVersion,
  crmMonFeatureSet,
  crmMonHasMixedVersions,
  type CrmMonFacts,
  type CrmMonView,
  crmMonStackName,
} from './facts.ts';
import {
  crmMonFailureElements,
  crmMonFenceElements,
  crmMonHistoryElements,
  crmMonTimeText,
} from './xml-history.ts';
import { crmMonNodeResourceElements, crmMonResourceElements } from './xml-resources.ts';
import { xmlResult } from '../pacemaker-result.ts';
import type { CrmMonSection } from './sections.ts';

/** Returns the document that `crm_mon --output-as=xml` prints. `request` is the command line to record in it. */
export function crmMonXmlDocument(facts: CrmMonFacts, view: CrmMonView, request: string): string {
  const call = { program: request, words: [] };
  return xmlResult(call, crmMonXmlElements(facts, view)).stdout;
}

export function crmMonXmlElements(facts: CrmMonFacts, view: CrmMonView): readonly XmlElement[] {
  const daemon = facts.live === undefined ? [] : [pacemakerdElement(facts.now)];
  return [...daemon, ...statusElements(facts, view)];
}

export function pacemakerdElement(now: Date): XmlElement {
  const attributes = {
    sys_from: 'pacemakerd',
    state: 'running',
    last_updated: crmMonTimeText(now),
  };
  return newXmlElement('pacemakerd', attributes);
}

function statusElements(facts: CrmMonFacts, view: CrmMonView): readonly XmlElement[] {
  const cluster = withFrozenResources(facts.cluster);
  const { shown } = view;
  const section = (name: CrmMonSection, tag: string, make: () => readonly XmlElement[]) =>
    shown.has(name) ? list(tag, make()) : [];
  return [
    ...list('summary', summaryElements({ ...facts, cluster: facts.whole ?? cluster }, shown)),
    ...section('nodes', 'nodes', () => cluster.nodes.map((node) => nodeElement(facts, node, view))),
    ...(view.isByNode
      ? []
      : section('resources', 'resources', () => crmMonResourceElements(cluster.resources, view))),
    ...section('attributes', 'node_attributes', () => attributeElements(cluster)),
    ...(shown.has('operations') || shown.has('failcounts')
      ? [newXmlElement('node_history', {}, crmMonHistoryElements(cluster, shown.has('operations')))]
      : []),
    ...section('failures', 'failures', () => crmMonFailureElements(cluster)),
    ...crmMonFenceElements(facts, shown),
    ...section('tickets', 'tickets', () => ticketElements(cluster)),
    ...section('bans', 'bans', () => banElements(facts, view)),
  ];
}

/** Wraps `children` in an element, or returns nothing if there are no children. */
function list(tag: string, children: readonly XmlElement[]): readonly XmlElement[] {
  return children.length === 0 ? [] : [newXmlElement(tag, {}, children)];
}

function summaryElements(
  facts: CrmMonFacts,
  shown: ReadonlySet<CrmMonSection>,
): readonly XmlElement[] {
  const { cluster, now } = facts;
  const { all, disabled, blocked } = countInstances(cluster);
  const only = (name: CrmMonSection, ...elements: readonly XmlElement[]) =>
    shown.has(name) ? elements : [];
  return [
    ...only('stack', newXmlElement('stack', { type: crmMonStackName(facts) })),
    ...only('dc', dcElement(facts)),
    ...only(
      'times',
      newXmlElement('last_update', { time: statusTimeText(now) }),
      newXmlElement('last_change', lastCibChange(cluster.cib)),
    ),
    ...only(
      'counts',
      newXmlElement('nodes_configured', { number: String(cluster.nodes.length) }),
      newXmlElement('resources_configured', {
        number: String(all),
        disabled: String(disabled),
        blocked: String(blocked),
      }),
    ),
    ...only('options', optionsElement(cluster)),
  ];
}

function dcElement(facts: CrmMonFacts): XmlElement {
  const { cluster } = facts;
  const { dc, options } = cluster;
  if (dc === undefined) return newXmlElement('current_dc', { present: 'false' });
  return newXmlElement('current_dc', {
    present: 'true',
    version: crmMonDcVersion(facts) ?? '',
    name: dc.name,
    id: dc.id,
    with_quorum: String(options.isQuorate),
    mixed_version: String(crmMonHasMixedVersions(cluster)),
  });
}

function optionsElement({ options }: Cluster): XmlElement {
  const { quorumPolicy, fencingTimeout, priorityFencingDelayMs } = options;
  return newXmlElement('cluster_options', {
    'stonith-enabled': String(options.isFencing),
    'symmetric-cluster': String(options.isSymmetric),
    'no-quorum-policy': quorumPolicy === 'fence' ? 'suicide' : quorumPolicy,
    'maintenance-mode': String(options.isMaintenance),
    'stop-all-resources': String(options.stopsAll),
    'stonith-timeout-ms': String(parseDurationLeniently(fencingTimeout) ?? 0),
    'priority-fencing-delay-ms': String(priorityFencingDelayMs),
  });
}

const HEALTH = ['red', 'yellow', 'green'];

function nodeElement(facts: CrmMonFacts, node: ClusterNode, view: CrmMonView): XmlElement {
  const features = crmMonFeatureSet(facts, node);
  const guest = node.kind === 'guest' ? node.connection?.launcher : undefined;
  const attributes = {
    name: node.name,
    id: node.id,
    online: String(node.isOnline),
    standby: String(node.isStandby),
    standby_onfail: String(node.isStandbyOnFail),
    maintenance: String(node.isMaintenance),
    pending: String(node.isPending),
    unclean: String(node.isUnclean),
    health: HEALTH[nodeHealthStatusOf(facts.cluster, node).worst + 1] ?? 'green',
    ...(features === undefined ? {} : { feature_set: features }),
    shutdown: String(node.isLeaving),
    expected_up: String(node.isExpectedUp),
    is_dc: String(node.isDc),
    resources_running: String(node.running.length),
    type: node.kind === 'member' ? 'member' : 'remote',
    ...(guest === undefined ? {} : { id_as_resource: guest.id }),
  };
  return newXmlElement('node', attributes, view.isByNode ? crmMonNodeResourceElements(node) : []);
}

function attributeElements(cluster: Cluster): readonly XmlElement[] {
  return crmMonShownAttributes(cluster).map(({ node, attributes }) =>
    newXmlElement(
      'node',
      { name: node.name },
      attributes.map(({ name, value, expected }) =>
        newXmlElement('attribute', {
          name,
          value,
          ...(expected === undefined ? {} : { expected: String(expected) }),
        }),
      ),
    ),
  );
}

function ticketElements(cluster: Cluster): readonly XmlElement[] {
  return everyTicket(cluster).map(({ id, granted, standby, lastGranted }) =>
    newXmlElement('ticket', {
      id,
      status: granted ? 'granted' : 'revoked',
      standby: String(standby),
      ...(lastGranted === undefined
        ? {}
        : { 'last-granted': statusTimeText(new Date(Number(lastGranted) * 1000)) }),
    }),
  );
}

function banElements(facts: CrmMonFacts, { banPrefix }: CrmMonView): readonly XmlElement[] {
  return crmMonBans(facts, banPrefix).map(({ id, resource, node, score, isPromotedOnly }) =>
    newXmlElement('ban', {
      id,
      resource: resource.id,
      node: node.name,
      weight: String(score),
      'promoted-only': String(isPromotedOnly),
      master_only: String(isPromotedOnly),
    }),
  );
}
