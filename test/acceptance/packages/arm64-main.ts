/** Entry point of `npm run accept -- arm64`. Runs one node of a pair on the arm64 runtime under qemu-user. */
import assert from 'node:assert/strict';
import { bootPair, type SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { runAcceptanceList } from '../program.ts';
import { runBuildProgram } from './npm-project.ts';

/**
 * The hosts share the machine's kernel, so binfmt_misc is left alone. A script starts the emulator instead, and
 * `process.execPath` names that script. The code cache that the native runtime has written stays in place.
 */
const INSTALL = `systemctl stop holdfast
node=/usr/lib/holdfast/runtime/bin/node
dpkg --remove --force-depends holdfast-runtime
rpm -i --nodeps --ignorearch /srv/share/*.aarch64.rpm
cp $node /opt/node
rpm -e holdfast-runtime
dpkg --install --force-architecture --force-depends /srv/share/*_arm64.deb
cmp $node /opt/node
echo "process.execPath = '$node'" >/opt/exec-path.cjs
printf '%s\\n' '#!/bin/sh' 'exec qemu-aarch64 -L /usr/aarch64-linux-gnu /opt/node -r /opt/exec-path.cjs "$@"' >$node
systemctl start holdfast`;

async function failsOverToArm(pair: SystemdHosts): Promise<void> {
  const { one, two } = pair;
  const options = ['--only', 'holdfast-runtime', '--arch', 'arm64', '--uncompressed'];
  for (const program of ['package-deb.mjs', 'package-rpm.mjs'])
    runBuildProgram(program, [...options, '--to', pair.share]);
  await two.install('rpm', 'qemu-user', 'libstdc++6-arm64-cross', 'libatomic1-arm64-cross');
  await two.must(INSTALL);
  assert.match(
    await two.must('readlink /proc/$(systemctl show -P MainPID holdfast)/exe'),
    /qemu-aarch64/,
  );
  await one.until('crm status', /Online: \[ haone hatwo \]/);
  await two.must(
    'crm configure primitive shop ocf:holdfast:service params command="/bin/sleep 9999" op monitor interval=5s',
  );
  await one.must('crm --wait resource move shop haone');
  await two.until('crm status', /shop.*Started haone/);
  assert.deepEqual(await pair.fencings(), []);
  one.holdBoot();
  await one.hang();
  await two.until('crm status', /shop.*Started hatwo/);
  await two.must('pgrep -xf "/bin/sleep 9999"');
  assert.notDeepEqual(await pair.fencings(), []);
}

async function run(): Promise<void> {
  const pair = await bootPair();
  try {
    await failsOverToArm(pair);
  } finally {
    await pair.close();
  }
}

const name = 'an emulated arm64 node joins, changes the configuration, fences and takes over';
await runAcceptanceList({
  name: 'arm64',
  rows: [{ number: 1, name, run }],
  count: 1,
  needsMax: 0,
  atOnce: 1,
});
