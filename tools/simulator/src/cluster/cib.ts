/** Builds the CIB of a simulated cluster. */
import { newXmlElement, type XmlElement } from '@holdfast/cib';
import {
  type ClusterDesign,
  isCloned,
  isFencedByWatchdog,
  isPromotable,
  LINKED_ADDRESS,
  nodeNames,
  primitivesOf,
  type ResourceDesign,
  TICKET,
  topIdOf,
} from '../scenario/scenario.ts';
import { colocationElement, orderElement } from './constraint-forms.ts';
import { delayProperties } from './delays.ts';
import { hasFenceForm, listsDevicesOfPeers, SPARE_DEVICE } from './fence-forms.ts';
import { deviceParameters, fencingLevels } from './fencing.ts';

type Values = Readonly<Record<string, string>>;

export function nvSet(tag: string, id: string, values: Values): XmlElement[] {
  const pairs = Object.entries(values).map(([name, value]) =>
    newXmlElement('nvpair', { id: `${id}-${name}`, name, value }),
  );
  return pairs.length === 0 ? [] : [newXmlElement(tag, { id }, pairs)];
}

export function operations(id: string, entries: readonly Values[]): XmlElement {
  const ops = entries.map((entry, index) =>
    newXmlElement('op', { id: `${id}-op-${index}`, interval: '0s', ...entry }),
  );
  return newXmlElement('operations', {}, ops);
}

/** The members of a group of addresses are on different networks. */
function agentSettings(
  id: string,
  design: {
    readonly allowsMigration: boolean | undefined;
    readonly hotStandby: string | undefined;
    readonly isGuest: boolean | undefined;
  },
): { readonly type: string; readonly parameters: Values } {
  if (design.isGuest === true) return { type: 'vm', parameters: {} };
  if (design.hotStandby === 'address' || id === LINKED_ADDRESS)
    return { type: 'address', parameters: { ip: `192.168.${id.endsWith('-2') ? 2 : 1}.100` } };
  return design.allowsMigration === true
    ? { type: 'volume', parameters: { allow_migration: 'true' } }
    : { type: 'service', parameters: {} };
}

function metaValues(
  id: string,
  { kind, hotStandby, isChecked }: Omit<ResourceDesign, 'id'>,
): Values {
  return {
    ...(kind === 'migratable' && { 'allow-migrate': 'true' }),
    ...(id === LINKED_ADDRESS && { 'follow-link': 'true' }),
    ...((hotStandby === 'service' || isChecked === true) && { 'service-check': 'localhost:80' }),
  };
}

export function primitiveElement(
  id: string,
  design: Omit<ResourceDesign, 'id'> & { readonly isGuest?: boolean },
  meta: Values = {},
): XmlElement {
  const {
    kind,
    monitorS,
    hasRecipeTimeouts = false,
    allowsMigration,
    hotStandby,
    postgres,
  } = design;
  const tasks = ['start', 'stop', ...(isPromotable({ kind }) ? ['promote', 'demote'] : [])];
  if (kind === 'migratable' && hasRecipeTimeouts) tasks.push('migrate_to', 'migrate_from');
  const { type, parameters } = agentSettings(id, {
    allowsMigration,
    hotStandby,
    isGuest: design.isGuest,
  });
  const [monitor, other] = hasRecipeTimeouts ? ['20s', '90s'] : ['10s', '16s'];
  return newXmlElement('primitive', { id, class: 'ocf', provider: 'holdfast', type }, [
    ...nvSet('meta_attributes', `${id}-meta`, { ...meta, ...metaValues(id, design) }),
    ...nvSet('instance_attributes', `${id}-parameters`, {
      ...parameters,
      ...(postgres ?? design.volume)?.parameters,
    }),
    operations(id, [
      { name: 'monitor', interval: `${monitorS}s`, timeout: monitor },
      ...(isPromotable({ kind })
        ? [{ name: 'monitor', interval: `${monitorS + 1}s`, timeout: monitor, role: 'Promoted' }]
        : []),
      ...tasks.map((name) => ({ name, timeout: other })),
    ]),
  ]);
}

function resourceElement(resource: ResourceDesign, cluster: ClusterDesign): XmlElement {
  const { id, kind } = resource;
  const meta: Values = cluster.delay?.style === 'priority' ? { priority: '10' } : {};
  const primitives = primitivesOf(resource).map((each) => primitiveElement(each, resource, meta));
  if (kind === 'group') return newXmlElement('group', { id }, primitives);
  const isGuest = id === LINKED_ADDRESS && cluster.clientLinks?.isGuest === true;
  const primitive = primitiveElement(id, { ...resource, isGuest }, meta);
  if (!isCloned(resource)) return primitive;
  const cloneMeta = {
    interleave: 'true',
    ...(isPromotable(resource) && { promotable: 'true' }),
    ...((kind === 'volume' || kind === 'postgres') && { notify: 'true' }),
    ...(resource.hotStandby === 'service' && { 'hot-standby': 'true' }),
  };
  return newXmlElement('clone', { id: topIdOf(resource) }, [
    ...nvSet('meta_attributes', `${id}-clone-meta`, cloneMeta),
    primitive,
  ]);
}

function agentOf(id: string, { fenceAgents = 'plugin', sbdStyle }: ClusterDesign): string {
  if (id === 'sbd' && sbdStyle === 'legacy') return 'external/sbd';
  if (id === 'watchdog' || id === 'sbd') return `fence-${id}`;
  const agents = {
    plugin: ['fence-ipmi', 'fence-pdu'],
    program: ['fence_ipmilan', 'fence_apc_snmp'],
    unknown: ['fence_board', 'fence_outlet'],
  } as const;
  return agents[fenceAgents][id.startsWith('bmc') ? 0 : 1];
}

function deviceElement(
  id: string,
  type: string,
  parameters: Values,
  meta: Values = {},
): XmlElement {
  return newXmlElement('primitive', { id, class: 'stonith', type }, [
    ...nvSet('meta_attributes', `${id}-meta`, meta),
    ...nvSet('instance_attributes', `${id}-attributes`, parameters),
  ]);
}

/** The spare device is stopped, has an invalid host check, or belongs to a node of another cluster. */
function spareDevices(cluster: ClusterDesign): XmlElement[] {
  const all = { pcmk_host_list: nodeNames(cluster).join() };
  const forms: Readonly<Record<string, readonly [parameters: Values, meta?: Values]>> = {
    'spare-stopped': [all, { 'target-role': 'Stopped' }],
    'spare-invalid': [{ ...all, pcmk_host_check: 'static' }],
    'spare-foreign': [{ pcmk_host_list: 'haone-old;hatwo2' }],
  };
  return Object.entries(forms)
    .filter(([name]) => hasFenceForm(cluster, name))
    .map(([, values]) => deviceElement(SPARE_DEVICE, 'fence_virsh', ...values));
}

export function resourcesElement(cluster: ClusterDesign): XmlElement {
  const devices = [...deviceParameters(cluster)].map(([id, parameters]) =>
    deviceElement(id, agentOf(id, cluster), parameters),
  );
  const isGrouped = devices.length > 0 && hasFenceForm(cluster, 'grouped-devices');
  return newXmlElement('resources', {}, [
    ...(isGrouped ? [newXmlElement('group', { id: 'fence-devices' }, devices)] : devices),
    ...spareDevices(cluster),
    ...cluster.resources.map((resource) => resourceElement(resource, cluster)),
    ...(cluster.ticketLossPolicy === undefined
      ? []
      : [primitiveElement(TICKET.service, { kind: 'service', monitorS: 10 })]),
  ]);
}

function constraintsOf(
  resource: ResourceDesign,
  { resources, constraintForm }: ClusterDesign,
): XmlElement[] {
  const { id, prefers, isColocated } = resource;
  const rsc = topIdOf(resource);
  const first = resources.find((each) => each.id === resource.after);
  const found =
    prefers === undefined
      ? []
      : [newXmlElement('rsc_location', { id: `l-${id}`, rsc, node: prefers, score: '150' })];
  if (first === undefined) return found;
  const relation = { first: topIdOf(first), then: rsc, isPromoted: isPromotable(first) };
  found.push(orderElement(`o-${id}`, relation, constraintForm));
  if (isColocated === true) found.push(colocationElement(`c-${id}`, relation, constraintForm));
  return found;
}

function ticketConstraints({ ticketLossPolicy }: ClusterDesign): XmlElement[] {
  if (ticketLossPolicy === undefined) return [];
  const { name: ticket, service: rsc } = TICKET;
  return [
    newXmlElement('rsc_ticket', { id: `t-${rsc}`, rsc, ticket, 'loss-policy': ticketLossPolicy }),
  ];
}

export function constraintsElement(cluster: ClusterDesign): XmlElement {
  return newXmlElement('constraints', {}, [
    ...cluster.resources.flatMap((resource) => constraintsOf(resource, cluster)),
    ...ticketConstraints(cluster),
  ]);
}

function levelTarget(cluster: ClusterDesign, target: string): Values {
  if (hasFenceForm(cluster, 'level-patterns')) return { 'target-pattern': `${target.slice(1)}$` };
  return hasFenceForm(cluster, 'level-attributes')
    ? { 'target-attribute': 'rack', 'target-value': `rack-${target}` }
    : { target };
}

function nodeElements(cluster: ClusterDesign): XmlElement[] {
  const hasRacks = hasFenceForm(cluster, 'level-attributes');
  return nodeNames(cluster).map((uname, index) =>
    newXmlElement(
      'node',
      { id: String(index + 1), uname },
      nvSet('instance_attributes', `nodes-${index + 1}`, hasRacks ? { rack: `rack-${uname}` } : {}),
    ),
  );
}

function topologyElements(cluster: ClusterDesign): XmlElement[] {
  const levels = nodeNames(cluster).flatMap((target) => {
    const own = fencingLevels(cluster, target);
    return (own.flat().length > 1 ? own : []).map((level, index) => {
      const ofPeers = nodeNames(cluster)
        .flatMap((node) => fencingLevels(cluster, node)[index] ?? [])
        .filter(({ kind }) => listsDevicesOfPeers(cluster, kind));
      const devices = [...new Set([...ofPeers, ...level].map(({ id }) => id))].join();
      return newXmlElement('fencing-level', {
        id: `${target}-${index + 1}`,
        ...levelTarget(cluster, target),
        index: String(index + 1),
        devices,
      });
    });
  });
  if (cluster.hasNoTopology === true) return [];
  // Only the index of a level determines its turn.
  if (cluster.fenceForms !== undefined) levels.reverse();
  return levels.length === 0 ? [] : [newXmlElement('fencing-topology', {}, levels)];
}

export function cibElement(cluster: ClusterDesign): XmlElement {
  const { delay, watchdogMs = 0 } = cluster;
  const watchdogWait = hasFenceForm(cluster, 'shortest-watchdog-wait')
    ? '-1'
    : `${2 * watchdogMs}ms`;
  const properties = {
    ...{ 'stonith-enabled': 'true', 'stonith-timeout': '20s', 'no-quorum-policy': 'stop' },
    ...(isFencedByWatchdog(cluster) && { 'stonith-watchdog-timeout': watchdogWait }),
    ...delayProperties(delay),
    ...cluster.properties,
  };
  const configuration = newXmlElement('configuration', {}, [
    newXmlElement(
      'crm_config',
      {},
      nvSet('cluster_property_set', 'cib-bootstrap-options', properties),
    ),
    newXmlElement('nodes', {}, nodeElements(cluster)),
    resourcesElement(cluster),
    constraintsElement(cluster),
    ...topologyElements(cluster),
    newXmlElement(
      'rsc_defaults',
      {},
      nvSet('meta_attributes', 'rsc-options', cluster.resourceDefaults),
    ),
  ]);
  const header = {
    crm_feature_set: '3.19.0',
    'validate-with': 'pacemaker-3.9',
    admin_epoch: '0',
    epoch: '7',
    num_updates: '0',
  };
  return newXmlElement('cib', header, [configuration, newXmlElement('status')]);
}
