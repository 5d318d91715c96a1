/** Composes the CIB with its status section, for clients and tools. */
import {
  changeChild,
  childElements,
  setNvPair,
  type Cib,
  type Configuration,
  ensureCibNodeEntry,
  firstChild,
  formatCib,
  newXmlElement,
  readCibElement,
  readConfiguration,
  statusToXml,
  withAttributes,
  withChildren,
  type XmlElement,
  withRuleTimeZone,
} from '@holdfast/cib';
import { withoutMemberMarks } from '@holdfast/controller';
import type { ToolCib } from '@holdfast/pacemaker-tools';
import { type ApiAccess, visibleApiCib } from '../access/access.ts';
import { everyFenceDevice } from '@holdfast/fencing';

/** `root` is the document on disk, which has no status. */
export type CibReading = { readonly cib: Cib; readonly root: XmlElement };

export function composeCib({ cib, root }: CibReading, isWithStatus = true): XmlElement {
  const named = withAttributes(withoutMemberMarks(root), {
    'have-quorum': cib.quorate ? '1' : '0',
    ...(cib.dc === undefined ? {} : { 'dc-uuid': dcId(cib.dc, cib.status.nodes) }),
  });
  return changeChild(named, 'status', (none) => (isWithStatus ? statusToXml(cib.status) : none));
}

/**
 * Returns a decision's input as a document from which `crm simulate` can reproduce the decision. `status` is the text
 * of the status section. The document also includes scheduler input that is not in the stored configuration: members
 * without a node entry, watchdogs, and unfencing that an agent's metadata requires.
 */
export function decisionInputText(reading: CibReading, status: string, atMs: number): string {
  const { nodes, properties } = reading.cib.configuration;
  const written = readConfiguration(reading.root).configuration;
  const dated = { 'execution-date': String(Math.floor(atMs / 1000)) };
  let whole = withAttributes(composeCib(reading, false), dated);
  const names = new Set(written.nodes.map(({ name }) => name));
  for (const node of nodes) if (!names.has(node.name)) whole = ensureCibNodeEntry(whole, node);
  const ids = new Set(written.properties.map(({ id }) => id));
  const added = properties.filter(({ id }) => !ids.has(id)).map(propertySetToXml);
  if (added.length > 0)
    whole = changeChild(whole, 'configuration', (configuration) =>
      changeChild(configuration, 'crm_config', (section) =>
        withChildren(section, [...section.children, ...added]),
      ),
    );
  whole = withRuleTimeZone(whole, () => 'UTC');
  whole = withUnfencingOf(whole, written, reading.cib.configuration);
  const text = formatCib(changeChild(whole, 'status', () => newXmlElement('status')));
  return `${text.slice(0, text.lastIndexOf('  <status/>'))}${status}</cib>\n`;
}

function unfencingDeviceIds(configuration: Configuration): readonly string[] {
  return everyFenceDevice(configuration).flatMap(({ device }) =>
    device.isUnfencing === true ? [device.id] : [],
  );
}

function withUnfencingOf(cib: XmlElement, written: Configuration, used: Configuration): XmlElement {
  const explicit = unfencingDeviceIds(written);
  const implied = unfencingDeviceIds(used).filter((id) => !explicit.includes(id));
  if (implied.length === 0) return cib;
  const change = (element: XmlElement): XmlElement => {
    const { id = '' } = element.attributes;
    if (element.name !== 'primitive')
      return withChildren(element, childElements(element).map(change));
    const pair = { name: 'provides', value: 'unfencing' };
    return implied.includes(id)
      ? setNvPair(element, 'meta_attributes', `${id}-implied-unfencing`, pair)
      : element;
  };
  return changeChild(cib, 'configuration', (configuration) =>
    changeChild(configuration, 'resources', change),
  );
}

function propertySetToXml({ id, pairs }: Configuration['properties'][number]): XmlElement {
  const elements = pairs.map((pair) =>
    newXmlElement('nvpair', { id: pair.id, name: pair.name, value: pair.value }),
  );
  return newXmlElement('cluster_property_set', { id }, elements);
}

function dcId(
  name: string,
  nodes: readonly { readonly name: string; readonly id: string }[],
): string {
  return nodes.find((node) => node.name === name)?.id ?? name;
}

/** Returns the CIB for a tool. The XML document is built lazily, because most tools need only the parsed model. */
export function toolCib(reading: CibReading): ToolCib {
  let root: XmlElement | undefined;
  return {
    cib: reading.cib,
    get root() {
      root ??= composeCib(reading);
      return root;
    },
    configuration: firstChild(reading.root, 'configuration'),
  };
}

/** Like `toolCib`, but filters every part to remove anything that the caller may not see. */
export function toolCibFor(access: ApiAccess, reading: CibReading): ToolCib {
  if (access.kind === 'full') return toolCib(reading);
  const root = visibleApiCib(access, composeCib(reading)) ?? newXmlElement('cib');
  // These fields are not secret, but would be missing if ACLs hide the attributes of <cib>. Every change needs the
  // version.
  const { version, quorate, dc } = reading.cib;
  const cib = { ...readCibElement(root).cib, version, quorate, dc };
  return { cib, root, configuration: firstChild(root, 'configuration') };
}
