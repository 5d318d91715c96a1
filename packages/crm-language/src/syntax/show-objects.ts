/** Formats resources, nodes, properties, tags and the fencing topology as commands. */
import { childElements, firstChild, type XmlElement } from '@holdfast/cib';
import { isCrmResourceElement } from './resource-elements.ts';
import { NODE_BLOCKS, RESOURCE_BLOCKS } from './sets.ts';
import {
  showShellBlocks,
  showDescription,
  formatNameValue,
  showAttributeSet,
  type ShowOptions,
} from './show-parts.ts';

export function showPrimitive(object: XmlElement, options: ShowOptions): readonly string[] {
  const command = object.name === 'template' ? 'rsc_template' : 'primitive';
  const operations = firstChild(object, 'operations');
  return [
    [command, object.attributes['id'] ?? '', agentOf(object), ...showDescription(object)].join(' '),
    ...showShellBlocks(object, { params: 'instance_attributes' }, options),
    ...(operations === undefined ? [] : showOperations(operations, options)),
    ...showShellBlocks(object, { meta: 'meta_attributes' }, options),
    ...showShellBlocks(object, { utilization: 'utilization' }, options),
  ];
}

function agentOf(object: XmlElement): string {
  const { class: standard = '', provider, type = '', template } = object.attributes;
  if (template !== undefined) return `@${template}`;
  if (standard === 'ocf' && provider === 'heartbeat') return type;
  return [standard, ...(provider === undefined ? [] : [provider]), type].join(':');
}

function showOperations(operations: XmlElement, options: ShowOptions): readonly string[] {
  const { id, 'id-ref': reference } = operations.attributes;
  const ops = childElements(operations, 'op').flatMap((op) => showOp(op, options));
  if (reference !== undefined) return [`operations $id-ref=${reference}`, ...ops];
  return id === undefined ? ops : [`operations $id=${id}`, ...ops];
}

function showOp(op: XmlElement, options: ShowOptions): readonly string[] {
  const attributes = Object.entries(op.attributes)
    .filter(([name]) => name !== 'name' && name !== 'id')
    .map(([name, value]) => formatNameValue(name, value));
  return [
    ['op', op.attributes['name'] ?? '', ...attributes].join(' '),
    ...showShellBlocks(
      op,
      { op_params: 'instance_attributes', op_meta: 'meta_attributes' },
      options,
    ),
  ];
}

export function showGroupOrClone(object: XmlElement, options: ShowOptions): readonly string[] {
  const command = object.name === 'master' ? 'ms' : object.name;
  const members = childElements(object)
    .filter(isCrmResourceElement)
    .map(({ attributes }) => attributes['id'] ?? '');
  return [
    [command, object.attributes['id'] ?? '', ...members, ...showDescription(object)].join(' '),
    ...showShellBlocks(object, RESOURCE_BLOCKS, options),
  ];
}

export function showNode(object: XmlElement, options: ShowOptions): readonly string[] {
  const { id = '', uname = '', type } = object.attributes;
  const name = type === undefined ? uname : `${uname}:${type}`;
  return [
    ['node', ...(id === uname ? [] : [`${id}:`]), name, ...showDescription(object)].join(' '),
    ...showShellBlocks(object, NODE_BLOCKS, options),
  ];
}

export function showPropertySet(
  command: string,
  object: XmlElement,
  options: ShowOptions,
): readonly string[] {
  const { id = '', 'id-ref': reference } = object.attributes;
  if (reference !== undefined) return [`${command} $id-ref=${reference}`];
  const rest = showAttributeSet(object, { ...options, referenced: new Set() });
  return [`${command} ${id}:`, ...rest];
}

export function showTag(object: XmlElement): readonly string[] {
  const objects = childElements(object, 'obj_ref').map(({ attributes }) => attributes['id'] ?? '');
  return [['tag', object.attributes['id'] ?? '', ...objects].join(' ')];
}

/** Formats the topology with one line per target, listing each target's levels in index order. */
export function showTopology(levels: readonly XmlElement[]): readonly string[] {
  const targets = new Map<string, XmlElement[]>();
  for (const level of levels) {
    const target = levelTarget(level);
    targets.set(target, [...(targets.get(target) ?? []), level]);
  }
  const lines = [...targets].map(([target, its]) =>
    [target, ...its.sort((a, b) => levelIndex(a) - levelIndex(b)).map(devicesOf)].join(' '),
  );
  return ['fencing_topology', ...lines];
}

export function levelTarget({ attributes }: XmlElement): string {
  const pattern = attributes['target-pattern'];
  if (pattern !== undefined) return `pattern:${pattern}`;
  const attribute = attributes['target-attribute'];
  if (attribute !== undefined) return `attr:${attribute}=${attributes['target-value'] ?? ''}`;
  return `${attributes['target'] ?? ''}:`;
}

export function levelIndex(level: XmlElement): number {
  return Number(level.attributes['index'] ?? '0');
}

function devicesOf(level: XmlElement): string {
  return level.attributes['devices'] ?? '';
}
