/** Manages corosync.conf at run time: the active configuration, the file's current content, and reloads. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  compareConf,
  type ConfChange,
  type ConfNode,
  type CorosyncConf,
  describeConfFault,
  describeConfChange,
  confSectionDigests,
  parseCorosyncConf,
  type ConfReloadGroup,
  mergeReloadableChanges,
} from '@holdfast/corosync-conf';
import type { NodeInput } from '@holdfast/node';
import { qdeviceConfig, quorumConfig } from '@holdfast/node-settings';
import {
  type DaemonConfiguration,
  deriveConfiguration,
  readConfText,
} from './node-configuration.ts';

/** Groups of settings that a reload applies. All others take effect when the daemon restarts. */
const LIVE: ReadonlySet<ConfReloadGroup> = new Set(['votes', 'timers', 'links', 'nodes']);

type Reading = Pick<NodeInput & { kind: 'reread' }, 'reading' | 'qdevice'>;

/** The file's current content compared with the active configuration. */
export type ConfComparison = {
  readonly conf: CorosyncConf;
  readonly now: readonly ConfChange[];
  readonly afterRestart: readonly ConfChange[];
};

type Staged = ConfComparison & { readonly merged: CorosyncConf };

/** Returns one message for each timeout in `conf` that conflicts with the watchdogs or the committed CIB. */
type TimeConflicts = (conf: CorosyncConf) => readonly string[];

/** The daemon's corosync.conf. Holds the active configuration and the one staged for a reload. */
export class ConfFile {
  readonly #self: ConfNode;
  readonly #timeConflicts: TimeConflicts;
  #running: CorosyncConf;
  #configured: DaemonConfiguration;
  #staged: { readonly of: string; readonly reading: Staged } | undefined;
  #latestReload: string | undefined;
  #last: ConfComparison | undefined;

  constructor(configured: DaemonConfiguration, timeConflicts: TimeConflicts) {
    this.#timeConflicts = timeConflicts;
    this.#running = configured.conf;
    this.#self = configured.self;
    this.#configured = configured;
  }

  get running(): CorosyncConf {
    return this.#running;
  }

  /** The resolved configuration that the ring and its links use. */
  get configured(): DaemonConfiguration {
    return this.#configured;
  }

  /** Resolves the addresses and reads the key again for the active configuration. */
  async refresh(): Promise<Result<DaemonConfiguration, string>> {
    const fresh = await deriveConfiguration(this.#running, this.#self, this.#configured.bind);
    if (!fresh.ok) return fail(fresh.fault.sentences.join(' '));
    this.#configured = fresh.value;
    return fresh;
  }

  /** The changes that the last reload applied, or would have applied. */
  get last(): ConfComparison | undefined {
    return this.#last;
  }

  /** Reads the file and returns what a reload would change, without changing anything. */
  compare(): Promise<Result<ConfComparison, string>> {
    return this.#read();
  }

  /**
   * Reads the file for the reload identified by `of`. The result is staged until it is applied or the file is read
   * again. Returns undefined if another reload has begun in the meantime.
   */
  async reread(of: string): Promise<Reading | undefined> {
    this.#latestReload = of;
    this.#staged = undefined;
    this.#last = undefined;
    const read = await this.#read();
    if (this.#latestReload !== of) return undefined;
    if (!read.ok) return { reading: { kind: 'fault', text: read.fault } };
    const config = quorumConfig(read.value.merged, this.#self);
    if (!config.ok) return { reading: { kind: 'fault', text: config.fault.join(' ') } };
    this.#staged = { of, reading: read.value };
    this.#last = read.value;
    const digests = { ...confSectionDigests(read.value.conf) };
    return {
      reading: { kind: 'config', config: config.value, digests },
      qdevice: qdeviceConfig(read.value.merged, this.#self),
    };
  }

  /** Applies the staged configuration once all members have read the same file. Returns one message per change. */
  takeOver(of: string): readonly string[] {
    if (this.#staged?.of !== of) return [];
    const { merged, now, afterRestart } = this.#staged.reading;
    this.#running = merged;
    this.#staged = undefined;
    return [
      ...now.map((change) => `${describeConfChange(change)} is now in effect`),
      ...afterRestart.map(
        (change) => `${describeConfChange(change)} requires a restart of holdfastd`,
      ),
    ];
  }

  async #read(): Promise<Result<Staged, string>> {
    const text = await readConfText(this.#running.file);
    if (!text.ok) return fail(text.fault.sentences.join(' '));
    const parsed = parseCorosyncConf(text.value, this.#running.file);
    const faults = parsed.ok ? parsed.value.refusals : parsed.fault;
    if (!parsed.ok || faults.length > 0) return fail(faults.map(describeConfFault).join(' '));
    const conf = parsed.value;
    if (!conf.nodes.some(({ id }) => id === this.#self.id)) {
      return fail(`${conf.file} no longer lists ${this.#self.name} (nodeid ${this.#self.id})`);
    }
    const known = this.#timeConflicts(this.#running);
    const conflict = this.#timeConflicts(conf).find((each) => !known.includes(each));
    if (conflict !== undefined) return fail(`${conf.file}: ${conflict}`);
    const changes = compareConf(this.#running, conf);
    return ok({
      conf,
      merged: mergeReloadableChanges(this.#running, conf, LIVE),
      now: changes.filter(({ group }) => LIVE.has(group)),
      afterRestart: changes.filter(({ group }) => !LIVE.has(group)),
    });
  }
}
