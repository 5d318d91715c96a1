/** Reads a complete CIB: the document, its version, and the typed configuration and status. */
import { fail, type NodeName, nodeName, ok, type Result, ZERO_SCORE } from '@holdfast/base';
import type { CibFault } from '../fault.ts';
import type { Configuration, FencingLevel, NodeEntry, CibVersion } from '../model/model.ts';
import { upgradeProperties } from './legacy.ts';
import { parseBoolean } from '../model/literals.ts';
import { attributeFault, type ReadContext, newReadContext, readScoreAttribute } from './context.ts';
import { readAlerts } from './alerts.ts';
import { pingNodeConstraint, readConstraints } from './constraints.ts';
import { readNvSets } from './nvsets.ts';
import { readResources } from './resources.ts';
import { type ExtractedHistories, readResourceHistory, readCibStatus } from './status.ts';
import type { ResourceHistory, CibStatus } from '../model/status-model.ts';
import { readCibVersion } from '../model/version.ts';
import { parseXml, type XmlFault } from '../xml/parse.ts';
import { childElements, firstChild } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';
import { mergeNvSets } from '../options/merge-nvsets.ts';
import { TIME_ZONE_PROPERTY } from '../rules/time-zone.ts';

/** The complete input of a scheduler decision. */
export type Cib = {
  /** The attributes of the `<cib>` element. */
  readonly attributes: XmlElement['attributes'];
  readonly version: CibVersion;
  readonly configuration: Configuration;
  readonly status: CibStatus;
  readonly quorate: boolean;
  readonly dc: NodeName | undefined;
};

export type CibReadFault =
  | ({ readonly kind: 'not-xml' } & XmlFault)
  | { readonly kind: 'not-a-cib'; readonly found: string };

export function describeCibReadFault(fault: CibReadFault): string {
  switch (fault.kind) {
    case 'not-xml':
      return `line ${fault.line}, column ${fault.column}: ${fault.what}`;
    case 'not-a-cib':
      return `the root element is <${fault.found}>, expected <cib>`;
  }
}

export type CibDocument = {
  readonly cib: Cib;
  /**
   * The document, possibly without the histories in its status section. `cib` holds no reference to the document and
   * therefore does not keep the document in memory.
   */
  readonly root: XmlElement;
  readonly faults: readonly CibFault[];
};

export function readCib(text: string): Result<CibDocument, CibReadFault> {
  const histories = new Map<XmlElement, readonly ResourceHistory[]>();
  const extract = { name: 'lrm_resource', inside: 'lrm_resources', read: readResourceHistory };
  const parsed = parseXml(text, undefined, { ...extract, into: histories });
  if (!parsed.ok) return fail({ kind: 'not-xml', ...parsed.fault });
  const root = parsed.value;
  if (root.name !== 'cib') return fail({ kind: 'not-a-cib', found: root.name });
  return ok(readCibElement(root, histories));
}

/** Like `readCib`, but for a `<cib>` element that is already parsed. */
export function readCibElement(root: XmlElement, histories?: ExtractedHistories): CibDocument {
  const { configuration, faults } = readConfiguration(root);
  const dc = root.attributes['dc-uuid'];
  const cib = {
    attributes: root.attributes,
    version: readCibVersion(root),
    configuration,
    status: readCibStatus(root, histories),
    quorate: parseBoolean(root.attributes['have-quorum']) ?? false,
    dc: configuration.nodes.find(({ id }) => id === dc)?.name,
  };
  return { cib, root, faults };
}

type ReadConfiguration = {
  readonly configuration: Configuration;
  readonly faults: readonly CibFault[];
};

const known = new WeakMap<XmlElement, ReadConfiguration>();

/**
 * Reads the configuration of a `<cib>`. Invalid parts are skipped and reported. The result is cached, so verifying,
 * simulating and storing the same configuration reads it only once.
 */
export function readConfiguration(cib: XmlElement): ReadConfiguration {
  const section = firstChild(cib, 'configuration');
  const place = section ?? cib;
  const read = known.get(place) ?? readSections(section, newReadContext(place));
  known.set(place, read);
  return read;
}

/** Reads the time zone ahead of the rules that need it. A set that has a rule cannot define it. */
function readTimeZone(
  section: XmlElement | undefined,
  context: ReadContext,
): Pick<Configuration, 'timeZone'> {
  const sets = readNvSets(
    { ...context, faults: [] },
    firstChild(section, 'crm_config'),
    'cluster_property_set',
  );
  const timeZone = mergeNvSets(sets).get(TIME_ZONE_PROPERTY);
  return timeZone === undefined ? {} : { timeZone };
}

function readSections(section: XmlElement | undefined, plain: ReadContext): ReadConfiguration {
  const zone = readTimeZone(section, plain);
  const context = { ...plain, ...zone };
  const below = (name: string): XmlElement | undefined => firstChild(section, name);
  const modern = upgradeProperties(
    readNvSets(context, below('crm_config'), 'cluster_property_set'),
  );
  const nodes = readNodes(context, below('nodes'));
  const configuration: Configuration = {
    properties: bootstrapFirst(modern.properties),
    ...zone,
    resourceDefaults: [
      ...modern.resourceDefaults,
      ...readNvSets(context, below('rsc_defaults'), 'meta_attributes'),
    ],
    opDefaults: [
      ...modern.opDefaults,
      ...readNvSets(context, below('op_defaults'), 'meta_attributes'),
    ],
    nodes: nodes.map((node) => (node.kind === 'ping' ? { ...node, kind: 'member' } : node)),
    resources: readResources(context, below('resources')),
    constraints: [
      ...readConstraints(context, below('constraints')),
      ...nodes
        .filter(({ kind }) => kind === 'ping')
        .map(({ id, name }) => pingNodeConstraint(id, name)),
    ],
    fencingLevels: readLevels(context, below('fencing-topology')),
    tags: readTags(below('tags')),
    alerts: readAlerts(context, below('alerts')),
  };
  return { configuration, faults: context.faults };
}

function bootstrapFirst(sets: Configuration['properties']): Configuration['properties'] {
  const isFirst = ({ id }: { readonly id: string }): boolean => id === 'cib-bootstrap-options';
  return [...sets.filter(isFirst), ...sets.filter((set) => !isFirst(set))];
}

function readNodes(context: ReadContext, section: XmlElement | undefined): readonly NodeEntry[] {
  if (section === undefined) return [];
  const nodes: NodeEntry[] = [];
  for (const child of childElements(section, 'node')) {
    const { id, uname, type } = child.attributes;
    if (id === undefined || uname === undefined || uname === '') {
      context.faults.push(attributeFault(child, id === undefined ? 'id' : 'uname', 'is missing'));
      continue;
    }
    nodes.push({
      id,
      name: nodeName(uname),
      kind: type === 'remote' || type === 'ping' ? type : 'member',
      ...(child.attributes['score'] === undefined
        ? {}
        : { score: readScoreAttribute(context, child, 'score') ?? ZERO_SCORE }),
      attributes: readNvSets(context, child, 'instance_attributes'),
      utilization: readNvSets(context, child, 'utilization'),
    });
  }
  return nodes;
}

/** The highest fencing level. Pacemaker never tries higher levels either. */
const LEVEL_MAX = 9;

function readLevels(
  context: ReadContext,
  section: XmlElement | undefined,
): readonly FencingLevel[] {
  if (section === undefined) return [];
  const levels: FencingLevel[] = [];
  for (const child of childElements(section, 'fencing-level')) {
    const { attributes } = child;
    const target = readTarget(attributes);
    const index = Number(attributes['index'] ?? '');
    if (target === undefined || !Number.isInteger(index) || index < 1 || index > LEVEL_MAX) {
      const what =
        target === undefined ? 'specifies no target' : `expected a level from 1 to ${LEVEL_MAX}`;
      context.faults.push(attributeFault(child, target === undefined ? 'target' : 'index', what));
      continue;
    }
    levels.push({
      id: attributes['id'] ?? '',
      target,
      index,
      devices: (attributes['devices'] ?? '')
        .split(',')
        .map((device) => device.trim())
        .filter((device) => device !== ''),
    });
  }
  return levels;
}

function readTarget(
  attributes: Readonly<Record<string, string>>,
): FencingLevel['target'] | undefined {
  const { target, 'target-pattern': pattern, 'target-attribute': attribute } = attributes;
  if (target !== undefined && target !== '') return { kind: 'name', name: nodeName(target) };
  if (pattern !== undefined) return { kind: 'pattern', pattern };
  if (attribute === undefined) return undefined;
  return { kind: 'attribute', attribute, value: attributes['target-value'] ?? '' };
}

function readTags(section: XmlElement | undefined): ReadonlyMap<string, readonly string[]> {
  const tags = new Map<string, readonly string[]>();
  for (const child of section === undefined ? [] : childElements(section, 'tag')) {
    const ids = childElements(child, 'obj_ref').map((each) => each.attributes['id'] ?? '');
    tags.set(child.attributes['id'] ?? '', ids);
  }
  return tags;
}
