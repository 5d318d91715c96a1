/** How agent calls terminate, and how the operation history records that: rows 5 to 15. */
import assert from 'node:assert/strict';
import { chmodSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Row } from '../row.ts';
import { type HistoryRecord, type OneNode, primitive, withNode } from './node.ts';

export const ROWS: readonly Row[] = [
  {
    number: 5,
    name: 'a child process that inherits the output does not delay the result',
    run: () => withNode(background),
  },
  {
    number: 6,
    name: 'output is kept up to 10 MiB',
    carriedBy: [
      [
        'packages/runners/ocf',
        'output is kept up to a limit, and a pipe held open causes no delay',
      ],
    ],
  },
  { number: 7, name: 'the last exit reason is used', run: () => withNode(reasons) },
  { number: 8, name: 'a successful operation has no exit reason', run: () => withNode(noReason) },
  { number: 9, name: 'a timeout kills all processes immediately', run: () => withNode(timeout) },
  {
    number: 10,
    name: 'with on-fail=block, a timeout kills only the agent',
    run: () => withNode(block),
  },
  {
    number: 11,
    name: 'a process that cannot be killed blocks only its own resource',
    carriedBy: [
      [
        'packages/executor/executor',
        'an unkillable agent blocks only its own resource until it exits',
      ],
    ],
  },
  { number: 12, name: 'the agent is missing', run: () => withNode(missing) },
  { number: 13, name: 'the agent is not executable', run: () => withNode(forbidden) },
  { number: 14, name: 'the exit code is not defined by OCF', run: () => withNode(unknownCode) },
  { number: 15, name: 'the agent is killed', run: () => withNode(killed) },
];

function shows(record: HistoryRecord, rc: number, status: number, reason: string | RegExp): void {
  assert.equal(record['rc-code'], String(rc));
  assert.equal(record['op-status'], String(status));
  if (typeof reason === 'string') assert.equal(record['exit-reason'], reason);
  else assert.match(record['exit-reason'] ?? '', reason);
}

async function background({ root, configure, result }: OneNode): Promise<void> {
  const pid = join(root, 'background.pid');
  const parameters = { on_start: `sleep 30 & echo $! > ${pid}` };
  await configure('daemon', primitive('daemon', parameters));
  const start = await result('daemon', 'last_0', 'start');
  shows(start, 0, 0, '');
  assert.ok(Number(start['exec-time']) < 15_000);
  process.kill(Number(readFileSync(pid, 'utf8')), 'SIGKILL');
}

async function reasons({ configure, result }: OneNode): Promise<void> {
  const says = (text: string): string => `echo "ocf-exit-reason:${text}" > /dev/stderr`;
  const parameters = { on_start: `${says('the first')}; ${says('the last')}; exit 1` };
  await configure('reasons', primitive('reasons', parameters));
  shows(await result('reasons', 'last_failure_0', 'start'), 1, 0, 'the last');
}

async function noReason({ configure, result }: OneNode): Promise<void> {
  const parameters = { on_start: 'echo "ocf-exit-reason:none at all" >&2' };
  await configure('well', primitive('well', parameters));
  shows(await result('well', 'last_0', 'start'), 0, 0, '');
}

/** Returns shell code for a start that hangs, has a child process, and traps SIGTERM. */
function endless(root: string, id: string): string {
  const file = join(root, id);
  return `trap "touch ${file}.term" TERM; sleep 61 & echo $! > ${file}.child; wait`;
}

function isAlive(root: string, id: string): boolean {
  const stat = `/proc/${readFileSync(join(root, `${id}.child`), 'utf8').trim()}/stat`;
  return existsSync(stat) && !/\) Z /.test(readFileSync(stat, 'utf8'));
}

async function timeout({ root, configure, result }: OneNode): Promise<void> {
  const parameters = { on_start: endless(root, 'late') };
  const op = { name: 'start', timeout: '2s' };
  // A second attempt would record its own child, which is still running.
  const meta = { 'migration-threshold': '1' };
  await configure('late', primitive('late', parameters, { ops: [[op]], meta }));
  const start = await result('late', 'last_failure_0', 'start');
  shows(start, 1, 2, 'Resource agent did not complete within 2s');
  assert.ok(!existsSync(join(root, 'late.term')), 'nobody sent it SIGTERM');
  assert.ok(!isAlive(root, 'late'));
}

async function block({ root, configure, result }: OneNode): Promise<void> {
  const parameters = { on_start: endless(root, 'blocked') };
  const op = { name: 'start', timeout: '2s', 'on-fail': 'block' };
  await configure('blocked', primitive('blocked', parameters, { ops: [[op]] }));
  shows(await result('blocked', 'last_failure_0', 'start'), 1, 2, /did not complete within 2s/);
  assert.ok(isAlive(root, 'blocked'), 'what it has started is left to people');
  process.kill(Number(readFileSync(join(root, 'blocked.child'), 'utf8')), 'SIGKILL');
}

async function missing({ configure, result }: OneNode): Promise<void> {
  const agent = 'class="ocf" provider="test" type="none"';
  await configure('missing', primitive('missing', {}, { agent }));
  shows(await result('missing', 'last_0', 'monitor'), 5, 7, /ocf:test:none is not installed/);
}

async function forbidden({ root, configure, result }: OneNode): Promise<void> {
  const path = join(root, 'usr/lib/ocf/resource.d/test/plain');
  writeFileSync(path, '#!/bin/sh\n');
  chmodSync(path, 0o644);
  const agent = 'class="ocf" provider="test" type="plain"';
  await configure('forbidden', primitive('forbidden', {}, { agent }));
  const wanted = /^Child process was unable to execute file .*plain: EACCES; .*chmod/;
  shows(await result('forbidden', 'last_failure_0'), 4, 0, wanted);
}

async function unknownCode({ configure, result }: OneNode): Promise<void> {
  await configure('odd', primitive('odd', { on_start: 'exit 77' }));
  shows(await result('odd', 'last_failure_0', 'start'), 1, 0, '');
}

async function killed({ configure, result }: OneNode): Promise<void> {
  await configure('killed', primitive('killed', { on_start: 'kill -9 $$' }));
  const reason = 'Resource agent interrupted by Killed signal';
  shows(await result('killed', 'last_failure_0', 'start'), 1, 4, reason);
}
