/** One node of a test cluster: its root directory, its daemon, and connections to that daemon. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { programPath } from '@holdfast/base/test/programs.js';
import { type EndedProgram, runProgram } from '@holdfast/base/test/run-program.js';
import { decodeCibFile, isNewerCibFile, PREPARED_CIB_FILES } from '@holdfast/cib';
import { type Client, type ClusterStatus, connect } from '@holdfast/ipc';
import { cutPower, stopProcess } from './processes.ts';

const CALL_TIMEOUT_MS = 5000;
const FAILED_START_TIMEOUT_MS = 20_000;

export type StartOptions = {
  /** The command that starts the daemon, without its options. Default: the daemon of this checkout. */
  readonly command?: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  /** Starts the daemon as the leader of a process group, which represents its machine. See `cutPower`. */
  readonly isProcessGroup?: boolean;
  readonly stderr?: 'ignore' | 'pipe';
};

export class TestNode {
  readonly name: string;
  /** The daemon's `--root` directory, which contains all files of the node. */
  readonly root: string;
  readonly socket: string;
  readonly #enter: readonly string[];
  readonly #daemons: ChildProcess[] = [];
  readonly #groupLeaders: ChildProcess[] = [];
  readonly #clients: Client[] = [];
  #sharedClient: Client | undefined;

  /** `enter` is the command prefix that runs a command in the node's network namespace. */
  constructor(name: string, root: string, enter: readonly string[]) {
    this.name = name;
    this.root = root;
    this.socket = join(root, 'run/holdfast/holdfast.sock');
    this.#enter = enter;
  }

  /** The daemon that was started last. */
  get daemon(): ChildProcess {
    const daemon = this.#daemons.at(-1);
    if (daemon === undefined) throw new Error(`${this.name} has not been started`);
    return daemon;
  }

  /** Writes a file below the root directory, and returns its absolute path. */
  write(path: string, content: string | Uint8Array, mode = 0o644): string {
    const file = join(this.root, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, content, { mode });
    return file;
  }

  /** Returns the content of a file below the root directory, or an empty string if it cannot be read. */
  read(path: string): string {
    try {
      return readFileSync(join(this.root, path), 'utf8');
    } catch {
      return '';
    }
  }

  writeConf(text: string): string {
    return this.write('etc/corosync/corosync.conf', text);
  }

  start(options: StartOptions = {}): ChildProcess {
    const { command = [process.execPath, programPath('holdfastd')], stderr = 'ignore' } = options;
    const [program = '', ...args] = [...this.#enter, ...command, ...this.#daemonArguments()];
    const daemon = spawn(program, args, {
      stdio: ['ignore', 'ignore', stderr],
      env: { ...process.env, ...options.env },
      detached: options.isProcessGroup === true,
    });
    this.#sharedClient = undefined;
    this.#daemons.push(daemon);
    if (options.isProcessGroup === true) this.#groupLeaders.push(daemon);
    return daemon;
  }

  /** Runs a daemon that is expected to fail at startup, and returns its exit code and stderr. */
  startAndFail(extraArguments: readonly string[] = []): {
    readonly code: number | null;
    readonly stderr: string;
  } {
    const args = [programPath('holdfastd'), ...this.#daemonArguments(), ...extraArguments];
    const options = { encoding: 'utf8', timeout: FAILED_START_TIMEOUT_MS } as const;
    const { status, stderr } = spawnSync(process.execPath, args, options);
    return { code: status, stderr };
  }

  /** Sends `signal` if it is given, waits until the daemon has exited, and returns its exit code. */
  stop(signal?: NodeJS.Signals): Promise<number | null> {
    this.#sharedClient?.close();
    this.#sharedClient = undefined;
    return stopProcess(this.daemon, signal);
  }

  /** Opens a new connection. Retries, because the socket file exists shortly before the daemon listens on it. */
  async connect(): Promise<Client> {
    const client = await eventuallyValue(
      `${this.name} accepts connections`,
      () => connect(this.socket, CALL_TIMEOUT_MS).catch(() => undefined),
      (result) => result !== undefined,
      { describe: () => this.log() },
    );
    if (client === undefined) throw new Error(`${this.name} does not accept connections`);
    this.#clients.push(client);
    return client;
  }

  /** Returns a connection that is reused until the daemon is stopped or restarted. */
  async client(): Promise<Client> {
    this.#sharedClient ??= await this.connect();
    return this.#sharedClient;
  }

  /** Returns the result of `cluster.status`, or undefined if the request fails. */
  async status(): Promise<ClusterStatus | undefined> {
    const client = await this.client();
    const response = await client.call('cluster.status', {}).catch(() => undefined);
    return response?.ok === true ? response.value : undefined;
  }

  /** Runs `crm` as a separate process. `line` is split at spaces. */
  crm(line: string, input = ''): Promise<EndedProgram> {
    const args = line.split(' ').filter((word) => word !== '');
    const env = { ...process.env, HOLDFAST_ROOT: this.root };
    return runProgram(
      [...this.#enter, process.execPath, programPath('crm'), ...args],
      { env },
      input,
    );
  }

  log(): string {
    return this.read('var/log/holdfast/holdfast.log');
  }

  /** Reads a CIB file. A change is acknowledged before it is renamed to `cib.xml`, so wait for it or use `storedCib`. */
  cibFile(name = 'cib.xml'): string {
    return this.read(join('var/lib/holdfast', name));
  }

  /**
   * Returns the CIB that a daemon would load at startup. The prepared files are read first, because they can be
   * renamed at any time.
   */
  storedCib(): string {
    const prepared = PREPARED_CIB_FILES.map((name) => this.cibFile(name));
    return prepared.reduce((newest, text) => {
      const [a, b] = [decodeCibFile(text), decodeCibFile(newest)];
      return a.ok && b.ok && isNewerCibFile(a.value, b.value) ? text : newest;
    }, this.cibFile());
  }

  /** Closes all connections and kills all daemons immediately. The promise resolves when they have exited. */
  async close(): Promise<void> {
    for (const client of this.#clients.splice(0)) client.close();
    for (const leader of this.#groupLeaders.splice(0)) cutPower(leader);
    await Promise.all(this.#daemons.map((daemon) => stopProcess(daemon, 'SIGKILL')));
  }

  #daemonArguments(): readonly string[] {
    return ['--root', this.root, '--node', this.name, '--quiet'];
  }
}
