/** Has `crm` record which files of the services are equal on the nodes, so that a later change can be copied. */
import { isDeepStrictEqual } from 'node:util';
import { ok, type Result } from '@holdfast/base';
import type { PreflightRecord } from '@holdfast/ipc';
import { runFileCommand } from './file-command.ts';

type Drivers = {
  readonly now: () => number;
  readonly isIdle: () => boolean;
  readonly record: () => Promise<Result<unknown, string>>;
  readonly onFailure: (error: string) => void;
};

type State = { readonly peers: readonly string[]; readonly fingerprints: Map<string, string> };

const RETRY_MS = { least: 30_000, most: 60 * 60_000 };

export class BaselineTrigger {
  readonly #drivers: Drivers;
  /** The members and the fingerprints of the last recording. */
  #recorded: State | undefined;
  #examined: readonly PreflightRecord[] = [];
  #notBefore = -Infinity;
  #failures = 0;

  constructor(drivers: Drivers) {
    this.#drivers = drivers;
  }

  /**
   * Call this after a round, with this node's records and the other members that have reported. The first call records,
   * and a later one does if a member or one of the node's own digests has changed. A recording writes the baseline of
   * both nodes. It examines nothing, so it cannot cause another round. It reads many files, which would prolong a move,
   * so it is left to a round in an idle cluster.
   */
  async update(records: readonly PreflightRecord[], peers: readonly string[]): Promise<void> {
    const { now, isIdle, record, onFailure } = this.#drivers;
    const fingerprints = new Map(records.map((each) => [each.resource, each.fingerprint]));
    const state = { peers, fingerprints };
    this.#examined = [];
    if (records.length === 0 || peers.length === 0) this.#recorded = undefined;
    else if (!isDeepStrictEqual(state, this.#recorded) && now() >= this.#notBefore && isIdle()) {
      this.#notBefore = Infinity;
      const result = await record();
      if (result.ok) this.#recorded = state;
      else if (this.#failures === 0) onFailure(result.fault);
      const waitMs = Math.min(RETRY_MS.most, RETRY_MS.least * 2 ** this.#failures);
      this.#failures = result.ok ? 0 : this.#failures + 1;
      this.#notBefore = now() + (result.ok ? 0 : waitMs);
    }
  }

  /** Call this with the results of a round that a command has requested. */
  onExamined(records: readonly PreflightRecord[]): void {
    this.#examined = records;
  }

  /**
   * A command that lists the files directly after its round is a comparison, and records them itself. If it is
   * interrupted, the baseline stays out of date until the next comparison or change, which can only cause a refusal.
   */
  onListed(): void {
    for (const { resource, fingerprint } of this.#examined)
      if (this.#recorded?.fingerprints.has(resource) === true)
        this.#recorded.fingerprints.set(resource, fingerprint);
    this.#examined = [];
  }
}

/** The services of a node with another root directory do not have their files there. */
export function runBaselineCommand(root: string): Promise<Result<unknown, string>> {
  if (root !== '/' || process.geteuid?.() !== 0) return Promise.resolve(ok(undefined));
  return runFileCommand(root, '--record');
}
