/** The till's customer. It runs on the host, so no failure of a machine can erase a receipt. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { auditReceipts, describeAudit, LEDGER_FILE, parseReceipts } from '@holdfast/demo';
import type { MachineName } from '@holdfast/harness/machines.js';
import { IN_LAB_NETWORK, untilSeen, type VirtualLab } from './lab.ts';

export const TILL_ADDRESS = '10.77.0.100';
export const TILL_DIRECTORY = '/srv/shop';

const MAIN = fileURLToPath(new URL('customer-main.js', import.meta.url));

export type LabCustomer = {
  /** Waits for several new receipts, because one may already be on its way. */
  readonly untilServed: () => Promise<void>;
  /** Rejects unless the machine's ledger has every receipt exactly once. Returns a summary. */
  readonly audit: (name: MachineName) => Promise<string>;
  readonly stop: () => void;
};

export function startLabCustomer(lab: VirtualLab, intervalMs: number): LabCustomer {
  const [program, ...args] = IN_LAB_NETWORK;
  const child = spawn(
    program,
    [...args, process.execPath, MAIN, TILL_ADDRESS, String(intervalMs)],
    { stdio: ['ignore', 'pipe', 'inherit'] },
  );
  const stop = (): void => {
    process.off('exit', stop);
    child.kill();
  };
  process.once('exit', stop);
  let output = '';
  let lastMs: number | undefined;
  let longestPauseMs = 0;
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    const nowMs = performance.now();
    longestPauseMs = Math.max(longestPauseMs, nowMs - (lastMs ?? nowMs));
    lastMs = nowMs;
    output += text;
  });
  return {
    stop,
    untilServed: () => {
      const wanted = parseReceipts(output).length + 3;
      return untilSeen('the till sells', () =>
        Promise.resolve(parseReceipts(output).length >= wanted),
      );
    },
    audit: async (name) => {
      const receipts = parseReceipts(output);
      // `must` trims the output, and the audit treats a last line without a newline as incomplete.
      const ledger = await lab.must(name, `cat ${TILL_DIRECTORY}/${LEDGER_FILE}`);
      const audit = auditReceipts(receipts, `${ledger}\n`);
      assert.ok(audit.isCorrect, describeAudit(audit));
      const gap = parseReceipts(`${ledger}\n`).find(({ number }, index) => number !== index + 1);
      assert.equal(gap, undefined, 'the ledger lacks sales of an earlier row');
      return `${describeAudit(audit)}; the longest pause was ${Math.round(longestPauseMs / 1000)} s`;
    },
  };
}
