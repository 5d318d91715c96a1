/** Exchanges the record of a patch with the other daemon. */
import { errorMessage, type NodeName, note, type Result } from '@holdfast/base';
import {
  type ChangeRecords,
  findPatchRecord,
  isPatchRunning,
  recordedPatch,
} from '@holdfast/crm-status';
import type { PatchState, RpcFault } from '@holdfast/ipc';
import type { PreflightDriver } from '../preflight/watch.ts';
import type { RingThread } from '@holdfast/ring-thread';
import { PatchStore, SERIAL_STEP } from './store.ts';

export type PatchLinkParts = PreflightDriver['parts'] & {
  readonly ring: Pick<RingThread, 'status'>;
};

type Calls = {
  readonly send: (
    records: ChangeRecords | null,
    node: NodeName,
  ) => Promise<Result<ChangeRecords | null, RpcFault>>;
  /** Brings the findings up to date. */
  readonly publish: () => Promise<unknown>;
};

export class PatchLink {
  readonly store: PatchStore;
  /** Is called when the records, the membership or the configuration may have changed. */
  onChange: (() => void) | undefined;
  readonly #parts: PatchLinkParts;
  readonly #calls: Calls;
  /** The membership and the serial number with which the peer last had the same records. */
  #shared = '';
  /** Set while the peer may lack a write. After the last one, the records contain no patch. */
  #isUnsent = false;
  #seen: readonly unknown[] = [];
  #lastWarning = '';

  constructor(parts: PatchLinkParts, calls: Calls) {
    this.#parts = parts;
    this.#calls = calls;
    this.store = new PatchStore(parts.root, this.warn);
  }

  /** Call this after each input to the node. */
  update(): void {
    const { view, store, quorum } = this.#parts.node.controller;
    if (view.kind !== 'agreed') return;
    const seen = [view.id, store.configuration, quorum.kind];
    if (seen.some((each, index) => each !== this.#seen[index])) this.onChange?.();
    this.#seen = seen;
  }

  /** Returns true while a patch explains the standby of a node, its absence, or that it is alone after its boot. */
  async isPlanned(): Promise<boolean> {
    const patch = recordedPatch(await this.store.read());
    if (patch === undefined || !isPatchRunning(patch)) return false;
    return ['reboot', 'restart'].includes(patch.phase) || this.#peer() !== undefined;
  }

  /** Takes the peer's records, if it has sent any, and returns the newer copy. */
  async serve(records: ChangeRecords | null): Promise<ChangeRecords | null> {
    await this.requireEncryption();
    if (records === null) return null;
    const newest = await this.store.adopt(records);
    this.onChange?.();
    void this.#calls.publish();
    return newest;
  }

  /** Without encryption, anyone on the network could read a command, or send one. */
  async requireEncryption(): Promise<void> {
    if ((await this.#parts.ring.status()).sealing.cipher === 'off')
      throw new Error('cluster traffic is not encrypted (secauth: off); run crm cluster encrypt');
  }

  /** Sends the records to the peer if it is a member. Null only tests whether the peer can take part. */
  async exchange(records: ChangeRecords | null): Promise<void> {
    const [peer, view] = [this.#peer(), this.#view()];
    if (peer === undefined) return;
    await this.requireEncryption();
    const response = await this.#calls.send(records, peer);
    if (!response.ok)
      throw new Error(
        response.fault.code === 'unsupported'
          ? `the daemon on ${peer} is too old for crm cluster patch; upgrade Holdfast there, and restart it`
          : `${peer}: ${response.fault.message}`,
      );
    if (response.value === null) return;
    await this.store.adopt(response.value);
    this.#shared = `${view} ${response.value.serial}`;
    this.#isUnsent = false;
  }

  /** Returns false if the peer is a member, and may have other records. */
  async share(): Promise<boolean> {
    const records = await this.store.read();
    if (recordedPatch(records) === undefined && !this.#isUnsent) return true;
    if (this.#shared === `${this.#view()} ${records.serial}`) return true;
    return this.exchange(records).then(
      () => true,
      (cause: unknown) => {
        this.warn(cause);
        return false;
      },
    );
  }

  /** Stores a new state on this node. Returns false if the records have changed since `base`. */
  async write(base: ChangeRecords, patch: PatchState | undefined): Promise<boolean> {
    const step = this.#peer() === undefined ? SERIAL_STEP.alone : SERIAL_STEP.shared;
    const isSaved = await this.store.save(
      base,
      patch,
      patch === undefined ? SERIAL_STEP.discard : step,
    );
    this.#isUnsent ||= isSaved;
    this.onChange?.();
    return isSaved;
  }

  /** Sends and publishes what has been written. */
  async announce(): Promise<void> {
    await this.exchange(await this.store.read()).finally(this.#calls.publish);
  }

  /** Returns the patch that was removed. An absent peer learns of this when it rejoins. */
  async discard(): Promise<PatchState | undefined> {
    for (;;) {
      const records = await this.store.read();
      if (findPatchRecord(records) === undefined) return undefined;
      if (!(await this.write(records, undefined))) continue;
      this.#parts.log.write(note('notice', 'patch-step', 'patch: the patch was discarded'));
      await this.announce().catch(this.warn);
      return recordedPatch(records);
    }
  }

  readonly warn = (cause: unknown): void => {
    const text = `patch: ${errorMessage(cause)}`;
    if (text !== this.#lastWarning) this.#parts.log.write(note('warning', 'patch-step', text));
    this.#lastWarning = text;
  };

  #view(): string {
    const { view } = this.#parts.node.controller;
    return view.kind === 'agreed' ? view.id : '';
  }

  /** Returns the other node, unless it is known to be absent. */
  #peer(): NodeName | undefined {
    const { view, config } = this.#parts.node.controller;
    const members = view.kind === 'agreed' ? view.members : [...config.names.keys()];
    const id = members.find((each) => each !== config.self);
    return id === undefined ? undefined : config.names.get(id);
  }
}
