/** Runs one real daemon on loopback, shared by concurrent rows, and provides the operations that rows perform on it. */
import { eventually } from '@holdfast/base/test/eventually.js';
import { everyElement, parseXml } from '@holdfast/cib';
import { TestCluster } from '@holdfast/harness/cluster.js';
import type { TestNode } from '@holdfast/harness/node.js';
import type { Client } from '@holdfast/ipc';
import { type AgentCall, installRecordingAgent, recordedCalls } from './recording-agent.ts';

const NAME = 'haone';
const PROPERTIES = { 'stonith-enabled': 'false', 'start-failure-is-fatal': 'false' };

export type HistoryRecord = Readonly<Record<string, string>>;

export type OneNode = {
  /** The daemon's `--root` directory, which contains all files of the node. */
  readonly root: string;
  readonly client: Client;
  /** Adds a resource (see `primitive`) to the configuration, replacing any with the same ID. */
  readonly configure: (id: string, xml: string) => Promise<void>;
  /** Returns the `lrm_rsc_op` entries of a resource. */
  readonly history: (id: string) => Promise<readonly HistoryRecord[]>;
  /** Waits until a history entry such as `last_0` or `monitor_10000` is no longer pending, and returns it. */
  readonly result: (id: string, entry: string, operation?: string) => Promise<HistoryRecord>;
  /** Returns the calls that the recording agent has logged for a resource. */
  readonly calls: (id: string, action?: string) => readonly AgentCall[];
  readonly log: () => string;
};

type Shared = { users: number; readonly node: Promise<Started> };
type Started = { readonly node: OneNode; readonly close: () => Promise<void> };
const shared = new Map<string, Shared>();

/** Calls `act` with the node shared by `group`. The node starts for the first user and is stopped after the last. */
export async function withNode(
  act: (node: OneNode) => Promise<void>,
  group = 'rows',
): Promise<void> {
  const mine = shared.get(group) ?? { users: 0, node: start() };
  shared.set(group, mine);
  mine.users += 1;
  try {
    await act((await mine.node).node);
  } finally {
    mine.users -= 1;
    if (mine.users === 0) {
      shared.delete(group);
      await (await mine.node).close();
    }
  }
}

/** Calls `act` with a dedicated node, for rows that other rows' changes would disturb. */
export async function withOwnNode(act: (node: OneNode) => Promise<void>): Promise<void> {
  const { node, close } = await start();
  await act(node).finally(close);
}

async function start(): Promise<Started> {
  const cluster = new TestCluster({ names: [NAME] });
  const host = cluster.node(NAME);
  try {
    installRecordingAgent(host);
    await cluster.start();
    const client = await host.client();
    const node = nodeOf(client, host);
    await changeClusterCib(client, (xml) =>
      xml.replace(
        /<crm_config>.*<\/crm_config>|<crm_config\/>/s,
        `<crm_config>${properties()}</crm_config>`,
      ),
    );
    return { node, close: () => cluster.close() };
  } catch (cause) {
    await cluster.close();
    throw cause;
  }
}

function properties(): string {
  const set = 'cib-bootstrap-options';
  return `<cluster_property_set id="${set}">${pairs(set, PROPERTIES)}</cluster_property_set>`;
}

function nodeOf(client: Client, host: TestNode): OneNode {
  const history = async (id: string): Promise<readonly HistoryRecord[]> => {
    const answer = await client.call('cib.query', { section: 'status' });
    const parsed = answer.ok ? parseXml(answer.value.xml) : undefined;
    if (parsed?.ok !== true) return [];
    const found = [...everyElement(parsed.value)].find(
      ({ name, attributes }) => name === 'lrm_resource' && attributes['id'] === id,
    );
    return found === undefined
      ? []
      : [...everyElement(found)]
          .filter(({ name }) => name === 'lrm_rsc_op')
          .map((op) => op.attributes);
  };
  return {
    root: host.root,
    client,
    history,
    log: () => host.log(),
    configure: (id, xml) =>
      changeClusterCib(client, (cib) => {
        const bare = cib.replace(new RegExp(`<primitive id="${id}".*?</primitive>`, 's'), '');
        return bare
          .replace('<resources/>', '<resources></resources>')
          .replace('</resources>', () => `${xml}</resources>`);
      }),
    result: async (id, entry, operation) => {
      let found: HistoryRecord | undefined;
      await eventually(`${id} has a result as ${entry}`, async () => {
        found = (await history(id)).find((each) => each['id'] === `${id}_${entry}`);
        const isWanted = operation === undefined || found?.['operation'] === operation;
        return found !== undefined && found['rc-code'] !== '193' && isWanted;
      });
      return found ?? {};
    },
    calls: (id, action) =>
      recordedCalls(host, id).filter((call) => action === undefined || call.action === action),
  };
}

/**
 * Applies `edit` to the CIB. Rows change the configuration concurrently, so the change is retried if its base version
 * is stale.
 */
export async function changeClusterCib(
  client: Client,
  edit: (xml: string) => string,
): Promise<void> {
  await eventually('the change is based on the current version', async () => {
    const cib = await client.call('cib.query', {});
    if (!cib.ok) throw new Error(cib.fault.message);
    const { version, xml } = cib.value;
    const answer = await client.call('cib.replace', {
      base: version,
      xml: edit(xml),
      user: 'test',
    });
    if (!answer.ok && answer.fault.code !== 'stale') throw new Error(answer.fault.message);
    return answer.ok || answer.fault.message;
  });
}

type Parameters = Readonly<Record<string, string>>;
type OpText = Parameters & { readonly name: string };

type Primitive = {
  /** The attributes and the operation-specific parameters of each `<op>`. */
  readonly ops?: readonly (readonly [op: OpText, own?: Parameters])[];
  /** Defaults to the recording agent. */
  readonly agent?: string;
  readonly meta?: Parameters;
};

const NO_MONITOR: readonly [OpText] = [{ name: 'monitor', interval: '1h', enabled: 'false' }];

/** Returns the XML of a primitive resource. It has no default monitor, because the rows count the agent's calls. */
export function primitive(
  id: string,
  parameters: Parameters = {},
  { ops = [], agent = 'class="ocf" provider="test" type="rec"', meta = {} }: Primitive = {},
): string {
  const isMonitored = ops.some(([{ name }]) => name === 'monitor');
  const operations = (isMonitored ? ops : [...ops, NO_MONITOR]).map(([op, own = {}]) => {
    const key = `${id}-${op.name}-${op['interval'] ?? '0s'}`;
    const set = `<instance_attributes id="${key}-own">${pairs(`${key}-own`, own)}</instance_attributes>`;
    return `<op id="${key}" ${attributes({ interval: '0s', ...op })}>${set}</op>`;
  });
  const sets = Object.entries({ instance_attributes: parameters, meta_attributes: meta }).map(
    ([tag, values]) => `<${tag} id="${id}-${tag}">${pairs(`${id}-${tag}`, values)}</${tag}>`,
  );
  return `<primitive id="${id}" ${agent}>${sets.join('')}<operations>${operations.join('')}</operations></primitive>`;
}

function pairs(set: string, values: Parameters): string {
  return Object.entries(values)
    .map(([name, value]) => `<nvpair ${attributes({ id: `${set}-${name}`, name, value })}/>`)
    .join('');
}

function attributes(values: Parameters): string {
  return Object.entries(values)
    .map(([name, value]) => `${name}="${escape(value)}"`)
    .join(' ');
}

function escape(text: string): string {
  return text.replace(/[<>&"\n]/g, (character) => `&#${character.charCodeAt(0)};`);
}
