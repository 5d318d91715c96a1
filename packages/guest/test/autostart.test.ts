/** Runs the scripts that suspend and restore libvirt's autostart, in a directory that stands for /etc/libvirt. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, symlinkSync } from 'node:fs';
import { fail, ok } from '@holdfast/base';
import t from 'tap';
import { restoreGuestAutostart, suspendGuestAutostart } from '#src/autostart.js';
import type { GuestRunner } from '#src/commands.js';

/** The functions keep the scripts away from a libvirt on this machine. */
const run: GuestRunner = ([, , script = '', ...words]) => {
  const text = `systemctl() { false; }; sync() { :; }\n${script}`;
  const { status, stdout, stderr } = spawnSync('sh', ['-c', text, ...words], { encoding: 'utf8' });
  return Promise.resolve(status === 0 ? ok(stdout) : fail(stderr));
};

void t.test("a guest's autostart is suspended for as long as it has a resource", async (t) => {
  const top = t.testdir({ qemu: { autostart: {}, 'my till.xml': '<uuid>ab-12</uuid>' } });
  const link = `${top}/qemu/autostart/my till.xml`;
  symlinkSync(`${top}/qemu/my till.xml`, link);
  await suspendGuestAutostart(run, 'till', { name: 'my till', uuid: undefined }, top);
  t.notOk(existsSync(link));
  t.equal(readFileSync(`${top}/holdfast-autostart/till/guest`, 'utf8'), 'ab-12 my till\n');
  await restoreGuestAutostart(run, ['other', 'till'], top);
  t.notOk(existsSync(link));
  await restoreGuestAutostart(run, ['other'], top);
  t.same([existsSync(link), existsSync(`${top}/holdfast-autostart/till`)], [true, false]);
});
