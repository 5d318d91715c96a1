/** A simulated cluster for the agent under test, consisting of this host, its peers and their attributes. */
import {
  attributeChangeFor,
  attributeRecords,
  type AttributeTable,
  changeAttributes,
  newestAttribute,
} from '@holdfast/attributes';
import { fail, nodeName, ok, type Result } from '@holdfast/base';
import {
  applyCibChange,
  changeChild,
  type Cib,
  cibChangeBetween,
  cibConfigurationElement,
  describeCibChangeConflict,
  firstChild,
  formatCibVersion,
  newXmlElement,
  parseXml,
  readCibElement,
  statusToXml,
  withAttributes,
  type XmlElement,
} from '@holdfast/cib';
import type { Methods, RpcAttributeUpdate, RpcFault } from '@holdfast/ipc';
import type { ToolCib } from '@holdfast/pacemaker-tools';

export type VirtualClusterOptions = {
  /** The node names, starting with this host. */
  readonly nodes: readonly string[];
  readonly resource: string;
};

type Answer<Name extends keyof Methods> = Result<Methods[Name]['result'], RpcFault>;

const UNREADABLE: RpcFault = { code: 'invalid', message: 'the new configuration cannot be read' };

export class VirtualCluster {
  readonly #options: VirtualClusterOptions;
  readonly #table: AttributeTable;
  #root: XmlElement;

  constructor(options: VirtualClusterOptions) {
    this.#options = options;
    this.#root = newCluster(options);
    const { status } = readCibElement(this.#root).cib;
    this.#table = {
      nodes: new Map(status.nodes.map((node) => [node.name, node])),
      attributes: new Map(),
    };
  }

  /** Returns the resource's promotion score on this node, whether the attribute is transient or permanent. */
  promotionScore(): string | undefined {
    const [node = ''] = this.#options.nodes;
    const name = `master-${this.#options.resource}`;
    const state = this.#table.nodes.get(nodeName(node));
    const transient = state === undefined ? null : newestAttribute(state, name);
    if (transient !== null) return transient;
    const entry = this.#read().configuration.nodes.find((each) => each.name === node);
    const pairs = entry?.attributes.flatMap(({ pairs: each }) => each) ?? [];
    return pairs.find((pair) => pair.name === name)?.value;
  }

  readCib(): ToolCib {
    const cib = this.#read();
    const root = changeChild(this.#root, 'status', () => statusToXml(cib.status));
    return { cib, root, configuration: firstChild(root, 'configuration') };
  }

  replaceCib({ base, xml }: Methods['cib.replace']['params']): Answer<'cib.replace'> {
    const { version } = this.#read();
    if (formatCibVersion(version) !== base)
      return fail({ code: 'stale', message: `the configuration is no longer at version ${base}` });
    const sent = parseXml(xml);
    const configuration = sent.ok ? firstChild(sent.value, 'configuration') : undefined;
    if (configuration === undefined) return fail(UNREADABLE);
    return this.#accept(configuration);
  }

  changeCib({ before, after }: Methods['cib.change']['params']): Answer<'cib.change'> {
    const [from, to] = [parseXml(before), parseXml(after)];
    if (!from.ok || !to.ok) return fail(UNREADABLE);
    const change = cibChangeBetween(from.value, to.value);
    const changed = applyCibChange(cibConfigurationElement(this.#root), change);
    if (changed.ok) return this.#accept(changed.value);
    return fail({ code: 'stale', message: describeCibChangeConflict(changed.fault) });
  }

  #accept(configuration: XmlElement): Answer<'cib.change'> {
    const { version } = this.#read();
    const changed = changeChild(this.#root, 'configuration', () => configuration);
    this.#root = withAttributes(changed, { epoch: String(version.epoch + 1) });
    const now = formatCibVersion(this.#read().version);
    return ok({ version: now, storedOn: [], durable: true, warnings: [] });
  }

  updateAttribute(update: RpcAttributeUpdate): Answer<'attribute.update'> {
    const { name, pattern = '', node, delayMs, delaysNewOnly = false, ...rest } = update;
    const change = attributeChangeFor(this.#table, {
      ...{ kind: 'set', value: rest.value },
      ...{ isPrivate: rest.isPrivate, isUtilization: rest.isUtilization },
      name: name === undefined ? { pattern } : { exact: name },
      node: node === undefined ? undefined : nodeName(node),
      // Dampening is not simulated, so the newest value applies immediately.
      delay: delayMs === undefined ? undefined : { ms: 0, isForNewNames: delaysNewOnly },
    });
    if (!change.ok) return fail({ code: 'invalid', message: change.fault });
    changeAttributes(this.#table, change.value);
    return ok({ outcome: '' });
  }

  queryAttributes({ name }: Methods['attribute.query']['params']): Answer<'attribute.query'> {
    const all = attributeRecords(this.#table);
    return ok({ attributes: all.filter((each) => name === undefined || each.name === name) });
  }

  #read(): Cib {
    const { cib } = readCibElement(this.#root);
    const nodes = cib.status.nodes.map((node) => this.#table.nodes.get(node.name) ?? node);
    return { ...cib, status: { ...cib.status, nodes } };
  }
}

function newCluster({ nodes, resource }: VirtualClusterOptions): XmlElement {
  const named = nodes.map((uname, index) => ({ id: String(index + 1), uname }));
  const primitive = newXmlElement('primitive', { id: resource, class: 'ocf', type: 'test' });
  const configuration = newXmlElement('configuration', {}, [
    newXmlElement('crm_config'),
    newXmlElement(
      'nodes',
      {},
      named.map((node) => newXmlElement('node', node)),
    ),
    newXmlElement('resources', {}, [primitive]),
    newXmlElement('constraints'),
  ]);
  const state = { in_ccm: 'true', crmd: 'online', join: 'member', expected: 'member' };
  const status = newXmlElement(
    'status',
    {},
    named.map((node) => newXmlElement('node_state', { ...node, ...state })),
  );
  const version = { admin_epoch: '0', epoch: '1', num_updates: '0' };
  const quorum = { 'have-quorum': '1', 'dc-uuid': '1' };
  return newXmlElement('cib', { ...version, ...quorum }, [configuration, status]);
}
