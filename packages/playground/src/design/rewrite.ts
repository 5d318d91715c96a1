/**
 * Builds the playground's CIB from the user's. Only the listed sections, elements and options are copied. Agent
 * parameters, which hold the addresses, paths and scripts, are copied only for the resources that run unchanged.
 */
import {
  changeSection,
  childElements,
  type CibOption,
  CLUSTER_PROPERTIES,
  emptyCib,
  findOption,
  firstChild,
  META_ATTRIBUTES,
  newXmlElement,
  OP_ATTRIBUTES,
  withChildren,
  type XmlElement,
} from '@holdfast/cib';
import { PlaygroundRefusal } from '../refusal.ts';
import { ElementCopier } from './copies.ts';
import type { AgentParameters } from './models.ts';

export type Replacement = {
  readonly agent: { readonly class: string; readonly provider?: string; readonly type: string };
  /** Undefined if the resource keeps its own parameters. */
  readonly parameters: AgentParameters | undefined;
  readonly description: string;
};

export const STAND_IN = { class: 'ocf', provider: 'playground', type: 'stand-in' } as const;

/** These options refer to other hosts, to this host's files and users, or to the original cluster. */
const OMITTED_OPTION =
  /^(remote-.*|container|(shared|local)-files|service-check.*|trace_ra|enable-acl|have-watchdog|fenc(e|ing)-reaction|cluster-(name|infrastructure)|dc-version)$/;

type Rewrite = {
  readonly copier: ElementCopier;
  readonly templates: readonly XmlElement[];
  readonly replacements: ReadonlyMap<string, Replacement>;
};

/** `replacements` must have an entry for every primitive. */
export function rewriteCib(cib: XmlElement, replacements: Rewrite['replacements']): XmlElement {
  const original = firstChild(cib, 'configuration') ?? newXmlElement('configuration');
  const copier = new ElementCopier(original);
  const section = (name: string): readonly XmlElement[] =>
    childElements(copier.expand(firstChild(original, name) ?? newXmlElement(name)));
  const resources = section('resources');
  const templates = resources.filter(({ name }) => name === 'template');
  const rewrite = { copier, templates, replacements };
  const sections = {
    crm_config: keepOptions(section('crm_config'), CLUSTER_PROPERTIES, 'cluster_property_set'),
    nodes: section('nodes'),
    resources: resources.flatMap((each) => rewriteResource(rewrite, each, [])),
    constraints: section('constraints'),
    'fencing-topology': section('fencing-topology'),
    tags: section('tags'),
    rsc_defaults: keepOptions(section('rsc_defaults'), META_ATTRIBUTES),
    op_defaults: keepOptions(section('op_defaults'), OP_ATTRIBUTES),
  };
  return Object.entries(sections)
    .filter(([, children]) => children.length > 0)
    .reduce(
      (root, [name, children]) => changeSection(root, name, (old) => withChildren(old, children)),
      emptyCib(),
    );
}

function keepOptions(
  elements: readonly XmlElement[],
  known: readonly CibOption[],
  setName = 'meta_attributes',
): readonly XmlElement[] {
  const isKept = ({ name: tag, attributes: { name = '' } }: XmlElement): boolean =>
    tag === 'rule' || (findOption(known, name) !== undefined && !OMITTED_OPTION.test(name));
  return elements
    .filter(({ name }) => name === setName)
    .map((set) => withChildren(set, childElements(set).filter(isKept)))
    .filter((set) => firstChild(set, 'nvpair') !== undefined);
}

/** `inherited` holds the parameter sets of the enclosing group and clone. */
function rewriteResource(
  rewrite: Rewrite,
  element: XmlElement,
  inherited: readonly XmlElement[],
): readonly XmlElement[] {
  const {
    name,
    attributes: { id = '' },
  } = element;
  const children = childElements(element);
  if (name === 'bundle')
    throw new PlaygroundRefusal(`${id} is a bundle, which the playground cannot run; remove it`);
  if (name === 'primitive') return [rewritePrimitive(rewrite, element, inherited)];
  if (name === 'template') return [newXmlElement(name, { id, ...STAND_IN }, settingsIn(children))];
  if (!['group', 'clone', 'master'].includes(name)) return [];
  const sets = [...inherited, ...childElements(element, 'instance_attributes')];
  const members = children.flatMap((child) => rewriteResource(rewrite, child, sets));
  return [newXmlElement(name, { id }, [...settingsIn(children), ...members])];
}

/** Every template becomes a stand-in, so a primitive with another agent gets a copy of its template's settings. */
function rewritePrimitive(
  { copier, templates, replacements }: Rewrite,
  element: XmlElement,
  inherited: readonly XmlElement[],
): XmlElement {
  const { id = '', template } = element.attributes;
  const replacement = replacements.get(id);
  if (replacement === undefined) throw new PlaygroundRefusal(`the primitive "${id}" is not valid`);
  const { agent, parameters } = replacement;
  const keepsTemplate = template !== undefined && agent === STAND_IN;
  const ofTemplate = templates
    .filter(({ attributes }) => !keepsTemplate && attributes['id'] === template)
    .flatMap((each) => childElements(each));
  // Among sets with the same score, the last takes precedence.
  const copies = [...inherited, ...ofTemplate].map((each) => copier.duplicate(each));
  const children = [...copies, ...childElements(element)];
  const newSet = (tag: string, values: AgentParameters): XmlElement =>
    newXmlElement(
      tag,
      { id: copier.freshId(`${id}-${tag}`) },
      Object.entries(values).map(([name, value]) =>
        newXmlElement('nvpair', { id: copier.freshId(`${id}-${tag}-${name}`), name, value }),
      ),
    );
  const contents =
    parameters === undefined
      ? [
          ...children.filter(({ name }) => name === 'instance_attributes'),
          // The nodes share one host, so the standby sees the ports of the running service.
          newSet('meta_attributes', { 'harmless-warnings': 'port-in-use' }),
          ...settingsIn(children, true),
        ]
      : [newSet('instance_attributes', parameters), ...settingsIn(children)];
  return newXmlElement('primitive', keepsTemplate ? { id, template } : { id, ...agent }, contents);
}

/** Returns the meta-attributes, the utilization and the operations. A primitive's operation overrides its template's. */
function settingsIn(children: readonly XmlElement[], isReal = false): readonly XmlElement[] {
  const [own = [], ofTemplate = []] = children
    .filter(({ name }) => name === 'operations')
    .map((each) => childElements(each, 'op'))
    .reverse();
  const key = ({ attributes: { name = '', role = '' } }: XmlElement): string => `${name} ${role}`;
  const operations = [...own, ...ofTemplate.filter((op) => !own.map(key).includes(key(op)))].map(
    (op) => (isReal ? op : withChildren(op, keepOptions(childElements(op), OP_ATTRIBUTES))),
  );
  return [
    ...keepOptions(children, META_ATTRIBUTES),
    ...children.filter(({ name }) => name === 'utilization'),
    ...(operations.length === 0 ? [] : [newXmlElement('operations', {}, operations)]),
  ];
}
