/** Supervises one plugin process: pings it, and replaces it if it hangs or dies. */
import { monotonicNow, note, type Note } from '@holdfast/base';
import type { AgentModule } from './discovery.ts';
import { isHostBusy, type PluginProcessUse, readPluginProcessUse } from './hang-check.ts';
import { PluginHeartbeat } from './heartbeat.ts';
import { pluginMemoryLimit } from './memory.ts';
import { type PluginRequest, PluginOperations } from './pending-operations.ts';
import type { FromPluginProcess, PluginLoad, PluginSettings, UnusableModule } from './protocol.ts';
import { type PluginProcess, startPluginProcess } from './start-process.ts';

/** Delay before a process is replaced while no operation needs it. It increases while the processes keep failing. */
const RESTART_FIRST_MS = 100;
const RESTART_MAX_MS = 60_000;
/** A module is unusable after it has ended this many processes during its first import. */
const IMPORT_FAILURES_MAX = 2;
/** After this many consecutive processes have failed to become ready, callers stop waiting for one. */
const START_FAILURES_MAX = 3;
/** Limits the memory of killed processes that are blocked in the kernel. */
const STUCK_MAX = 16;
const IMPORT_MS_MAX = 10_000;
const IMPORT_EXTENSIONS_MAX = 3;
const TOO_LATE = `the import did not finish within ${IMPORT_MS_MAX / 1000} s; move anything that waits at import time into the agent's actions`;

export type PluginSupervisorOptions = {
  readonly name: string;
  readonly modules: readonly AgentModule[];
  readonly settings: PluginSettings;
  readonly log: (note: Note) => void;
  /** Given if the agents of the modules are still unknown. Called until a process has become ready. */
  readonly onLoad?: (load: PluginLoad) => void;
  /** Called after each ping while the process exceeds its memory limit. */
  readonly onOversized: (residentBytes: number) => void;
};

/** Holds a process until `close` or `retire` is called. */
export class PluginSupervisor {
  /** Identifies the process in messages. */
  name: string;
  readonly #options: PluginSupervisorOptions;
  readonly #importFailures = new Map<string, number>();
  readonly #excluded: UnusableModule[] = [];
  #onLoad: PluginSupervisorOptions['onLoad'];
  #process: PluginProcess | undefined;
  #phase: 'starting' | 'ready' | 'killing' | 'paused' | 'closed' = 'paused';
  #importing: string | undefined;
  #onRetired: (() => void) | undefined;
  #startFailures = 0;
  #stuck = 0;
  #residentBytesMax = Infinity;
  #startedAt = monotonicNow();
  #restartMs = RESTART_FIRST_MS;
  /** Ends an import or a pause. */
  #timer: NodeJS.Timeout | undefined;
  readonly #operations: PluginOperations = new PluginOperations({
    send: (message) => this.#process?.send(message),
    isSilent: () => this.#heartbeat.isSilent,
  });
  readonly #heartbeat: PluginHeartbeat;

  constructor(options: PluginSupervisorOptions) {
    this.name = options.name;
    this.#options = options;
    this.#onLoad = options.onLoad;
    this.#heartbeat = new PluginHeartbeat(
      {
        onAsk: () => this.#process?.send({ kind: 'ping' }),
        isHurried: () => this.#operations.hasAborted,
        isIdle: () => this.#operations.isEmpty,
        onBlocked: () => {
          this.#fail('is blocking its process');
        },
      },
      options.modules.every(({ version }) => version === ''),
    );
    this.#start();
  }

  perform(request: PluginRequest): { kill: () => void; isWaiting: () => boolean } {
    const ticket = this.#operations.add(request);
    this.#heartbeat.onAction();
    if (this.#phase === 'paused') this.#start();
    return {
      kill: () => {
        if (this.#operations.abort(ticket, this.#heartbeat.isAsking)) this.#heartbeat.lookSoon();
      },
      isWaiting: () => this.#operations.isWaiting(ticket),
    };
  }

  /** Closes the supervisor once its operations have finished. */
  retire(onRetired: () => void): void {
    this.#onRetired = onRetired;
    this.#closeIfRetired();
  }

  async close(): Promise<void> {
    this.#phase = 'closed';
    await this.#kill();
    await this.#operations.discard();
  }

  #closeIfRetired(): void {
    if (this.#onRetired !== undefined && this.#operations.isEmpty)
      void this.close().then(this.#onRetired);
  }

  #start(): void {
    clearTimeout(this.#timer);
    if (this.#stuck >= STUCK_MAX) {
      this.#operations.failAll(
        `plugin ${this.name} has ${STUCK_MAX} processes that are blocked in the kernel; restore the storage that it uses`,
      );
      return;
    }
    this.#phase = 'starting';
    this.#startedAt = monotonicNow();
    this.#process = startPluginProcess(this.name, {
      onMessage: (message) => {
        this.#take(message);
        this.#closeIfRetired();
      },
      onFailure: (what) => {
        this.#fail(what);
      },
    });
    const modules = this.#options.modules.filter(
      ({ path }) => !this.#excluded.some((each) => each.path === path),
    );
    this.#process.send({ kind: 'load', modules, settings: this.#options.settings });
    if (this.#process.pid !== undefined) this.#heartbeat.begin(this.#process.pid);
  }

  #take(message: FromPluginProcess): void {
    const { log } = this.#options;
    switch (message.kind) {
      case 'loading':
        this.#beginImport(message.module);
        return;
      case 'ready':
        this.#residentBytesMax = pluginMemoryLimit(message.residentBytes);
        this.#ready(message);
        return;
      case 'done':
        this.#operations.finish(message.ticket, message.answer);
        this.#heartbeat.restIfIdle();
        return;
      case 'log':
        log(note(message.severity, 'agent', message.text));
        return;
      case 'rejected': {
        const text = `plugin ${this.name} did not handle a rejected promise: ${message.reason}; check it for a missing await`;
        log(note('error', 'plugin-error', text));
        return;
      }
      case 'crashed':
        this.#fail(`threw an exception: ${message.reason}`);
        return;
      case 'pong': {
        this.#heartbeat.answered();
        const overdue = this.#operations.countAnswer(message.finishing);
        if (overdue !== undefined) this.#fail('did not stop when canceled', overdue.plugin);
        else if (message.residentBytes > this.#residentBytesMax)
          this.#options.onOversized(message.residentBytes);
        return;
      }
    }
  }

  #beginImport({ path, version }: AgentModule): void {
    this.#importing = path;
    // Built-in modules never wait during import, so they need no timeout.
    if (version !== '') this.#limitImport(path, IMPORT_EXTENSIONS_MAX);
  }

  /** The limit is extended while the process competes for a CPU, so that load does not make an agent unusable. */
  #limitImport(path: string, extensions: number): void {
    const readUse = (): PluginProcessUse => readPluginProcessUse(this.#process?.pid ?? 0);
    const before = readUse();
    this.#timer = setTimeout(() => {
      const isBusy = isHostBusy(readUse().waitMs - before.waitMs, IMPORT_MS_MAX);
      if (isBusy && extensions > 0) this.#limitImport(path, extensions - 1);
      else this.#ready({ plugins: [], broken: [{ path, reason: TOO_LATE }] });
    }, IMPORT_MS_MAX);
  }

  #ready({ plugins, broken }: PluginLoad): void {
    clearTimeout(this.#timer);
    const onLoad = this.#onLoad;
    this.#onLoad = undefined;
    this.#importing = undefined;
    if (onLoad === undefined && plugins.length === 0) {
      this.#fail(`could not be loaded: ${broken[0]?.reason ?? 'it has no usable module'}`);
      return;
    }
    this.#phase = 'ready';
    this.#startFailures = 0;
    this.#heartbeat.loaded();
    this.#operations.resume();
    onLoad?.({ plugins, broken: [...this.#excluded, ...broken] });
  }

  #fail(what: string, name = this.name): void {
    const reason = `plugin ${name} ${what}`;
    this.#options.log(note('error', 'plugins-restarted', `${reason}; restarting its process`));
    if (this.#phase === 'starting') this.#countStartFailure(what);
    this.#phase = 'killing';
    void this.#kill().then(() => {
      if (this.#phase === 'closed') return;
      this.#phase = 'paused';
      this.#operations.interrupt(reason);
      this.#restartLater(reason);
      this.#closeIfRetired();
    });
  }

  #countStartFailure(what: string): void {
    const path = this.#importing;
    this.#importing = undefined;
    if (path === undefined || this.#onLoad === undefined) {
      this.#startFailures += 1;
      return;
    }
    const failures = (this.#importFailures.get(path) ?? 0) + 1;
    this.#importFailures.set(path, failures);
    if (failures >= IMPORT_FAILURES_MAX)
      this.#excluded.push({ path, reason: `during its import, it ${what}` });
  }

  #restartLater(reason: string): void {
    const hasGivenUp = this.#startFailures >= START_FAILURES_MAX;
    if (hasGivenUp) this.#operations.failAll(reason);
    if (monotonicNow() - this.#startedAt > RESTART_MAX_MS) this.#restartMs = RESTART_FIRST_MS;
    const pauseMs = this.#operations.isEmpty ? this.#restartMs : RESTART_FIRST_MS;
    this.#restartMs = Math.min(RESTART_MAX_MS, 2 * this.#restartMs);
    this.#timer = setTimeout(() => {
      this.#start();
    }, pauseMs);
    const broken = this.#options.modules.map(({ path }) => ({ path, reason }));
    if (hasGivenUp) this.#onLoad?.({ plugins: [], broken });
  }

  async #kill(): Promise<void> {
    const killed = this.#process;
    this.#process = undefined;
    clearTimeout(this.#timer);
    this.#heartbeat.stop();
    this.#operations.suspend();
    if (killed === undefined || (await killed.kill())) return;
    const text = `process ${killed.pid ?? 0} of plugin ${this.name} was killed but is blocked in the kernel; check the storage that it uses`;
    this.#options.log(note('error', 'plugin-error', text));
    this.#stuck += 1;
    void killed.exited.then(() => (this.#stuck -= 1));
  }
}
