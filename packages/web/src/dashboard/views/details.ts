/** The details of one resource or node. */
import { ok, wallClockNow } from '@holdfast/base';
import { childElements, everyElement, readCibStatus, type XmlElement } from '@holdfast/cib';
import type { EmbeddedCaller } from '@holdfast/crm';
import { cibSectionElements, findResourceElement, parentResource } from '@holdfast/crm-language';
import { readClusterFromXml } from '@holdfast/crm-status';
import { historyExitCodeText } from '@holdfast/status';
import { queryCib } from '../../daemon/snapshot.ts';
import type { NodeDetails, ResourceDetails, Table } from '../types.ts';
import { crmText, invalid, nameIn, type Query } from './request.ts';

const OPERATIONS_MAX = 30;
const REFERENCES = ['rsc', 'with-rsc', 'first', 'then', 'node', 'id', 'value'];

function primitivesIn(resource: XmlElement): readonly XmlElement[] {
  return [...everyElement(resource)].filter(({ name }) => name === 'primitive');
}

export function primitiveIds(resource: XmlElement): ReadonlySet<string> {
  return new Set(primitivesIn(resource).map(({ attributes }) => attributes['id'] ?? ''));
}

export const resourceDetails: Query<ResourceDetails> = async (caller, parameters) => {
  const id = nameIn(parameters, 'id');
  if (!id.ok) return id;
  const cib = await queryCib(caller.client);
  if (!cib.ok) return cib;
  const resource = findResourceElement(cib.value, id.value);
  if (resource === undefined) return invalid(`there is no resource ${id.value}`);
  const ids = primitiveIds(resource);
  const parent = parentResource(cib.value, id.value)?.attributes['id'];
  return ok({
    explanation: await crmText(caller, ['explain', id.value]),
    parameters: primitivesIn(resource).flatMap((primitive) =>
      childElements(primitive, 'instance_attributes')
        .flatMap((set) => childElements(set, 'nvpair'))
        .map(({ attributes: { name = '', value = '' } }) => [
          ids.size > 1 ? `${primitive.attributes['id'] ?? ''}: ${name}` : name,
          value,
        ]),
    ),
    operations: operations(cib.value, (_, each) => ids.has(each.replace(/:\d+$/, ''))),
    constraints: await constraints(
      caller,
      cib.value,
      new Set([...ids, id.value, parent ?? id.value]),
    ),
    log:
      parameters['log'] === undefined ? '' : await crmText(caller, ['resource', 'log', id.value]),
  });
};

export const nodeDetails: Query<NodeDetails> = async (caller, parameters) => {
  const name = nameIn(parameters, 'id');
  if (!name.ok) return name;
  const cib = await queryCib(caller.client);
  if (!cib.ok) return cib;
  const node = readClusterFromXml(cib.value, wallClockNow()).nodes.find(
    (each) => each.name === name.value,
  );
  if (node === undefined) return invalid(`there is no node ${name.value}`);
  return ok({
    explanation: await crmText(caller, ['explain', node.name]),
    parameters: [...node.attributes].filter(([key]) => !key.startsWith('#')),
    operations: operations(cib.value, (each) => each === node.name),
    constraints: await constraints(caller, cib.value, new Set([node.name])),
  });
};

/** Returns the latest operations. The first cell is the time in milliseconds. */
function operations(cib: XmlElement, isShown: (node: string, resource: string) => boolean): Table {
  return readCibStatus(cib)
    .nodes.flatMap(({ name, history }) =>
      history
        .filter(({ resource }) => isShown(name, resource))
        .flatMap(({ resource, ops }) => ops.map((op) => ({ ...op, name, resource }))),
    )
    .filter(
      ({ task, intervalMs, rc, callId }) =>
        callId >= 0 && !(task === 'monitor' && intervalMs === 0 && rc === 7),
    )
    .sort((a, b) => b.lastRcChange - a.lastRcChange || b.callId - a.callId)
    .slice(0, OPERATIONS_MAX)
    .map((op) => [
      String(op.lastRcChange * 1000),
      op.resource,
      op.intervalMs === 0 ? op.task : `${op.task} every ${op.intervalMs / 1000} s`,
      op.name,
      [historyExitCodeText(op.rc), op.exitReason].filter((text) => text !== '').join(': '),
      `${op.execMs} ms`,
    ]);
}

async function constraints(
  caller: EmbeddedCaller,
  cib: XmlElement,
  names: ReadonlySet<string>,
): Promise<string> {
  const refers = ({ attributes }: XmlElement): boolean =>
    REFERENCES.some((key) => names.has(attributes[key] ?? ''));
  const ids = cibSectionElements(cib, 'constraints')
    .filter((constraint) => [...everyElement(constraint)].some(refers))
    .flatMap(({ attributes }) => attributes['id'] ?? []);
  return ids.length === 0 ? '' : crmText(caller, ['configure', 'show', ...ids]);
}
