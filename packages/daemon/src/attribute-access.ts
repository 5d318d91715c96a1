/**
 * Access rules for transient attributes. They speak of elements in the CIB's status; a value that waits for
 * its delay has none yet, and counts as if it had.
 */
import {
  type AttributeChange,
  attributeChangeFor,
  attributeRecords,
  attributeSettings,
  type AttributeRecord,
  type AttributeRequest,
  type AttributeTable,
  withAttributeChanges,
} from '@holdfast/attributes';
import { nodeName } from '@holdfast/base';
import {
  type AclPermission,
  aclRefusalOf,
  aclRightOn,
  aclVisibleCib,
  type CibNodeState,
  type NodeEntry,
  readCibStatus,
  readConfiguration,
  setNodeAttribute,
  type XmlElement,
} from '@holdfast/cib';
import type { Methods, RpcFault } from '@holdfast/ipc';
import { aclFault, type ApiAccess } from './api-access.ts';
import { composeDaemonCib, type DaemonCibReading } from './cib-document.ts';

/** What these rules show; values that open doors are masked where they are for reading alone. */
export function visibleAttributes(
  reading: DaemonCibReading,
  permissions: readonly AclPermission[],
  records: readonly AttributeRecord[],
): readonly AttributeRecord[] {
  const seen = aclVisibleCib(cibWithAttributes(reading, records), permissions);
  const visible = seen === undefined ? [] : readCibStatus(seen).nodes;
  // An element that encloses something visible may show its id alone.
  const names = new Map(reading.cib.status.nodes.map(({ id, name }) => [id, name]));
  return records.flatMap((record) => {
    const values = visible.flatMap((state): readonly (readonly [string, string])[] => {
      const { transientAttributes, transientUtilization = {} } = state;
      const shown = record.isUtilization ? transientUtilization : transientAttributes;
      const value = shown[record.name];
      return value === undefined ? [] : [[names.get(state.id) ?? state.name, value]];
    });
    return values.length === 0 ? [] : [{ ...record, values: Object.fromEntries(values) }];
  });
}

/** Why a caller may not change these transient attributes; undefined: he may, or it is refused for another reason. */
export function attributeUpdateRefusal(
  access: ApiAccess,
  reading: DaemonCibReading,
  { table, request }: { readonly table: AttributeTable; readonly request: AttributeRequest },
): RpcFault | undefined {
  if (access.kind !== 'rules') return undefined;
  const change = attributeChangeFor(table, request);
  if (!change.ok || change.value.kind !== 'set') return undefined;
  const power = nodePowerRefusal(access, reading.root, change.value.names);
  if (power !== undefined) return power;
  const before = attributeRecords(table);
  const delayed = namesWithNewDelay(table, change.value);
  const refusal = aclRefusalOf(
    cibWithAttributes(reading, before),
    cibWithAttributes(reading, touchAttributes(before, change.value, delayed)),
    access.permissions,
  );
  return refusal && aclFault(refusal);
}

/** Why a caller may not set this attribute of a node; undefined: he may. */
export function nodeAttributeRefusal(
  access: ApiAccess,
  reading: DaemonCibReading,
  table: AttributeTable,
  { node, name, value, lifetime }: Methods['node.attribute']['params'],
): RpcFault | undefined {
  if (access.kind !== 'rules') return undefined;
  if (lifetime === 'reboot') {
    const request = { kind: 'set', name: { exact: name }, node: nodeName(node), value } as const;
    return attributeUpdateRefusal(access, reading, { table, request });
  }
  const { cib, root } = reading;
  const id = cib.configuration.nodes.find((each) => each.name === node)?.id ?? node;
  const after = setNodeAttribute(root, { node: nodeName(node), id, name, value });
  const refusal = aclRefusalOf(root, after, access.permissions);
  return refusal === undefined ? nodePowerRefusal(access, root, [name]) : aclFault(refusal);
}

/** The same for a whole configuration that takes the place of this one. */
export function nodePowerChangeRefusal(
  access: ApiAccess,
  before: XmlElement,
  after: XmlElement,
): RpcFault | undefined {
  if (access.kind !== 'rules') return undefined;
  const [old, next] = [before, after].map((root) => readConfiguration(root).configuration.nodes);
  const changed = [...NODE_POWER.keys()].filter(
    (name) => valuesOn(old, name) !== valuesOn(next, name),
  );
  return nodePowerRefusal(access, before, changed);
}

function valuesOn(nodes: readonly NodeEntry[] = [], wanted: string): string {
  const found = nodes.flatMap(({ name, attributes }) =>
    attributes.flatMap(({ pairs }) =>
      pairs.filter((pair) => pair.name === wanted).map(({ value }) => [name, value]),
    ),
  );
  return JSON.stringify(found);
}

/** What these attributes do to a node; to ask for it directly takes the right to write everything. */
const NODE_POWER: ReadonlyMap<string, string> = new Map([
  ['terminate', 'fences'],
  ['shutdown', 'stops'],
]);

function nodePowerRefusal(
  { permissions }: ApiAccess & { readonly kind: 'rules' },
  root: XmlElement,
  names: readonly string[],
): RpcFault | undefined {
  const name = names.find((each) => NODE_POWER.has(each));
  if (name === undefined || aclRightOn(root, permissions) === 'write') return undefined;
  const message = `Setting ${name} ${NODE_POWER.get(name) ?? ''} the node and requires write access to /cib, which no ACL rule grants you.`;
  return { code: 'forbidden', message };
}

function namesWithNewDelay(
  table: AttributeTable,
  change: AttributeChange & { readonly kind: 'set' },
): ReadonlySet<string> {
  const after = withAttributeChanges(table, [change]);
  const delayIn = (where: AttributeTable, name: string): number =>
    attributeSettings(where, name).delayMs;
  return new Set(change.names.filter((name) => delayIn(after, name) !== delayIn(table, name)));
}

/** With another value, or none any more, wherever the change reaches. Another delay alone is a change, too. */
function touchAttributes(
  before: readonly AttributeRecord[],
  { names, nodes, value, isUtilization = false }: AttributeChange & { readonly kind: 'set' },
  delayed: ReadonlySet<string>,
): readonly AttributeRecord[] {
  const blank = { delayMs: 0, isPrivate: false, isUtilization, values: {} };
  const touched = names.map((name): AttributeRecord => {
    const there = before.find((each) => each.name === name);
    // The first value says what kind of attribute it is, also of one that has lost its last.
    const isUsed = there !== undefined && Object.keys(there.values).length > 0;
    const record = isUsed ? there : { ...blank, name };
    const known = new Map(Object.entries(record.values));
    const values = new Map(known);
    const isDelayed = delayed.has(name);
    // A delay holds for the values of all nodes, whichever is named.
    if (isDelayed) for (const [node, current] of known) values.set(node, `${current} `);
    for (const node of nodes) {
      const current = known.get(node);
      if (value === undefined || (isDelayed && (value ?? undefined) === current))
        values.set(node, `${current ?? ''} `);
      else if (value === null) values.delete(node);
      else values.set(node, value);
    }
    return { ...record, values: Object.fromEntries(values) };
  });
  return [...before.filter(({ name }) => !names.includes(name)), ...touched];
}

function cibWithAttributes(
  { cib, root }: DaemonCibReading,
  records: readonly AttributeRecord[],
): XmlElement {
  const sorted = [...records].sort((a, b) => (a.name < b.name ? -1 : 1));
  const nodes = cib.status.nodes.map((state): CibNodeState => {
    const valuesOf = (isUtilization: boolean): Readonly<Record<string, string>> =>
      Object.fromEntries(
        sorted.flatMap((record) => {
          const value = record.values[state.name];
          const isHere = value !== undefined && record.isUtilization === isUtilization;
          return isHere ? [[record.name, value] as const] : [];
        }),
      );
    return {
      ...state,
      transientAttributes: valuesOf(false),
      transientUtilization: valuesOf(true),
    };
  });
  return composeDaemonCib({ cib: { ...cib, status: { ...cib.status, nodes } }, root });
}
