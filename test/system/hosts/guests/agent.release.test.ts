/** Tests ocf:holdfast:vm with real libvirt, OVMF and swtpm. */
import { bootEnginePair, missingEngines } from '@holdfast/harness/engines.js';
import { cutPower } from '@holdfast/harness/mock-drbd.js';
import t from 'tap';
import { callAgent, CONFIG, migrate, prepareGuest, STATE } from './agent-pair.ts';

/** Records the restored files before the firmware changes them. */
const HOOK = `#!/bin/sh\n[ "$2" != prepare ] || { ${STATE}; } >/run/state-at-start || true\n`;

void t.test('a guest with UEFI and a TPM', { skip: missingEngines() }, async (t) => {
  const hosts = await bootEnginePair();
  t.teardown(() => hosts.close());
  const { one, two } = hosts;
  await one.must('install -D <(cat) /etc/libvirt/hooks/qemu', HOOK);
  await prepareGuest(hosts);
  t.equal(await callAgent(one, 'start'), 'exit 0');
  await one.until('sleep 1; cat /run/console', /No bootable option/);

  await t.test('a migration that cannot finish leaves the guest running', async (t) => {
    t.match(
      await callAgent(one, 'migrate_to', 'migration_speed=1', 'CRM_meta_timeout=30000'),
      /could not be copied in time.*exit 75/s,
    );
    t.same([await callAgent(one, 'monitor'), await callAgent(two, 'stop')], ['exit 0', 'exit 0']);
  });

  await t.test('the state follows a migration', async (t) => {
    const before = await one.must(STATE);
    t.equal(await migrate(one, two), 'exit 0,exit 0,exit 0');
    t.equal(await two.must(STATE), before);
  });

  await t.test('a change of the state survives a power cut', async (t) => {
    await one.must('drbdadm secondary till');
    // The firmware counts its boots in a variable.
    await two.must('virsh reset till');
    await two.until('sleep 1; cat /run/console', /No bootable option/);
    const changed = await two.must(`sleep 3; ${STATE}`);
    // libvirt may have deleted the TPM state on the source of the migration.
    t.not((await one.run(STATE)).out, changed);
    await cutPower(hosts, two);
    await one.until('drbdsetup status --json', /Connecting/);
    await one.must('drbdadm primary till');
    t.equal(await callAgent(one, 'start'), 'exit 0');
    t.equal(await one.read('/run/state-at-start'), changed);
  });

  await t.test('a deaf guest is destroyed', async (t) => {
    t.match(await callAgent(one, 'stop', 'shutdown_timeout=6s'), /did not shut down.*\nexit 0/);
    t.equal(await callAgent(one, 'start'), 'exit 0');
  });

  await t.test('a guest outlives libvirtd, and stops without it or its file', async (t) => {
    await one.must(`systemctl stop 'libvirtd*'; rm ${CONFIG}`);
    t.match(await callAgent(one, 'monitor'), /libvirt-unavailable.*\n.*monitor-unknown.*\nexit 0/);
    t.match(await callAgent(one, 'stop'), /libvirt is not available.*\nexit 0/);
    t.notMatch(await one.must('ps -eo args'), /qemu-system|guest-state|swtpm/);
  });
});
