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
import { type ClusterResource, primitivesOf, readClusterStatus } from '@holdfast/status';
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
 * Ties each sticky or promoted resource to the node on which it serves now. `pins` are the IDs of the added
 * constraints, which the simulation removes before the first failure so that they cannot cause a failback.
 */
export function withCurrentPlacement(
  cib: XmlElement,
  original: Cib,
): { readonly root: XmlElement; readonly pins: readonly string[] } {
  if (original.status.nodes.length === 0) return { root: cib, pins: [] };
  const { byId } = readClusterStatus(original, epochMs(0));
  const services = servicesOf(readConfiguration(cib).configuration);
  const pins = new Map<string, XmlElement>();
  for (const { top, isCloned, isPromotable, meta } of services) {
    const isSticky = !isCloned && metaOption(meta, 'resource-stickiness') > 0;
    const [node, other] = isPromotable || isSticky ? servingNodes(byId.get(top)) : [];
    if (node === undefined || other !== undefined) continue;
    const id = `analysis-current-${top}`;
    const role = isPromotable ? 'Promoted' : 'Started';
    pins.set(id, newXmlElement('rsc_location', { id, rsc: top, role, node, score: 'INFINITY' }));
  }
  const root = changeCibSection(cib, 'constraints', (section) =>
    withChildren(section, [...section.children, ...pins.values()]),
  );
  return { root, pins: [...pins.keys()] };
}

function servingNodes(top: ClusterResource | undefined): readonly string[] {
  const serving = (top === undefined ? [] : primitivesOf(top)).filter(
    ({ role }) => top?.isPromotable !== true || role === 'Promoted',
  );
  return [...new Set(serving.flatMap(({ active }) => active.map(({ name }) => name)))];
}
