/** Renders the transition graph in the XML format that cluster daemons exchange (B7.1, B7.5). */
import { newXmlElement, formatXml, type XmlElement } from '@holdfast/cib';
import type { ClusterNode, ClusterResource } from '@holdfast/status';
import type { ScheduledAction } from '../work/action.ts';
import type { SchedulerWork } from '../work/work.ts';
import { actionAttributesOf, isPlainPseudo } from './action-attributes.ts';
import { relationsBefore } from '../work/relation.ts';
import { type GraphBuild, scheduledPredecessorsOf } from './graph.ts';
import { filedActionKey } from './names.ts';
import { recheckAt } from './recheck.ts';
import { routerNodeOf } from './router.ts';

type Attributes = Record<string, string>;

export function scheduledGraphXml(work: SchedulerWork, graph: GraphBuild): string {
  const synapses = graph.actions.map((action, index) => synapseXml(work, graph, action, index));
  return formatXml(newXmlElement('transition_graph', rootAttributes(work), synapses));
}

function rootAttributes({ cluster }: SchedulerWork): Attributes {
  const { options } = cluster;
  const recheck = recheckAt(cluster);
  const attributes: Attributes = {
    'cluster-delay': options.clusterDelay,
    'fencing-timeout': options.fencingTimeout,
    'failed-stop-offset': 'INFINITY',
    'failed-start-offset': options.isStartFailureFatal ? 'INFINITY' : '1',
    'batch-limit': String(options.batchLimit),
    transition_id: '1',
  };
  if (options.migrationLimit > 0) attributes['migration-limit'] = String(options.migrationLimit);
  if (recheck !== undefined) attributes['recheck-by'] = String(Math.floor(recheck / 1000));
  return attributes;
}

function synapseXml(
  work: SchedulerWork,
  graph: GraphBuild,
  action: ScheduledAction,
  index: number,
): XmlElement {
  const attributes: Attributes = { id: String(index) };
  const priority = Math.max(action.priority, action.resource?.priority ?? 0);
  if (priority > 0) attributes['priority'] = String(priority);
  return newXmlElement('synapse', attributes, [
    newXmlElement('action_set', {}, [actionXml(work, graph, action)]),
    newXmlElement(
      'inputs',
      {},
      scheduledPredecessorsOf(work, graph, action).map((input) =>
        newXmlElement('trigger', {}, [headXml(input, [])]),
      ),
    ),
  ]);
}

function actionXml(work: SchedulerWork, graph: GraphBuild, action: ScheduledAction): XmlElement {
  const parts: XmlElement[] = [];
  const { resource } = action;
  if (resource?.agent !== undefined && !action.isPseudo) {
    parts.push(primitiveXml(resource));
  }
  parts.push(attributesXml(actionAttributesOf(work, action)));
  const downed = downedBy(work, action);
  if (downed.length > 0) parts.push(newXmlElement('downed', {}, downed.map(nodeXml)));
  if (action.key === 'maintenance_nodes') parts.push(maintenanceXml(graph.maintenance));
  return headXml(action, parts);
}

const TO_CONTROLLERS: ReadonlySet<string> = new Set([
  'do_shutdown',
  'clear_failcount',
  'lrm_delete',
]);

function elementName({ task, isPseudo }: ScheduledAction): string {
  if (task === 'stonith') return isPseudo ? 'pseudo_event' : 'crm_event';
  if (TO_CONTROLLERS.has(task)) return 'crm_event';
  return isPseudo ? 'pseudo_event' : 'rsc_op';
}

function headXml(action: ScheduledAction, children: readonly XmlElement[]): XmlElement {
  const { id, task, key, node, resource } = action;
  const attributes: Attributes = task === 'lrm_delete' ? { mode: 'cib' } : {};
  attributes['id'] = String(id);
  attributes['operation'] = task;
  attributes['operation_key'] = filedActionKey(action);
  if (resource?.historyName !== undefined) attributes['internal_operation_key'] = key;
  if (node !== undefined && !isPlainPseudo(action)) {
    attributes['on_node'] = node.name;
    attributes['on_node_uuid'] = node.id;
    const router = routerNodeOf(action);
    if (router !== undefined && !action.isPseudo) attributes['router_node'] = router.name;
  }
  if (isLocking(action)) attributes['shutdown-lock'] = String(resource?.lockedSince ?? 0);
  return newXmlElement(elementName(action), attributes, children);
}

/**
 * Returns true if the action sets or keeps a shutdown lock, which ties the resource to a node that was shut down
 * cleanly.
 */
function isLocking({ resource, node, task }: ScheduledAction): boolean {
  if (resource?.lockedTo === undefined || resource.lockedTo !== node) return false;
  return task === 'stop' || !node.isLeaving;
}

function primitiveXml(resource: ClusterResource): XmlElement {
  const { id, xmlId, historyName, isRemoved, isUnique, agent } = resource;
  const attributes: Attributes = { id };
  if (isRemoved && historyName !== undefined) {
    attributes['id'] = historyName;
    attributes['long-id'] = id;
  } else if (!isUnique) {
    attributes['id'] = xmlId;
    attributes['long-id'] = historyName === undefined || historyName === xmlId ? id : historyName;
  }
  attributes['class'] = agent?.class ?? '';
  if (agent !== undefined && agent.provider !== '') attributes['provider'] = agent.provider;
  attributes['type'] = agent?.type ?? '';
  return newXmlElement('primitive', attributes, []);
}

/**
 * Builds the `attributes` element. A name that starts with a digit is not a valid XML attribute name and gets its own
 * `param` element.
 */
function attributesXml(values: ReadonlyMap<string, string>): XmlElement {
  const names = [...values.keys()].sort();
  const isNumbered = (name: string): boolean => /^\d/.test(name);
  return newXmlElement(
    'attributes',
    Object.fromEntries(
      names.filter((name) => !isNumbered(name)).map((name) => [name, values.get(name) ?? '']),
    ),
    names
      .filter(isNumbered)
      .map((name) => newXmlElement('param', { name, value: values.get(name) ?? '' }, [])),
  );
}

/** Returns the IDs of the nodes that are down after the action completes. */
function downedBy(work: SchedulerWork, action: ScheduledAction): readonly string[] {
  const { task, node, isPseudo, resource } = action;
  switch (task) {
    case 'do_shutdown':
      return node === undefined ? [] : [node.id];
    case 'stonith':
      return node === undefined || !turnsOff(action) ? [] : [node.id, ...guestsOn(work, node)];
    case 'stop':
      if (isPseudo || resource?.remoteNode === undefined) return [];
      return isMoving(action) ? [] : [resource.id];
    default:
      return [];
  }
}

function turnsOff({ meta }: ScheduledAction): boolean {
  const op = meta.get('stonith_action');
  return op === 'off' || op === 'reboot';
}

/** Returns true if the stop follows a live migration of the connection to another node. */
function isMoving(action: ScheduledAction): boolean {
  return relationsBefore(action).some(
    ({ first }) => first.resource === action.resource && first.task === 'migrate_from',
  );
}

function guestsOn({ cluster }: SchedulerWork, host: ClusterNode): readonly string[] {
  return cluster.nodes
    .filter(
      ({ kind, connection }) => kind === 'guest' && connection?.active.includes(host) === true,
    )
    .map(({ id }) => id);
}

function nodeXml(id: string): XmlElement {
  return newXmlElement('node', { id }, []);
}

function maintenanceXml(nodes: readonly ClusterNode[]): XmlElement {
  return newXmlElement(
    'maintenance',
    {},
    nodes.map(({ id, isMaintenance }) =>
      newXmlElement('node', { id, node_in_maintenance: isMaintenance ? '1' : '0' }, []),
    ),
  );
}
