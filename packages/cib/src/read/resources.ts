/** Reads resources: primitives with their templates, groups, clones and bundles. */
import { appendItem } from '@holdfast/base';
import type { Bundle, Clone, Group, NvSet, OpEntry, Primitive, Resource } from '../model/model.ts';
import {
  impliedPromotable,
  impliedNvSet,
  upgradeFenceParameters,
  upgradeMetaAttributes,
  upgradeOperationOptions,
} from './legacy.ts';
import { parseBoolean, parseRole } from '../model/literals.ts';
import {
  resolveIdRef,
  attributeFault,
  findUniqueElement,
  readOnce,
  type ReadContext,
} from './context.ts';
import { readNvSets } from './nvsets.ts';
import { mergeNvSets } from '../options/merge-nvsets.ts';
import { childElements, firstChild } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';

export function readResources(
  context: ReadContext,
  section: XmlElement | undefined,
): readonly Resource[] {
  if (section === undefined) return [];
  const resources: Resource[] = [];
  for (const child of childElements(section)) {
    if (child.name === 'template') continue;
    const resource = readResourceOnce(context, child);
    if (resource !== undefined) resources.push(resource);
  }
  return resources;
}

const readResourceOnce = readOnce(new WeakMap<XmlElement, Resource>(), readResource);

function readResource(context: ReadContext, element: XmlElement): Resource | undefined {
  if ((element.attributes['id'] ?? '') === '') {
    context.faults.push(attributeFault(element, 'id', 'is missing'));
    return undefined;
  }
  switch (element.name) {
    case 'primitive':
      return readPrimitive(context, element);
    case 'group':
      return readGroup(context, element);
    case 'clone':
    case 'master':
      return readClone(context, element);
    case 'bundle':
      return readBundle(context, element);
    default:
      context.faults.push(
        attributeFault(element, '', `<${element.name}> is not a valid resource type`),
      );
      return undefined;
  }
}

function base(
  context: ReadContext,
  element: XmlElement,
): Pick<Primitive, 'id' | 'description' | 'meta' | 'instance'> {
  return {
    id: element.attributes['id'] ?? '',
    description: element.attributes['description'],
    meta: upgradeMetaAttributes(readNvSets(context, element, 'meta_attributes')),
    instance: readNvSets(context, element, 'instance_attributes'),
  };
}

/** Agent classes that were removed in schema 4.0 (A1.1.3). */
const GONE_CLASSES: readonly string[] = ['nagios', 'upstart'];

/**
 * Reads a primitive and merges it with its template. The template's sets come first, so that the primitive's own take
 * precedence (A1.5.2).
 */
function readPrimitive(context: ReadContext, element: XmlElement): Primitive | undefined {
  const templateId = element.attributes['template'];
  const template =
    templateId === undefined ? undefined : findUniqueElement(context, 'template', templateId);
  if (templateId !== undefined && template === undefined) {
    context.faults.push(attributeFault(element, 'template', 'there is no template with this id'));
    return undefined;
  }
  const agent = readAgent(context, element, template ?? element);
  if (agent === undefined) return undefined;
  const instance = readLayers(context, element, template, 'instance_attributes');
  const meta = readLayers(context, element, template, 'meta_attributes');
  const operations = mergeOperations(
    readOperations(context, element),
    template === undefined ? [] : readOperations(context, template),
  );
  const { id = '', description } = element.attributes;
  return {
    kind: 'primitive',
    id,
    description,
    meta: impliedRequires(id, operations, upgradeMetaAttributes(meta)),
    instance: agent.class === 'stonith' ? upgradeFenceParameters(instance) : instance,
    agent,
    template: templateId,
    operations,
    utilization: readLayers(context, element, template, 'utilization'),
  };
}

function readLayers(
  context: ReadContext,
  element: XmlElement,
  template: XmlElement | undefined,
  tag: string,
): readonly NvSet[] {
  const own = readNvSets(context, element, tag);
  return template === undefined ? own : [...readNvSets(context, template, tag), ...own];
}

/**
 * Reads the agent from `source`. If the primitive has a template, `source` is the template, which alone determines
 * the agent.
 */
function readAgent(
  context: ReadContext,
  element: XmlElement,
  source: XmlElement,
): Primitive['agent'] | undefined {
  const { class: standard, provider = '', type } = source.attributes;
  if (standard === undefined || type === undefined) {
    context.faults.push(
      attributeFault(element, standard === undefined ? 'class' : 'type', 'is missing'),
    );
    return undefined;
  }
  if (GONE_CLASSES.includes(standard)) {
    context.faults.push(
      attributeFault(element, 'class', 'this agent class is no longer supported'),
    );
    return undefined;
  }
  if (standard === 'ocf' && provider === '') {
    context.faults.push(
      attributeFault(element, 'provider', 'is missing; class ocf requires a provider'),
    );
  }
  return { class: standard, provider, type };
}

/**
 * Converts a legacy `requires` on a start or promote operation to a resource meta-attribute, placed before the
 * resource's other sets.
 */
function impliedRequires(
  id: string,
  operations: readonly OpEntry[],
  sets: readonly NvSet[],
): readonly NvSet[] {
  for (const { name, options, meta } of operations) {
    if (name !== 'start' && name !== 'promote') continue;
    const inMeta = meta.flatMap(({ pairs }) => pairs).find((pair) => pair.name === 'requires');
    const requires = options['requires'] ?? inMeta?.value;
    if (requires !== undefined) return [impliedNvSet(`${id}-requires`, { requires }), ...sets];
  }
  return sets;
}

/**
 * Merges operations. A primitive's operation replaces the template's operation with the same name and role (A1.5.2).
 */
function mergeOperations(
  own: readonly OpEntry[],
  inherited: readonly OpEntry[],
): readonly OpEntry[] {
  if (inherited.length === 0) return own;
  const keys = new Set(own.map(replacedBy));
  return [...own, ...inherited.filter((op) => !keys.has(replacedBy(op)))];
}

function replacedBy({ name, role }: OpEntry): string {
  const parsed = parseRole(role);
  return parsed === 'Promoted' || parsed === 'Stopped' ? `${name} ${parsed}` : name;
}

function readOperations(context: ReadContext, element: XmlElement): readonly OpEntry[] {
  const holder = firstChild(element, 'operations');
  const target = holder === undefined ? undefined : resolveIdRef(context, holder);
  if (target === undefined) return [];
  let operations: readonly OpEntry[] = [];
  for (const op of childElements(target, 'op')) {
    operations = appendItem(operations, readOperation(context, op));
  }
  return operations;
}

function readOperation(context: ReadContext, op: XmlElement): OpEntry {
  const { id = '', name = '', interval = '0', role, ...options } = op.attributes;
  const { instance, meta } = upgradeOperationOptions(
    readNvSets(context, op, 'instance_attributes'),
    readNvSets(context, op, 'meta_attributes'),
  );
  return { id, name, interval, role, options, instance, meta };
}

function readGroup(context: ReadContext, element: XmlElement): Group | undefined {
  const members: Primitive[] = [];
  for (const child of childElements(element, 'primitive')) {
    const member = readPrimitive(context, child);
    if (member !== undefined) members.push(member);
  }
  if (members.length === 0) {
    context.faults.push(attributeFault(element, '', 'a group needs at least one primitive'));
    return undefined;
  }
  return { kind: 'group', ...base(context, element), members };
}

function readClone(context: ReadContext, element: XmlElement): Clone | undefined {
  const inner = childElements(element).find(
    (child) => child.name === 'primitive' || child.name === 'group',
  );
  const child =
    inner === undefined
      ? undefined
      : inner.name === 'group'
        ? readGroup(context, inner)
        : readPrimitive(context, inner);
  if (child === undefined) {
    context.faults.push(attributeFault(element, '', 'a clone must contain a primitive or a group'));
    return undefined;
  }
  const own = base(context, element);
  const isMaster = element.name === 'master';
  const meta = isMaster ? [impliedPromotable(own.id), ...own.meta] : own.meta;
  const promotable = mergeNvSets(meta).get('promotable');
  return { kind: 'clone', ...own, meta, promotable: parseBoolean(promotable) === true, child };
}

const ENGINES = ['docker', 'podman'];

function readBundle(context: ReadContext, element: XmlElement): Bundle | undefined {
  const container = childElements(element).find((child) => ENGINES.includes(child.name));
  if (container === undefined) {
    context.faults.push(attributeFault(element, '', 'a bundle needs a docker or podman element'));
    return undefined;
  }
  const inner = firstChild(element, 'primitive');
  return {
    kind: 'bundle',
    ...base(context, element),
    engine: container.name,
    container: modernContainer(container.attributes),
    network: firstChild(element, 'network'),
    storage: firstChild(element, 'storage'),
    child: inner === undefined ? undefined : readPrimitive(context, inner),
  };
}

function modernContainer({
  masters,
  ...container
}: Readonly<Record<string, string>>): Bundle['container'] {
  return masters === undefined ? container : { 'promoted-max': masters, ...container };
}
