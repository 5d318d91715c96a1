import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, copyFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import t from 'tap';
import { eventually } from '@holdfast/base/test/eventually.js';
import {
  auditReceipts,
  describeAudit,
  LEDGER_FILE,
  parseReceipts,
  startCustomer,
  TILL_MAIN,
} from '@holdfast/demo';
import { temporaryDirectory } from './support.ts';

const address = `127.${randomInt(16, 250)}.${randomInt(1, 250)}.100`;

void t.test('the audit finds lost and duplicated receipts', (t) => {
  const rows: readonly [string, string, string, string, boolean][] = [
    ['all are recorded', '1 a\n2 b\n', '1 a\n2 b\n', '2 receipts, 0 lost, 0 duplicated', true],
    ['one sale is unanswered', '1 a\n', '1 a\n2 b\n', '1 receipts, 0 lost, 0 duplicated', true],
    ['the last line is torn', '1 a\n2 b\n', '1 a\n2 b', '1 lost (first: number 2)', false],
    ['a number was reused', '1 a\n1 b\n', '1 b\n', '1 lost (first: number 1)', false],
    ['a sale was charged twice', '2 a\n', '1 a\n2 a\n', '0 lost, 1 duplicated', false],
    ['two sales share a number', '1 a\n1 b\n', '1 a\n1 b\n', '0 lost, 1 duplicated', false],
    ['an audit of no receipts proves nothing', '', '', '0 receipts', false],
  ];
  for (const [why, held, ledger, description, isCorrect] of rows) {
    const audit = auditReceipts(parseReceipts(held), ledger);
    t.match(describeAudit(audit), description, why);
    t.equal(audit.isCorrect, isCorrect, why);
  }
  t.end();
});

void t.test('the customer repeats an unanswered sale under the same ID', async (t) => {
  const requests: string[] = [];
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.on('data', (data) => {
      requests.push(data.toString());
      if (requests.length === 1) socket.destroy();
      else if (requests.length > 2) socket.write(`7 ${data.toString()}`);
    });
  }).listen(8081, address);
  await once(server, 'listening');
  const customer = startCustomer({ address, port: 8081, intervalMs: 1, timeoutMs: 100 });
  await eventually('the customer has two receipts', () => customer.receipts.length >= 2);
  await customer.pause();
  server.close();
  const ids = customer.receipts.map(({ id }) => `${id}\n`);
  t.strictSame(requests.slice(0, 3), [ids[0], ids[0], ids[0]], 'after a reset and after silence');
  t.not(ids[1], ids[0]);
});

void t.test('a copy of the till continues its ledger after a crash', async (t) => {
  const directory = temporaryDirectory(t);
  const [program, ledger] = [join(directory, 'till.mjs'), join(directory, LEDGER_FILE)];
  copyFileSync(TILL_MAIN, program);
  const start = (): ChildProcess => {
    const args = [program, '--directory', directory, '--listen', `${address}:8080`];
    const child = spawn(process.execPath, args, { stdio: 'ignore' });
    t.teardown(() => child.kill('SIGKILL'));
    return child;
  };
  const first = start();
  const customer = startCustomer({ address, port: 8080, intervalMs: 5, timeoutMs: 30_000 });
  t.teardown(() => customer.pause());
  await eventually('the till sells', () => customer.receipts.length >= 3);
  await customer.pause();
  first.kill('SIGKILL');
  await once(first, 'exit');
  // The crash came after the next sale was recorded but before its response, and it left a torn line.
  const next = customer.receipts.length + 1;
  const name = customer.receipts[0]?.id.split('-')[0] ?? '';
  appendFileSync(ledger, `${next} ${name}-${next}\n99 to`);
  start();
  customer.resume();
  await eventually('the till sells again', () => customer.receipts.length > next);
  await customer.pause();
  t.strictSame(parseReceipts(readFileSync(ledger, 'utf8')), customer.receipts);
  t.equal(customer.receipts.at(-1)?.number, customer.receipts.length, 'no number is skipped');
  t.match(spawnSync(process.execPath, [program, '--listen', 'x'], { encoding: 'utf8' }), {
    status: 64,
    stderr: /usage: till --directory/,
  });
});
