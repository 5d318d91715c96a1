/**
 * Turns an administrator's CIB into one with which a simulated cluster can start from nothing. Every change that can
 * affect the result is recorded as an assumption or a limitation.
 */
import { type NodeName, ownValue } from '@holdfast/base';
import {
  changeChild,
  type Cib,
  describeCibFault,
  ensureCibNodeEntry,
  everyElement,
  maskCibSecrets,
  metaOption,
  newXmlElement,
  parseBoolean,
  readCibElement,
  readConfiguration,
  verifyConfiguration,
  withChildren,
  type XmlElement,
} from '@holdfast/cib';
import type { ConfNode } from '@holdfast/corosync-conf';
import {
  changeCibSection,
  cibSectionElements,
  everyResourceElement,
  findResourceElement,
  mapElements,
  nvpairValue,
  removeCrmReferences,
  replaceXmlElement,
} from '@holdfast/crm-language';
import { shortListOf } from '../text.ts';
import { withAgentAttributes } from './runtime-state.ts';
import { servicesOf } from './services.ts';

export type Statements = { readonly assumptions: string[]; readonly limitations: string[] };

/** The ID of the resource that is added to a cluster without any. */
const PLACEHOLDER = 'example-service';

export function prepareCib(
  given: XmlElement,
  nodes: readonly ConfNode[],
  statements: Statements,
): XmlElement {
  const original: Cib = readCibElement(given).cib;
  let root = changeChild(maskCibSecrets(given), 'status', () => newXmlElement('status'));
  root = changeCibSection(root, 'alerts', (section) => withChildren(section, []));
  noteErrors(root, statements);
  root = withoutRemoteResources(root, statements);
  root = withNodes(root, nodes, statements);
  root = withoutTickets(root, statements);
  root = withoutMaintenance(root, statements);
  root = withPlaceholder(root, statements);
  root = withAgentAttributes(root, original, statements);
  noteUniqueClones(root, statements);
  if ([...everyElement(root)].some(({ name }) => name === 'date_expression'))
    statements.limitations.push(
      'Rules that depend on the date or time are evaluated for one arbitrary moment only.',
    );
  return root;
}

/** The cluster ignores the parts of a configuration that have errors, which the author may not expect. */
function noteErrors(cib: XmlElement, { limitations }: Statements): void {
  const errors = verifyConfiguration(cib).filter(({ severity }) => severity === 'error');
  const [first] = errors;
  if (first === undefined) return;
  const count =
    errors.length === 1 ? 'an error' : `${errors.length} errors, which "crm verify" lists`;
  limitations.push(
    `The configuration has ${count}, and the cluster ignores the affected parts: ${describeCibFault(first)}.`,
  );
}

function noteUniqueClones(cib: XmlElement, { limitations }: Statements): void {
  const ids = servicesOf(readConfiguration(cib).configuration)
    .filter(
      ({ isPromotable, meta }) =>
        isPromotable &&
        (parseBoolean(meta.get('globally-unique')) ?? metaOption(meta, 'clone-node-max') > 1),
    )
    .map(({ id }) => id);
  if (ids.length > 0)
    limitations.push(
      `The number of promoted instances is not checked for globally unique clones: ${shortListOf(ids)}.`,
    );
}

function idOf({ attributes }: XmlElement): string {
  return attributes['id'] ?? '';
}

function withoutRemoteResources(cib: XmlElement, { limitations }: Statements): XmlElement {
  const removed = everyResourceElement(cib).filter(
    (element) =>
      element.name === 'bundle' ||
      (element.attributes['provider'] === 'pacemaker' && element.attributes['type'] === 'remote') ||
      nvpairValue(element, 'meta_attributes', 'remote-node') !== undefined,
  );
  if (removed.length === 0) return cib;
  limitations.push(
    `Bundles, remote nodes and guest nodes are not analyzed: ${shortListOf(removed.map(idOf))}.`,
  );
  return removed.map(idOf).reduce((root, id) => {
    const element = findResourceElement(root, id);
    return element === undefined
      ? root
      : removeCrmReferences(replaceXmlElement(root, element, undefined), id).cib;
  }, cib);
}

/** Makes the nodes of the CIB match those of corosync.conf. */
function withNodes(
  cib: XmlElement,
  nodes: readonly ConfNode[],
  { limitations }: Statements,
): XmlElement {
  const names: readonly string[] = nodes.map(({ name }): NodeName => name);
  const foreign = cibSectionElements(cib, 'nodes').filter(
    ({ attributes }) => !names.includes(attributes['uname'] ?? ''),
  );
  const members = foreign.filter(({ attributes }) => attributes['type'] !== 'remote');
  if (members.length > 0) {
    const list = shortListOf(members.map(({ attributes }) => attributes['uname'] ?? ''));
    limitations.push(
      `The CIB has nodes that corosync.conf does not list, and they are not analyzed: ${list}.`,
    );
  }
  const kept = foreign.reduce((root, element) => replaceXmlElement(root, element, undefined), cib);
  return nodes.reduce(
    (root, { id, name }) => ensureCibNodeEntry(root, { id: String(id), name }),
    kept,
  );
}

function withoutTickets(cib: XmlElement, { limitations }: Statements): XmlElement {
  const tickets = cibSectionElements(cib, 'constraints').filter(
    ({ name }) => name === 'rsc_ticket',
  );
  if (tickets.length > 0)
    limitations.push('Tickets are not analyzed; every ticket is treated as granted.');
  return tickets.reduce((root, element) => replaceXmlElement(root, element, undefined), cib);
}

/** The settings that suspend management, by the element that contains them, with the value that suspends it. */
const SUSPENSIONS: Readonly<Record<string, Readonly<Record<string, boolean>>>> = {
  crm_config: { 'maintenance-mode': true, 'is-managed-default': false },
  node: { maintenance: true },
  meta_attributes: { maintenance: true, 'is-managed': false },
};

/** An unmanaged resource would never start in the simulation, so the cluster is analyzed as it is afterward. */
function withoutMaintenance(cib: XmlElement, { limitations }: Statements): XmlElement {
  const found = new Set<string>();
  const root = mapElements(cib, (owner) => {
    const values = ownValue(SUSPENSIONS, owner.name);
    if (values === undefined) return owner;
    const pairs = [...everyElement(owner)].filter(
      ({ name, attributes }) =>
        name === 'nvpair' &&
        (values[attributes['name'] ?? ''] ?? 'unrelated') === parseBoolean(attributes['value']),
    );
    for (const { attributes } of pairs)
      found.add(`${attributes['name'] ?? ''}=${attributes['value'] ?? ''}`);
    return pairs.reduce((element, pair) => replaceXmlElement(element, pair, undefined), owner);
  });
  if (found.size > 0)
    limitations.push(
      `The configuration sets ${shortListOf([...found])}. The cluster does not recover the affected resources until you remove the setting. The results show the cluster without it.`,
    );
  return root;
}

function withPlaceholder(cib: XmlElement, { assumptions }: Statements): XmlElement {
  if (servicesOf(readConfiguration(cib).configuration).length > 0) return cib;
  assumptions.push(
    `The cluster has no resource to analyze, so a monitored resource named ${PLACEHOLDER} was added.`,
  );
  const monitor = newXmlElement('op', {
    id: `${PLACEHOLDER}-monitor`,
    name: 'monitor',
    interval: '10s',
  });
  const stickiness = newXmlElement('nvpair', {
    id: `${PLACEHOLDER}-stickiness`,
    name: 'resource-stickiness',
    value: '100',
  });
  const primitive = newXmlElement(
    'primitive',
    { id: PLACEHOLDER, class: 'ocf', provider: 'holdfast', type: 'service' },
    [
      newXmlElement('meta_attributes', { id: `${PLACEHOLDER}-meta` }, [stickiness]),
      newXmlElement('operations', {}, [monitor]),
    ],
  );
  return changeCibSection(cib, 'resources', (section) =>
    withChildren(section, [...section.children, primitive]),
  );
}
