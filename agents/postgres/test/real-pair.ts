/**
 * Test fixture with two real servers on this host, each with its own address, and a fake cluster that consists only
 * of attributes.
 */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type AgentContext, hostAgentContext, type Outcome, type Ran } from '@holdfast/agent';
import { processHost } from '@holdfast/agent/process';
import { type AgentTestHost, createAgentTestHost } from '@holdfast/agent/test-host';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { agent } from '@holdfast/postgres';

const PORT = 5561;
const ADDRESSES = { haone: '127.0.0.2', hatwo: '127.0.0.3' } as const;
const RESOURCE = 'db';
const PASSWORD = 'a "quoted" one';
export const PROBE = { CRM_meta_interval: '0' };
const DEBIAN = '/usr/lib/postgresql';
const NEWEST = Math.max(...(existsSync(DEBIAN) ? readdirSync(DEBIAN).map(Number) : [0]));
/** `PG_BIN=DIR` tests another version. */
const BINDIR = process.env['PG_BIN'] ?? `${DEBIAN}/${NEWEST}/bin`;

export type NodeName = keyof typeof ADDRESSES;
export const NODE_NAMES: readonly NodeName[] = ['haone', 'hatwo'];

/** The state shared by the members of a partition. A split brain uses two of these. */
export type FakeCluster = {
  readonly host: AgentTestHost;
  readonly members: Set<string>;
  /** The nodes in the configuration. */
  readonly nodes: Set<string>;
  /** The error with which every change of the configuration is refused. */
  refusal?: string | undefined;
  /** The time that `cibadmin` is taken to need. A call with a shorter limit times out at once. */
  slowMs?: number;
  resumePolicy?: string;
};

export class RealPair {
  readonly folder = mkdtempSync(join(tmpdir(), 'holdfast-postgres-'));
  readonly logged: string[] = [];
  /** The commands that the agents have run. */
  readonly commands: (readonly string[])[] = [];
  /** Added to the clock of the agents. */
  skippedMs = 0;
  readonly parameters: Readonly<Record<string, string>>;
  /** The values in which a node differs from the other. */
  readonly nodeParameters: Partial<Record<NodeName, Readonly<Record<string, string>>>> = {};

  constructor(parameters: Readonly<Record<string, string>>) {
    const addresses = NODE_NAMES.map((name) => `${name}:${ADDRESSES[name]}`).join(' ');
    this.parameters = {
      ...{ create_on: 'haone', password: PASSWORD, port: String(PORT), addresses },
      ...(process.env['PG_BIN'] === undefined ? {} : { bindir: BINDIR }),
      ...parameters,
    };
  }

  async open(): Promise<void> {
    // Saving diverged data flushes the whole filesystem. Flush now so that dirty pages left by a build do not slow
    // down that step.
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

  /** Returns the agent and server logs and the running processes, for diagnosing a test that timed out. */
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
    const own = this.nodeParameters[node];
    const parameters = { ...this.parameters, ...own, ...meta, ...told, pgdata: this.data(node) };
    return agent.perform({ task, resource: RESOURCE, parameters }, this.#world(cluster, node));
  }

  /** Runs the monitors of all members, as a cluster does, until `check` accepts what they report. */
  async monitorUntil(
    cluster: FakeCluster,
    what: string,
    check: (complaints: string) => boolean | Promise<boolean>,
  ): Promise<string> {
    const monitor = async (): Promise<{ readonly text: string; readonly isDone: boolean }> => {
      const lines: string[] = [];
      for (const node of NODE_NAMES.filter((each) => cluster.members.has(each)))
        lines.push(complaintsOf(await this.ask(cluster, node, 'monitor')));
      const text = lines.join('\n').trim();
      return { text, isDone: await check(text) };
    };
    const options = { intervalMs: 100, describe: () => this.diagnostics() };
    return (await eventuallyValue(what, monitor, ({ isDone }) => isDone, options)).text;
  }

  async untilRecorded(cluster: FakeCluster, node: NodeName, state: string): Promise<void> {
    await this.monitorUntil(
      cluster,
      `${node} is ${state}`,
      () => recordOf(cluster, node) === state,
    );
  }

  /** Probes and starts both nodes. */
  async startBoth(cluster: FakeCluster): Promise<void> {
    for (const node of NODE_NAMES) await this.ask(cluster, node, 'monitor', PROBE);
    for (const node of NODE_NAMES) await this.must(cluster, node, 'start');
  }

  async must(cluster: FakeCluster, node: NodeName, task: string): Promise<void> {
    const { code, reason } = await this.ask(cluster, node, task);
    if (code !== 0) throw new Error(`${task} on ${node}: ${reason}\n${await this.diagnostics()}`);
  }

  /** Runs one of PostgreSQL's programs as the database user. */
  async runProgram(program: string, words: readonly string[], input = ''): Promise<string> {
    const command = ['runuser', '-u', 'postgres', '--', join(BINDIR, program), ...words];
    return this.#must(['sh', '-c', 'cd /; printf %s "$0" | "$@"', input, ...command]);
  }

  serverPid(node: NodeName): number {
    return Number.parseInt(readFileSync(join(this.data(node), 'postmaster.pid'), 'utf8'), 10);
  }

  /** Forgets what a reboot forgets. The server must be stopped. */
  reboot(node: NodeName): void {
    rmSync(join(this.folder, node, 'state'), { recursive: true, force: true });
  }

  /** Runs SQL through the server's own address, as a client would. */
  async sql(node: NodeName, sql: string, port = Number(this.parameters['port'])): Promise<string> {
    const connection = `host=${ADDRESSES[node]} port=${port} user=postgres dbname=postgres`;
    const words = ['--no-psqlrc', '--tuples-only', '--no-align', '--quiet'];
    const command = [join(BINDIR, 'psql'), ...words, `--dbname=${connection}`, `--command=${sql}`];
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
    // Both servers use the same port, so each needs its own address and socket directory.
    const own = `-c listen_addresses=${ADDRESSES[node]} -c unix_socket_directories=${join(this.folder, node)}`;
    const placed = (words: readonly string[]): readonly string[] =>
      words.map((word) => word.replace(' -c hot_standby=on', ` ${own} -c hot_standby=on`));
    return {
      ...real,
      monotonicNow: () => performance.now() + this.skippedMs,
      run: (command, options) => {
        this.commands.push(command);
        if (command[0] === 'cibadmin' && (options?.timeoutMs ?? Infinity) < (cluster.slowMs ?? 0))
          return real.run(['sleep', '60'], { timeoutMs: 1 });
        return answerAsCluster(cluster, node, command) ?? real.run(placed(command), options);
      },
      launch: (command, options) => real.launch(placed(command), options),
    };
  }
}

export function fakeCluster(): FakeCluster {
  return { host: createAgentTestHost(), members: new Set(NODE_NAMES), nodes: new Set(NODE_NAMES) };
}

/** Returns undefined if the command is not addressed to the cluster. */
function answerAsCluster(
  cluster: FakeCluster,
  node: NodeName,
  command: readonly string[],
): Promise<Ran> | undefined {
  const [program = ''] = command;
  const ran = { code: 0, stdout: '', stderr: '', failure: undefined };
  if (command.includes('resume-policy'))
    return Promise.resolve({ ...ran, stdout: cluster.resumePolicy ?? '' });
  if (program === 'crm_node')
    return Promise.resolve({ ...ran, stdout: [...cluster.members].join(' ') });
  if (program === 'crm_attribute' || program === 'attrd_updater')
    return cluster.host.run(command.includes('--node') ? command : [...command, '--node', node]);
  if (program !== 'cibadmin') return undefined;
  if (!command.includes('--patch'))
    return Promise.resolve({ ...ran, stdout: formatCib(cluster, command.includes('nodes')) });
  if (cluster.refusal !== undefined)
    return Promise.resolve({ ...ran, code: 1, stderr: cluster.refusal });
  const { nodeAttributes } = cluster.host;
  const pairs = /<nvpair id="nodes-(\w+)-[^"]*" name="([^"]*)" value="([^"]*)"/g;
  for (const [, id = '', name = '', value = ''] of (command.at(-1) ?? '').matchAll(pairs))
    nodeAttributes.set(name, new Map(nodeAttributes.get(name)).set(id, value));
  return Promise.resolve(ran);
}

function formatCib({ host, members, nodes }: FakeCluster, isConfiguration: boolean): string {
  const lines = [...nodes].map((uname) => {
    const isMember = members.has(uname);
    const state = `in_ccm="${isMember}" crmd="${isMember ? 'online' : 'offline'}" expected="${isMember ? 'member' : 'down'}"`;
    const pairs = ['data', 'system', 'adopt'].map((kind) => {
      const name = `postgres-${RESOURCE}-${kind}`;
      const value = host.nodeAttributes.get(name)?.get(uname);
      return value === undefined
        ? ''
        : `<nvpair id="nodes-${uname}-${name}" name="${name}" value="${value}"/>`;
    });
    return isConfiguration
      ? `<node id="${uname}" uname="${uname}">${pairs.join('')}</node>`
      : `<node_state uname="${uname}" ${state}/>`;
  });
  return `<xpath-query>${lines.join('\n')}</xpath-query>`;
}

export function recordOf({ host }: FakeCluster, node: NodeName): string | undefined {
  return host.nodeAttributes.get(`postgres-${RESOURCE}-data`)?.get(node);
}

export function scoreOf({ host }: FakeCluster, node: NodeName): string | undefined {
  return host.nodeAttributes.get(`master-${RESOURCE}`)?.get(node);
}

/** The node leaves the cluster, and its transient attributes with it. */
export function removeMember({ host, members }: FakeCluster, node: NodeName): void {
  members.delete(node);
  for (const name of [`postgres-${RESOURCE}`, `postgres-${RESOURCE}-report`, `master-${RESOURCE}`])
    host.nodeAttributes.get(name)?.delete(node);
}

/** Returns the reason and the warnings as one text. */
export function complaintsOf({ reason, warnings = [] }: Outcome): string {
  return [reason, ...warnings.map(({ code, message }) => `${code}: ${message}`)].join('\n').trim();
}
