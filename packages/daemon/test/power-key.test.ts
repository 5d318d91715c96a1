import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { milliseconds, nodeName } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import t from 'tap';
import { PowerKeyLock } from '#src/node/power-key.js';

function fencing(agent: string, node: string) {
  const devices = [{ id: 'd', agent, parameters: { pcmk_host_list: node } }];
  return { devices, levels: [], timeoutMs: milliseconds(60_000), isConcurrent: true };
}

void t.test('the power key is locked only while a BMC fences this node', async (t) => {
  const bin = t.testdir({ conf: '#HandlePowerKey=poweroff\n' });
  const programs = {
    'systemd-analyze': `cat ${bin}/conf; echo >>${bin}/reads`,
    'systemd-inhibit': `echo "$1" >${bin}/lock; shift 4; "$@"; rm ${bin}/lock`,
  };
  for (const [name, text] of Object.entries(programs))
    writeFileSync(`${bin}/${name}`, `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  const notes: unknown[] = [];
  const lock = new PowerKeyLock((entry) => notes.push(entry), { PATH: `${bin}:/usr/bin:/bin` });
  const self = nodeName('a');
  lock.update(fencing('fence-ipmi', 'b'), self);
  lock.update(fencing('fence_ipmilan', 'a'), self);
  await eventually('the lock is taken', () => notes.length === 1);
  t.equal(readFileSync(`${bin}/lock`, 'utf8'), '--what=handle-power-key\n');
  lock.update(fencing('fence-pdu', 'a'), self);
  await eventually('the lock is released', () => !existsSync(`${bin}/lock`));
  t.equal(readFileSync(`${bin}/reads`, 'utf8'), '\n', 'only one configuration needed it');
});
