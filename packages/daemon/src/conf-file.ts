/** corosync.conf while the daemon runs: what is in force, what the file says now, and taking it over. */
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
import {
  type DaemonConfiguration,
  deriveDaemonConfiguration,
  daemonQuorumConfig,
  readConfText,
} from './node-configuration.ts';
import { daemonQdeviceConfig } from './qdevice-config.ts';

/** What this daemon takes over while it runs; everything else waits for its next start. */
const LIVE: ReadonlySet<ConfReloadGroup> = new Set(['votes', 'timers', 'links', 'nodes']);

type Reading = Pick<NodeInput & { kind: 'reread' }, 'reading' | 'qdevice'>;

/** What the file says now, beside what runs. */
export type ConfComparison = {
  readonly conf: CorosyncConf;
  readonly now: readonly ConfChange[];
  readonly afterRestart: readonly ConfChange[];
};

type Staged = ConfComparison & { readonly merged: CorosyncConf };

/** Between such a file and the watchdogs and CIB in force, one sentence each. */
type TimeConflicts = (conf: CorosyncConf) => readonly string[];

/** One daemon's file. It has a memory: the configuration in force, and what was read for a reload. */
export class DaemonConfFile {
  readonly #self: ConfNode;
  readonly #timeConflicts: TimeConflicts;
  #running: CorosyncConf;
  #configured: DaemonConfiguration;
  #staged: { readonly of: string; readonly reading: Staged } | undefined;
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

  /** What the ring and its links work with. */
  get configured(): DaemonConfiguration {
    return this.#configured;
  }

  /** Addresses and key as they are now, for the configuration in force. */
  async refresh(): Promise<Result<DaemonConfiguration, string>> {
    const fresh = await deriveDaemonConfiguration(this.#running, this.#self, this.#configured.bind);
    if (!fresh.ok) return fail(fresh.fault.sentences.join(' '));
    this.#configured = fresh.value;
    return fresh;
  }

  /** What the reload before this one changed, or would have. */
  get last(): ConfComparison | undefined {
    return this.#last;
  }

  /** What the file says now, and what a reload would make of it; nothing changes. */
  compare(): Result<ConfComparison, string> {
    return this.#read();
  }

  /** For the reload called `of`: kept until `mergeReloadableChanges`, or until the next reading. */
  reread(of: string): Reading {
    this.#staged = undefined;
    this.#last = undefined;
    const read = this.#read();
    if (!read.ok) return { reading: { kind: 'fault', text: read.fault } };
    const config = daemonQuorumConfig(read.value.merged, this.#self);
    if (!config.ok) return { reading: { kind: 'fault', text: config.fault.join(' ') } };
    this.#staged = { of, reading: read.value };
    this.#last = read.value;
    const digests = { ...confSectionDigests(read.value.conf) };
    return {
      reading: { kind: 'config', config: config.value, digests },
      qdevice: daemonQdeviceConfig(read.value.merged, this.#self),
    };
  }

  /** All members read the same: it is in force. Tells what changed, one sentence each. */
  takeOver(of: string): readonly string[] {
    if (this.#staged?.of !== of) return [];
    const { merged, now, afterRestart } = this.#staged.reading;
    this.#running = merged;
    this.#staged = undefined;
    return [
      ...now.map((change) => `${describeConfChange(change)} is now in effect`),
      ...afterRestart.map((change) => `${describeConfChange(change)} needs a restart of holdfastd`),
    ];
  }

  #read(): Result<Staged, string> {
    const text = readConfText(this.#running.file);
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
