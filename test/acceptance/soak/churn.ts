/** The activities that the soak test repeats. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { crm } from '@holdfast/crm/test/support/crm.js';
import type { TestNode } from '@holdfast/harness/node.js';
import { send } from '@holdfast/web/test/support/https.js';

export type SoakNode = {
  readonly node: TestNode;
  readonly dashboardPort: number;
  readonly metricsPort: number;
  /** The headers of a dashboard session. */
  readonly headers: Readonly<Record<string, string>>;
};

export type Activity = {
  readonly everyMs: number;
  /** The rounds alternate between the nodes. */
  readonly run: (on: SoakNode, round: number) => Promise<void>;
};

/** `crashing` exits three seconds after each start. */
export const SOAK_CONFIGURATION = `
property stonith-enabled=false start-failure-is-fatal=false
primitive files ocf:holdfast:dummy op monitor interval=2s
primitive script ocf:heartbeat:Dummy op monitor interval=2s
group shop files script
primitive crashing ocf:holdfast:service params command="/bin/sleep 3.01" op monitor interval=1s
commit
`;

export async function runCrm({ socket }: TestNode, line: string, input?: string): Promise<string> {
  const { code, out, err } = await crm({ path: socket }, line.split(' '), input);
  if (code !== 0) throw new Error(`crm ${line} exited with code ${code}: ${err}`);
  return out;
}

async function updateAttributes({ node }: SoakNode, round: number): Promise<void> {
  const client = await node.client();
  const common = { node: node.name, lifetime: 'reboot', user: 'soak' } as const;
  for (const value of [String(round), null]) {
    const result = await client.call('node.attribute', { ...common, name: `job-${round}`, value });
    if (!result.ok) throw new Error(result.fault.message);
  }
}

async function replaceResource({ node }: SoakNode, round: number): Promise<void> {
  await runCrm(node, `configure primitive job${round} ocf:holdfast:dummy op monitor interval=2s`);
  if (round >= 1) await runCrm(node, `resource stop job${round - 1}`);
  if (round >= 4) await runCrm(node, `configure delete job${round - 4}`);
}

/** Leaves a response unread, a request incomplete and an event stream open. */
async function vanish({ node, dashboardPort, headers }: SoakNode): Promise<void> {
  const socket = connect(node.socket);
  await once(socket, 'connect');
  const request = JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'cluster.status', params: {} });
  socket.write(`${request}\n${request.slice(0, 20)}`, () => socket.destroy());
  const { status } = await send(dashboardPort, 'GET /api/events', { headers });
  if (status !== 200) throw new Error(`the event stream returned ${status}`);
}

async function scrape({ metricsPort }: SoakNode): Promise<void> {
  const text = await (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text();
  if (!text.includes('crashing')) throw new Error('the metrics do not list the resources');
}

export const ACTIVITIES: Readonly<Record<string, Activity>> = {
  moves: {
    everyMs: 10_000,
    run: async ({ node }) => {
      await runCrm(node, `resource move shop ${node.name}`);
    },
  },
  'attribute names': { everyMs: 1000, run: updateAttributes },
  'resource names': { everyMs: 10_000, run: replaceResource },
  'vanishing clients': { everyMs: 2000, run: vanish },
  scrapes: { everyMs: 2500, run: scrape },
};
