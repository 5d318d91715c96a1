/** Init scripts and systemd units as resources: rows 16 to 21. */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Row } from '../row.ts';
import { type OneNode, primitive, withNode } from './node.ts';

const SYSTEMD = 'packages/runners/systemd';

export const ROWS: readonly Row[] = [
  { number: 16, name: 'the exit codes of an init script', run: () => withNode(initScripts) },
  {
    number: 17,
    name: 'a failed unit counts as not running',
    carriedBy: [
      [SYSTEMD, 'whether a unit runs is what ActiveState says, whatever became of its file'],
    ],
  },
  {
    number: 18,
    name: 'a running unit is marked as managed by the cluster',
    carriedBy: [[SYSTEMD, 'a unit has a world-readable drop-in from its start until its stop']],
  },
  {
    number: 19,
    name: 'a unit does not exist',
    carriedBy: [
      [SYSTEMD, 'whether a unit runs is what ActiveState says, whatever became of its file'],
    ],
  },
  {
    number: 20,
    name: 'a unit remains in a transitional state',
    carriedBy: [[SYSTEMD, 'an operation that waits can be killed, and the next one goes on']],
  },
  {
    number: 21,
    name: 'service: without an init script refers to a unit',
    carriedBy: [[SYSTEMD, 'service: is the script where there is one, else the unit']],
  },
];

async function initScripts({ root, configure, result }: OneNode): Promise<void> {
  const folder = join(root, 'etc/init.d');
  mkdirSync(folder, { recursive: true });
  const expected = { 3: 7, 1: 7, 150: 5, 4: 1 };
  for (const [code, rc] of Object.entries(expected)) {
    const id = `script${code}`;
    const text = `#!/bin/sh\n[ "$1" != status ] || exit ${code}\n`;
    writeFileSync(join(folder, id), text, { mode: 0o755 });
    const agent = `class="lsb" type="${id}"`;
    await configure(id, primitive(id, {}, { agent, meta: { 'target-role': 'Stopped' } }));
    const probe = await result(id, rc === 7 ? 'last_0' : 'last_failure_0');
    assert.equal(probe['rc-code'], String(rc), id);
  }
}
