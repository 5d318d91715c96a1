/** Carries over the state that agents and past events create in a real cluster, and that a new simulated one lacks. */
import { epochMs } from '@holdfast/base';
import {
  type Cib,
  everyElement,
  instanceAttributesOf,
  mergeNvSets,
  metaOption,
  newXmlElement,
  type NodeEntry,
  readConfiguration,
  setNodeAttribute,
  withChildren,
  type XmlElement,
} from '@holdfast/cib';
import { changeCibSection, cibSectionElements } from '@holdfast/crm-language';
import { currentNode, readClusterStatus } from '@holdfast/status';
import type { LayoutDraft } from '../layout/draft.ts';
import { shortListOf } from '../text.ts';
import { type DesignPrimitive, servicesOf } from './services.ts';

type Statements = Pick<LayoutDraft, 'assumptions' | 'limitations'>;

/** Gives a fixed value to each node attribute that a constraint reads and that only an agent would set. */
export function withAgentAttributes(
  cib: XmlElement,
  original: Cib,
  statements: Statements,
): XmlElement {
  const { configuration } = readConfiguration(cib);
  const { nodes } = configuration;
  const healthy = new Map(servicesOf(configuration).flatMap(healthyAttributeOf));
  const current = (node: NodeEntry, name: string): string | undefined =>
    original.status.nodes.find((each) => each.name === node.name)?.transientAttributes[name];
  let root = cib;
  for (const name of ['standby', ...attributesInConstraints(cib)]) {
    const isPermanent =
      name !== 'standby' && nodes.some(({ attributes }) => mergeNvSets(attributes).has(name));
    if (isPermanent) continue;
    const values = nodes.flatMap((node) => {
      const value = current(node, name) ?? healthy.get(name);
      return value === undefined ? [] : [{ node: node.name, id: node.id, name, value }];
    });
    root = values.reduce(setNodeAttribute, root);
    if (name === 'standby') continue;
    const list = shortListOf(values.map(({ node, value }) => `${value} on ${node}`));
    statements.limitations.push(
      `Constraints read the node attribute ${name}, but no agent runs to update it. It is always ${values.length === 0 ? 'unset' : list}.`,
    );
  }
  return root;
}

function attributesInConstraints(cib: XmlElement): ReadonlySet<string> {
  const names = cibSectionElements(cib, 'constraints')
    .flatMap((constraint) => [...everyElement(constraint)])
    .flatMap(({ attributes }) => attributes['attribute'] ?? attributes['score-attribute'] ?? []);
  return new Set(names.filter((name) => !name.startsWith('#')));
}

/** Returns the attribute that a connectivity agent sets while the network works. */
function healthyAttributeOf({
  primitive,
}: DesignPrimitive): readonly (readonly [string, string])[] {
  const parameters = instanceAttributesOf(primitive);
  const multiplier = Number.parseInt(parameters.get('multiplier') ?? '1', 10) || 1;
  const name = parameters.get('name');
  if (primitive.agent.type === 'ethmonitor')
    return [[name ?? `ethmonitor-${parameters.get('interface') ?? ''}`, String(multiplier)]];
  if (!/^pingd?$/.test(primitive.agent.type)) return [];
  const hosts = (parameters.get('host_list') ?? '').trim().split(/\s+/).length;
  return [[name ?? 'pingd', String(multiplier * hosts)]];
}

/**
 * Makes each sticky resource start on the node on which it runs now. A score of 1 decides only between otherwise equal
 * nodes, and cannot move a sticky resource back after a failover.
 */
export function withCurrentPlacement(cib: XmlElement, original: Cib): XmlElement {
  if (original.status.nodes.length === 0) return cib;
  const { byId } = readClusterStatus(original, epochMs(0));
  const services = servicesOf(readConfiguration(cib).configuration);
  const preferences = services.flatMap(({ id, isCloned, meta }) => {
    const resource = byId.get(id);
    const node = resource === undefined ? undefined : currentNode(resource)?.name;
    if (node === undefined || isCloned || metaOption(meta, 'resource-stickiness') < 1) return [];
    return [
      newXmlElement('rsc_location', { id: `analysis-current-${id}`, rsc: id, node, score: '1' }),
    ];
  });
  return changeCibSection(cib, 'constraints', (section) =>
    withChildren(section, [...section.children, ...preferences]),
  );
}
