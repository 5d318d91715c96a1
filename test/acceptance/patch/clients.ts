/** One client for each service of the shop. Each reports its attempts, and can read back what was acknowledged. */
import { createInterface } from 'node:readline';
import { monotonicNow } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { FILES, PSQL, SHOP } from '../../system/hosts/shop/site.ts';
import { lengthOf, type Period } from '../served/verdict.ts';
import { TILL } from './setup/template.ts';

type Attempt = { readonly order: string; readonly isServed: boolean; readonly atMs: number };
type Shell = SystemdHosts['client'];

const CURL = "curl -fsk --noproxy '*'";
const SMB = `smbclient -U anna%cake //${FILES}/files -c`;
const GAP_MS = 6000;
const WAIT = { timeoutMs: 900_000, intervalMs: 500 };

export class ShopClient {
  readonly name: string;
  readonly #attempts: Attempt[] = [];
  readonly #shell: Shell;
  readonly #list: string | undefined;

  /** `write` stores the order `$n`, and `list` prints all orders. The client ends when the hosts are closed. */
  constructor(name: string, shell: Shell, write: string, list?: string) {
    this.name = name;
    this.#shell = shell;
    this.#list = list;
    const child = shell.start(
      `for n in $(seq 7200); do timeout 10 env ${write} >/dev/null 2>&1; echo $n $?; sleep 1; done`,
    );
    createInterface({ input: child.stdout }).on('line', (line) => {
      const [order = '', code] = line.split(' ');
      this.#attempts.push({ order, isServed: code === '0', atMs: monotonicNow() });
    });
  }

  get acknowledged(): readonly string[] {
    return this.#attempts.filter(({ isServed }) => isServed).map(({ order }) => order);
  }

  /** An interruption lasts from one served attempt to the next, if an attempt has failed or hung in between. */
  interruptionsSince(sinceMs: number): readonly Period[] {
    const periods: Period[] = [];
    let last = { atMs: sinceMs, hasFailed: false };
    for (const { isServed, atMs } of this.#attempts.filter((each) => each.atMs > sinceMs)) {
      if (isServed && (last.hasFailed || atMs - last.atMs > GAP_MS))
        periods.push({ fromMs: last.atMs, toMs: atMs });
      last = isServed ? { atMs, hasFailed: false } : { ...last, hasFailed: true };
    }
    return last.hasFailed ? [...periods, { fromMs: last.atMs, toMs: monotonicNow() }] : periods;
  }

  lossSince(sinceMs: number): number {
    return this.interruptionsSince(sinceMs).reduce((sum, each) => sum + lengthOf(each), 0);
  }

  /** Waits for three served attempts in a row that end after this call. */
  untilServed(): Promise<void> {
    const count = this.#attempts.length + 3;
    const isServed = (): boolean =>
      this.#attempts.length >= count && this.#attempts.slice(-3).every((each) => each.isServed);
    return eventually(`the client of ${this.name} is served`, isServed, WAIT);
  }

  async lostOrders(): Promise<readonly string[]> {
    if (this.#list === undefined) return [];
    const { acknowledged } = this;
    const stored = new Set((await this.#shell.until(this.#list)).split('\n'));
    return acknowledged.filter((order) => !stored.has(order));
  }
}

/** The shop's application only reads. */
export function startClients({ client, three }: SystemdHosts): readonly ShopClient[] {
  return [
    new ShopClient(
      'db',
      client,
      `${PSQL} -c "insert into sales values ($n)"`,
      `${PSQL} -c 'table sales'`,
    ),
    new ShopClient('shop', client, `${CURL} https://${SHOP}/`),
    new ShopClient(
      'till',
      client,
      `${CURL} -X PUT http://${TILL}:8090/$n`,
      `${CURL} http://${TILL}:8090/`,
    ),
    new ShopClient(
      'files',
      three,
      `${SMB} "put /etc/hostname $n"`,
      `set -o pipefail; ${SMB} ls | awk '$3 > 0 { print $1 }'`,
    ),
  ];
}
