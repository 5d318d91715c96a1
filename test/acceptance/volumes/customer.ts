/** The till's customer. It runs outside the hosts, so no failure can erase a receipt. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { shellLine } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import { auditReceipts, describeAudit, LEDGER_FILE, parseReceipts } from '@holdfast/demo';
import {
  KERNEL_WAIT,
  type SystemdHost,
  type SystemdHosts,
} from '@holdfast/harness/systemd-hosts.js';
import { TILL_ADDRESS, TILL_DIRECTORY } from './setup/templates.ts';

const MAIN = join(import.meta.dirname, 'customer-main.js');
const SALE_INTERVAL_MS = 200;

export class Customer {
  readonly #hosts: SystemdHosts;
  readonly #address: string;
  #output = '';
  #stop: (() => void) | undefined;

  constructor(hosts: SystemdHosts, address = TILL_ADDRESS) {
    this.#hosts = hosts;
    this.#address = address;
  }

  get receiptCount(): number {
    return parseReceipts(this.#output).length;
  }

  /** Begins or continues to buy. Waits for several new receipts, because one may already be on its way. */
  untilServed(): Promise<void> {
    this.#stop ??= this.#start();
    const wanted = this.receiptCount + 3;
    return eventually('the till sells', () => this.receiptCount >= wanted, KERNEL_WAIT);
  }

  stop(): void {
    this.#stop?.();
    this.#stop = undefined;
  }

  /** Rejects unless the host's ledger has every receipt exactly once. Returns a summary. */
  async audit(host: SystemdHost): Promise<string> {
    const receipts = parseReceipts(this.#output);
    const ledger = await host.read(`${TILL_DIRECTORY}/${LEDGER_FILE}`);
    const audit = auditReceipts(receipts, ledger);
    assert.ok(audit.isCorrect, describeAudit(audit));
    const gap = parseReceipts(ledger).find(({ number }, index) => number !== index + 1);
    assert.equal(gap, undefined, 'the ledger lacks sales of an earlier row');
    return describeAudit(audit);
  }

  #start(): () => void {
    const command = shellLine(process.execPath, MAIN, this.#address, String(SALE_INTERVAL_MS));
    const child = this.#hosts.client.start(`exec ${command}`);
    child.stderr.pipe(process.stderr);
    child.stdout.setEncoding('utf8').on('data', (text: string) => (this.#output += text));
    return () => child.stdin.end();
  }
}
