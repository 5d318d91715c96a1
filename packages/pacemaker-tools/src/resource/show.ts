/** The crm_resource commands that show where resources run and their status. */
import { formatXml, type HistoryEntry, newXmlElement, type XmlElement } from '@holdfast/cib';
import {
  statusBulletLine,
  type ClusterNode,
  type ClusterResource,
  statusTimeText,
  everyResourcePart,
  isResourceActive,
  operationStatusText,
  primitivesOf,
  describePrimitiveStatus,
  resourceStatusTargetRole,
  describeResourceStatus,
} from '@holdfast/status';
import type { ToolResult, ToolSteps } from '../call.ts';
import { crmMonResourceElements } from '../monitor/xml-resources.ts';
import { xmlResult, xmlTextElement } from '../pacemaker-result.ts';
import { toolSuccess } from '../tool.ts';
import { readCrmResourceChoice, readCrmResourceCluster, readCrmResourceInstances } from './read.ts';
import { withTemplatesExpanded } from './templates.ts';
import {
  findCrmResourceInstances,
  findCrmResourcePath,
  crmResourceNotFound,
  type CrmResourceCall,
  type CrmResourceVerb,
  isXmlWanted,
} from './verb.ts';

const SHOWS_PENDING = { showsPending: true };
const WITH_INACTIVE = { isInactiveShown: true };

type Place = { readonly node: string; readonly isPromoted: boolean };

/** Returns the nodes of the instances, last instance first, as Pacemaker does. */
function placesOf(instances: readonly ClusterResource[]): readonly Place[] {
  return instances
    .flatMap(primitivesOf)
    .flatMap(({ active, role }) =>
      active.map(({ name }) => ({ node: name, isPromoted: role === 'Promoted' })),
    )
    .reverse();
}

export const crmResourceLocate: CrmResourceVerb = function* (resourceCall) {
  const found = yield* readCrmResourceInstances(resourceCall);
  if (!found.ok) return found.fault;
  const { call, options } = resourceCall;
  const { name, instances } = found.value;
  const places = placesOf(instances);
  if (isXmlWanted(resourceCall)) {
    const nodes = places.map(({ node, isPromoted }) =>
      xmlTextElement('node', node, isPromoted ? { state: 'promoted' } : {}),
    );
    return xmlResult(call, [newXmlElement('nodes', { resource: name }, nodes)]);
  }
  if (options.has('quiet')) return toolSuccess(places.map(({ node }) => `${node}\n`).join(''));
  if (places.length === 0) return toolSuccess(`resource ${name} is NOT running\n`);
  const lines = places.map(
    ({ node, isPromoted }) =>
      `resource ${name} is running on: ${node}${isPromoted ? ' Promoted' : ''}\n`,
  );
  return toolSuccess(lines.join(''));
};

export const crmResourceList: CrmResourceVerb = function* (resourceCall) {
  const found = yield* readCrmResourceCluster(resourceCall);
  if (!found.ok) return found.fault;
  if (isXmlWanted(resourceCall)) {
    const elements = crmMonResourceElements(found.value.cluster.resources, WITH_INACTIVE);
    return xmlResult(resourceCall.call, [newXmlElement('resources', {}, elements)]);
  }
  const lines = describeResourceStatus(found.value.cluster, SHOWS_PENDING);
  const shown = lines.length === 0 ? ['No resources'] : lines;
  return toolSuccess(
    `Full List of Resources:\n${shown.map((line) => `  ${statusBulletLine(line)}\n`).join('')}`,
  );
};

/** Lists the ID of every primitive instance. */
export const crmResourceListRaw: CrmResourceVerb = function* (resourceCall) {
  const found = yield* readCrmResourceCluster(resourceCall);
  if (!found.ok) return found.fault;
  const parts = everyResourcePart(found.value.cluster.resources);
  const ids = parts
    .filter(({ variant, isRemoved }) => variant === 'primitive' && !isRemoved)
    .map(({ id }) => `${id}\n`);
  return toolSuccess(ids.join(''));
};

export const crmResourceQueryXml: CrmResourceVerb = (resourceCall) =>
  showConfiguration(resourceCall, withTemplatesExpanded);

export const crmResourceQueryRawXml: CrmResourceVerb = (resourceCall) =>
  showConfiguration(resourceCall, (element) => element);

function* showConfiguration(
  resourceCall: CrmResourceCall,
  prepare: (element: XmlElement, root: XmlElement) => XmlElement,
): ToolSteps<ToolResult> {
  const found = yield* readCrmResourceInstances(resourceCall);
  if (!found.ok) return found.fault;
  const { read, cluster, name, instances } = found.value;
  const element = findCrmResourcePath(read.root, name)?.at(-1);
  const [first] = instances;
  if (element === undefined || first === undefined)
    return crmResourceNotFound(resourceCall.call, 'Resource', name);
  const xml = formatXml(prepare(element, read.root));
  if (isXmlWanted(resourceCall)) {
    const children = [
      ...crmMonResourceElements([first], WITH_INACTIVE),
      xmlTextElement('xml', xml),
    ];
    return xmlResult(resourceCall.call, [newXmlElement('resource_config', {}, children)]);
  }
  const all = describeResourceStatus({ ...cluster, resources: [first] }, SHOWS_PENDING);
  const lines = first.variant === 'clone' ? all.slice(1).map((line) => line.trimStart()) : all;
  return toolSuccess(`${lines.join('\n')}\nResource XML:\n${xml}`);
}

/** Lists the operations of resources that are active on the node where the operation ran. */
export const crmResourceListOperations: CrmResourceVerb = function* (resourceCall) {
  return yield* showOperations(resourceCall, true);
};

export const crmResourceListAllOperations: CrmResourceVerb = function* (resourceCall) {
  return yield* showOperations(resourceCall, false);
};

function* showOperations(
  resourceCall: CrmResourceCall,
  isActiveOnly: boolean,
): ToolSteps<ToolResult> {
  const found = yield* readCrmResourceCluster(resourceCall);
  if (!found.ok) return found.fault;
  const { call, options } = resourceCall;
  const { cluster } = found.value;
  const name = options.text('resource');
  const wanted =
    name === undefined ? undefined : findCrmResourceInstances(cluster, name).flatMap(primitivesOf);
  if (wanted?.length === 0 && name !== undefined)
    return crmResourceNotFound(call, 'Resource', name);
  const onNode = options.text('node')?.toLowerCase();
  const lines = cluster.cib.status.nodes.flatMap(({ id, history }) => {
    const node = cluster.nodeById.get(id);
    if (node === undefined || (onNode !== undefined && node.name.toLowerCase() !== onNode))
      return [];
    return history.flatMap(({ resource: historyName, ops }) => {
      const instances = findCrmResourceInstances(cluster, historyName);
      const there = instances.find(({ active }) => active.includes(node));
      const resource = there ?? (isActiveOnly ? undefined : instances[0]);
      if (resource === undefined || wanted?.includes(resource) === false) return [];
      return ops.map((entry) => operationLine(resource, node, entry));
    });
  });
  return toolSuccess(lines.join(''));
}

function operationLine(resource: ClusterResource, node: ClusterNode, entry: HistoryEntry): string {
  const { operationKey, callId, rc, lastRcChange: at, execMs } = entry;
  const facts = [
    `node=${node.name}`,
    `call=${callId}`,
    `rc=${rc}`,
    ...(at > 0
      ? [`last-rc-change='${statusTimeText(new Date(at * 1000))}'`, `exec=${execMs}ms`]
      : []),
  ];
  const state = describePrimitiveStatus(resource, SHOWS_PENDING, { node: undefined });
  return `${state}: ${operationKey} (${facts.join(', ')}): ${operationStatusText(entry)}\n`;
}

/** Shows whether each resource is running and which settings, if any, prevent it from running. */
export const crmResourceWhy: CrmResourceVerb = function* (resourceCall) {
  const found = yield* readCrmResourceChoice(resourceCall);
  if (!found.ok) return found.fault;
  const { name, instances } = found.value;
  const node = resourceCall.options.text('node');
  const lines = instances.slice(0, name === undefined ? undefined : 1).flatMap((resource) => {
    const shown = name ?? resource.id;
    return [`Resource ${shown} is ${runningText(resource, node)}`, ...obstacles(resource, shown)];
  });
  return toolSuccess(lines.map((line) => `${line}\n`).join(''));
};

function runningText(resource: ClusterResource, node: string | undefined): string {
  if (node === undefined) return isResourceActive(resource) ? 'running' : 'not running';
  const isThere = primitivesOf(resource).some(({ active }) =>
    active.some(({ name }) => name.toLowerCase() === node.toLowerCase()),
  );
  return `${isThere ? 'running' : 'not running'} on host ${node}`;
}

function obstacles(resource: ClusterResource, name: string): readonly string[] {
  return [
    ...(resourceStatusTargetRole(resource) === 'Stopped'
      ? [`Configuration specifies '${name}' should remain stopped`]
      : []),
    ...(resource.isManaged
      ? []
      : [`The cluster cannot start or stop '${name}' because it is unmanaged`]),
  ];
}
