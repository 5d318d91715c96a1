/** Runs the client outside the cluster. */
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { monotonicNow, quoteShellWord } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import { PDU_ADDRESS, type SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { SERVICE_URL } from './setup/application.ts';
import { type Heartbeat, type Observation, outagesIn, type Period } from './verdict.ts';

/** The receiver is not on the clients' network, so it hears a node whose client cable is pulled. */
export const HEARTBEAT_URL = `http://${PDU_ADDRESS}:9000/`;
export const RECOVERY_WAIT = { timeoutMs: 480_000, intervalMs: 500 };
/** An outage is a gap of more than this many request intervals. */
const GAP_INTERVALS = 8;

export class Client {
  readonly observations: Observation[] = [];
  readonly #hosts: SystemdHosts;
  readonly #intervalMs: number;
  readonly #url: string;

  /** The client ends when the hosts are closed. Only the client of the default URL receives the heartbeats. */
  constructor(hosts: SystemdHosts, intervalMs = 250, url = SERVICE_URL) {
    this.#hosts = hosts;
    this.#intervalMs = intervalMs;
    this.#url = url;
    const program = join(import.meta.dirname, 'client-main.js');
    const words = [process.execPath, program, url, String(intervalMs)];
    if (url === SERVICE_URL) words.push(HEARTBEAT_URL);
    const child = hosts.client.start(`exec ${words.map((word) => quoteShellWord(word)).join(' ')}`);
    child.stderr.on('data', (text: Buffer) => process.stderr.write(text));
    createInterface({ input: child.stdout }).on('line', (line) => {
      this.observations.push(JSON.parse(line) as Observation);
    });
  }

  heartbeats(): readonly Heartbeat[] {
    return this.observations.filter((each) => each.kind === 'heartbeat');
  }

  outagesSince(fromMs: number): readonly Period[] {
    const period = { fromMs, toMs: monotonicNow() };
    return outagesIn(this.observations, period, GAP_INTERVALS * this.#intervalMs);
  }

  /** Returns the milliseconds that the failed orders stand for. Unlike an outage, this includes a single order. */
  lossSince(fromMs: number): number {
    return this.#countSince('failed', fromMs) * this.#intervalMs;
  }

  movesSince(fromMs: number): number {
    return this.#countSince('moved', fromMs);
  }

  hasBeenServedFor(steadyMs: number): boolean {
    return this.outagesSince(monotonicNow() - steadyMs).length === 0;
  }

  untilServedFor(steadyMs: number): Promise<void> {
    return eventually(
      `the client has been served for ${steadyMs / 1000} s`,
      () => this.hasBeenServedFor(steadyMs),
      RECOVERY_WAIT,
    );
  }

  untilHeartbeatsAreOk(): Promise<void> {
    const check = (): boolean | string => {
      const latest = this.#hosts.all.map(({ name }) =>
        this.heartbeats().findLast(({ node }) => node === name),
      );
      return latest.every((each) => each?.ok) || JSON.stringify(latest);
    };
    return eventually('both heartbeats are ok', check, RECOVERY_WAIT);
  }

  /** Returns the HTTP status and the URL of each acknowledged order that cannot be read. */
  async lostOrders(earlier: readonly number[] = [], fromMs = 0): Promise<readonly string[]> {
    const written = this.observations.flatMap((each) =>
      each.kind === 'written' && each.atMs >= fromMs ? [each.order] : [],
    );
    const urls = [...earlier, ...written].map(
      (order) => `url = ${this.#url}/orders/${order}\noutput = /dev/null\n`,
    );
    const curl = String.raw`curl --noproxy '*' -sS --fail-early --retry 5 --retry-all-errors -m 30 -w '%{http_code} %{url}\n' -K -`;
    const lines = (await this.#hosts.client.must(curl, urls.join(''))).trim().split('\n');
    return lines.filter((line) => !line.startsWith('200 '));
  }

  #countSince(kind: Observation['kind'], fromMs: number): number {
    return this.observations.filter((each) => each.kind === kind && each.atMs >= fromMs).length;
  }
}
