/** An in-memory two-node cluster that handles tool requests as the daemon would. */
import { ok } from '@holdfast/base';
import { changeChild, firstChild, formatXml, parseXml, readCibElement } from '@holdfast/cib';
import type { Answers } from './call.js';
import { changedConfiguration } from './one-cluster.js';

const DOCUMENT = `<cib admin_epoch="0" epoch="3" num_updates="0" have-quorum="1" dc-uuid="2">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes><node id="1" uname="node1"/><node id="2" uname="node2"/></nodes>
    <resources/><constraints/>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>`;

type Values = Record<string, string>;

export type FakeCluster = { readonly answers: Answers; readonly document: () => string };

/** Creates the cluster. `statuses` holds the initial transient attributes, by node. */
export function fakeCluster(statuses: Readonly<Record<string, Values>> = {}): FakeCluster {
  const parsed = parseXml(DOCUMENT);
  if (!parsed.ok) throw new Error('the test writes no XML');
  let root = parsed.value;
  const attributes = new Map<string, Values>();
  for (const [node, values] of Object.entries(statuses))
    for (const [name, value] of Object.entries(values))
      attributes.set(name, { ...attributes.get(name), [node]: value });
  const transient = (node: string): Values =>
    Object.fromEntries(
      [...attributes].flatMap(([name, values]) => {
        const value = values[node];
        return value === undefined ? [] : [[name, value]];
      }),
    );
  const answers: Answers = {
    'cib.read': () => {
      const { cib } = readCibElement(root);
      const nodes = cib.status.nodes.map((each) => ({
        ...each,
        transientAttributes: transient(each.name),
      }));
      const configuration = firstChild(root, 'configuration');
      return ok({ cib: { ...cib, status: { ...cib.status, nodes } }, root, configuration });
    },
    'cib.change': (change) => {
      const changed = changedConfiguration(root, change);
      if (!changed.ok) return changed;
      root = changeChild(root, 'configuration', () => changed.value);
      return ok({ version: '0.4.0', storedOn: [], durable: true, warnings: [] });
    },
    'attribute.update': ({ name = '', node = '', value }) => {
      const { [node]: before, ...others } = attributes.get(name) ?? {};
      const next = value === undefined ? before : value;
      attributes.set(
        name,
        next === undefined || next === null ? others : { ...others, [node]: next },
      );
      return ok({ outcome: '' });
    },
    'attribute.query': ({ name = '' }) => {
      const values = attributes.get(name);
      const record = { name, delayMs: 0, isPrivate: false, isUtilization: false };
      return ok({ attributes: values === undefined ? [] : [{ ...record, values }] });
    },
  };
  return { answers, document: () => formatXml(root) };
}
