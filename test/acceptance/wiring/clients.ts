/** The clients of the till and of the database. They run outside the hosts, and record what was acknowledged. */
import assert from 'node:assert/strict';
import { eventually } from '@holdfast/base/test/eventually.js';
import {
  KERNEL_WAIT,
  type SystemdHost,
  type SystemdHosts,
} from '@holdfast/harness/systemd-hosts.js';
import { PSQL_OPTIONS, startWriter, type Writer } from '../postgres/writer.ts';
import { Customer } from '../volumes/customer.ts';
import { DATABASE_PASSWORD, type Wiring } from './setup/wirings.ts';

export class Clients {
  readonly #hosts: SystemdHosts;
  readonly #customer: Customer;
  readonly #writer: Writer;
  readonly #connection: string;
  /** Distinguishes the numbers of this row from those of earlier ones. */
  readonly #firstNumber = Math.round(performance.timeOrigin + performance.now()) * 1000;

  constructor(hosts: SystemdHosts, { tillAddress, databaseAddress }: Wiring) {
    this.#hosts = hosts;
    this.#customer = new Customer(hosts, tillAddress);
    this.#connection = `host=${databaseAddress} user=postgres password=${DATABASE_PASSWORD} connect_timeout=3`;
    this.#writer = startWriter({
      psql: [...hosts.client.enter, 'psql', this.#connection],
      firstNumber: this.#firstNumber,
      pauseMs: 500,
      timeoutMs: 10_000,
      reconnectMs: 1000,
    });
  }

  /** Waits for several new writes of each service, because one may already be on its way. */
  async untilServed(): Promise<void> {
    const { commits } = this.#writer;
    const wanted = commits.length + 3;
    await this.#customer.untilServed();
    await eventually('the database commits', () => commits.length >= wanted, KERNEL_WAIT);
  }

  async stop(): Promise<void> {
    this.#customer.stop();
    await this.#writer.stop();
  }

  /** Rejects unless every acknowledged write exists. `tillHost` has the volume. Returns a summary. */
  async audit(tillHost: SystemdHost): Promise<string> {
    const receipts = await this.#customer.audit(tillHost);
    const rows = await this.#hosts.client.must(
      `psql '${this.#connection}' ${PSQL_OPTIONS.join(' ')} -c 'select n from numbers'`,
    );
    const stored = new Set(rows.split('\n').map(Number));
    const { commits } = this.#writer;
    const lost = commits.filter(({ number }) => !stored.has(number));
    assert.deepEqual(lost, [], 'the database has lost commits');
    return `${receipts}; all ${commits.length} commits are in the database`;
  }
}
