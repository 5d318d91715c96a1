/** The two views of a service: that of a client outside the pair, and that of `crm status services`. */
import { createInterface } from 'node:readline';
import { monotonicNow } from '@holdfast/base';
import type { SystemdHost } from '@holdfast/harness/systemd-hosts.js';
import type { Service } from './services.ts';
import { scriptOf } from './setup.ts';
import type { Sample } from './verdict.ts';

/** How long a client waits for a receipt. A check waits as long. */
export const PATIENCE_MS = 20_000;

type Receipt = { readonly atMs: number; readonly id: string; readonly text: string };

/** Runs a script until the returned function is called, or the host goes down. */
function follow(host: SystemdHost, script: string, onLine: (line: string) => void): () => void {
  const child = host.start(`while sleep 2 && ! read -t 0; do ${script}\ndone`);
  child.stderr.resume();
  createInterface({ input: child.stdout }).on('line', onLine);
  return () => child.stdin.end();
}

/** Writes an item every two seconds. */
export class Client {
  readonly service: Service;
  readonly stop: () => void;
  readonly #host: SystemdHost;
  readonly #receipts: Receipt[] = [];
  readonly #excused = new Set<Receipt>();

  constructor(host: SystemdHost, service: Service) {
    this.service = service;
    this.#host = host;
    const write = `text=$(id=$id timeout ${PATIENCE_MS / 1000} ${scriptOf(service, service.write)}) && echo "$id $text"`;
    this.stop = follow(host, `id=$((\${id:-$EPOCHSECONDS} + 1)); (${write}) &`, (line) => {
      const [id = '', ...words] = line.split(' ');
      this.#receipts.push({ atMs: monotonicNow(), id, text: words.join(' ') });
    });
  }

  get receiptTimes(): readonly number[] {
    return this.#receipts.map(({ atMs }) => atMs);
  }

  /** Accepts the loss of the items that have been acknowledged since that time. */
  excuseSince(fromMs: number): void {
    for (const receipt of this.#receipts) if (receipt.atMs >= fromMs) this.#excused.add(receipt);
  }

  /** Returns the receipts of all items that the service no longer has. */
  async lostItems(): Promise<readonly string[]> {
    const receipts = this.#receipts.filter((receipt) => !this.#excused.has(receipt));
    const ids = receipts.map(({ id }) => id).join(' ');
    const read = `ids='${ids}' timeout 120 ${scriptOf(this.service, this.service.read)}`;
    // Postfix delivers a message after it has acknowledged it.
    const { out } = await this.#host.run(`sleep 3; ${read}`);
    const stored = new Set(out.split(/\r?\n/));
    return receipts.map(({ text }) => text).filter((text) => !stored.has(text));
  }
}

export class StatusWatch {
  readonly stop: () => void;
  readonly #rows: (Sample & { readonly name: string })[] = [];

  constructor(host: SystemdHost) {
    this.stop = follow(host, 'crm status services', (line) => {
      const [name = '', state = ''] = line.split(/ +/);
      if (line.includes('  ')) this.#rows.push({ atMs: monotonicNow(), name, state });
    });
  }

  samplesSince({ name }: Service, fromMs: number): readonly Sample[] {
    return this.#rows.filter((row) => row.name === name && row.atMs >= fromMs);
  }
}
