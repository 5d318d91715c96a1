/** Two real servers on this host, each with an address of its own, and a cluster that consists of its attributes. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type AgentContext, hostAgentContext, type Outcome, type Ran } from '@holdfast/agent';
import { processHost } from '@holdfast/agent/process';
import { type AgentTestHost, createAgentTestHost } from '@holdfast/agent/test-host';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { agent } from '@holdfast/postgres';

const PORT = 5561;
const ADDRESSES = { haone: '127.0.0.2', hatwo: '127.0.0.3' } as const;
const RESOURCE = 'db';
const PASSWORD = 'a "quoted" one';

export type NodeName = keyof typeof ADDRESSES;
export const NODE_NAMES: readonly NodeName[] = ['haone', 'hatwo'];

/** What members agree on. After a split there are two of them. */
export type FakeCluster = { readonly host: AgentTestHost; readonly members: Set<string> };

export class RealPair {
  readonly folder = mkdtempSync(join(tmpdir(), 'holdfast-postgres-'));
  readonly logged: string[] = [];
  readonly parameters: Readonly<Record<string, string>>;

  constructor(parameters: Readonly<Record<string, string>>) {
    const addresses = NODE_NAMES.map((name) => `${name}:${ADDRESSES[name]}`).join(' ');
    this.parameters = {
      ...{ create_on: 'haone', password: PASSWORD, port: String(PORT), addresses },
      ...parameters,
    };
  }

  async open(): Promise<void> {
    // Saving diverged data flushes the whole file system: what a build has left unwritten must not count then.
    await runProgram(['sync', '--file-system', this.folder]);
    await this.#must(['chown', 'postgres', this.folder]);
    for (const name of NODE_NAMES)
      await this.#must(['install', '-d', '-o', 'postgres', join(this.folder, name)]);
  }

  async close(clusters: readonly FakeCluster[]): Promise<void> {
    for (const name of NODE_NAMES)
      for (const cluster of clusters) await this.ask(cluster, name, 'stop');
    rmSync(this.folder, { recursive: true, force: true });
  }

  /** For a test that has waited in vain: what the agents and servers have said, and what still runs. */
  async diagnostics(): Promise<string> {
    const script =
      'tail -n 15 "$0"/*/main.log; ps -u postgres -o stat,etime,wchan:20,args | cut -c -160';
    const { out } = await runProgram(['sh', '-c', script, this.folder]);
    return [...this.logged, out].join('\n');
  }

  data(node: NodeName): string {
    return join(this.folder, node, 'main');
  }

  ask(
    cluster: FakeCluster,
    node: NodeName,
    task: string,
    told: Readonly<Record<string, string>> = {},
  ): Promise<Outcome> {
    const meta = { CRM_meta_on_node: node, CRM_meta_interval: task === 'monitor' ? '2000' : '0' };
    const parameters = { ...this.parameters, ...meta, ...told, pgdata: this.data(node) };
    return agent.perform({ task, resource: RESOURCE, parameters }, this.#world(cluster, node));
  }

  /** By the server's own address, as a client does. */
  async sql(node: NodeName, sql: string, port = PORT): Promise<string> {
    const connection = `host=${ADDRESSES[node]} port=${port} user=postgres dbname=postgres`;
    const words = ['--no-psqlrc', '--tuples-only', '--no-align', '--quiet'];
    const command = ['psql', ...words, `--dbname=${connection}`, `--command=${sql}`];
    return this.#must(command, { ...process.env, PGPASSWORD: PASSWORD });
  }

  async #must(command: readonly string[], env = process.env): Promise<string> {
    const { code, out, err } = await runProgram(command, { env });
    if (code !== 0) throw new Error(`${command.join(' ')}: ${err}`);
    return out.trim();
  }

  #world(cluster: FakeCluster, node: NodeName): AgentContext {
    const stateFolder = join(this.folder, node, 'state');
    const real = hostAgentContext(processHost, {
      env: { PATH: process.env['PATH'] },
      stateFolder,
      log: (severity, text) => {
        this.logged.push(`${node} ${severity}: ${text}`);
      },
    });
    // Both have the same port, so each needs an address and a folder for its socket.
    const own = `-c listen_addresses=${ADDRESSES[node]} -c unix_socket_directories=${join(this.folder, node)}`;
    const placed = (words: readonly string[]): readonly string[] =>
      words.map((word) => word.replace(' -c hot_standby=on', ` ${own} -c hot_standby=on`));
    return {
      ...real,
      run: (command, options) =>
        answerAsCluster(cluster, node, command) ?? real.run(placed(command), options),
      launch: (command, options) => real.launch(placed(command), options),
    };
  }
}

export function fakeCluster(): FakeCluster {
  return { host: createAgentTestHost(), members: new Set(NODE_NAMES) };
}

/** Undefined: it is no question to the cluster. */
function answerAsCluster(
  { host, members }: FakeCluster,
  node: NodeName,
  command: readonly string[],
): Promise<Ran> | undefined {
  const [program = ''] = command;
  if (program === 'crm_attribute' || program === 'attrd_updater')
    return host.run(command.includes('--node') ? command : [...command, '--node', node]);
  if (program !== 'cibadmin') return undefined;
  const data = host.nodeAttributes.get(`postgres-${RESOURCE}-data`);
  const lines = NODE_NAMES.map((uname) => {
    const isMember = members.has(uname);
    const state = `in_ccm="${isMember}" crmd="${isMember ? 'online' : 'offline'}" expected="${isMember ? 'member' : 'down'}"`;
    const value = data?.get(uname);
    const pair =
      value === undefined ? '' : `<nvpair name="postgres-${RESOURCE}-data" value="${value}"/>`;
    return command.includes('nodes')
      ? `<node uname="${uname}">${pair}</node>`
      : `<node_state uname="${uname}" ${state}/>`;
  });
  return Promise.resolve({ code: 0, stdout: lines.join('\n'), stderr: '', failure: undefined });
}
