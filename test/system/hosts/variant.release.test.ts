/** A pair in which haone has rust-coreutils, sudo-rs and systemd-networkd, and whose nodes are updated one at a time. */
import { guestDefinitionPath } from '@holdfast/guest';
import { bootEnginePair, missingEngines, startEngine } from '@holdfast/harness/engines.js';
import { defineGuest } from '@holdfast/harness/guests.js';
import { installMockDrbd, MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import {
  hostsFor,
  missingVariantHosts,
  type SystemdHost,
  type SystemdHosts,
} from '@holdfast/harness/systemd-hosts.js';
import t, { type Test } from 'tap';
import { SSH_ANSWERS } from '../../acceptance/install/pages.ts';
import { typeAtTerminal } from '../../acceptance/install/terminal.ts';
import { NEWER_COMPOSE, PLUGIN_PATH, PROJECT } from './newer-compose.ts';

const skip = missingEngines() || missingVariantHosts();
const TPM = "<tpm model='tpm-tis'><backend type='emulator' version='2.0'/></tpm>";
const SETUP_GUEST = `crm setup vm till --disk ${MOCK_DISK} --yes`;
/** Direct reads fail as soon as the setup has verified the volume. */
const FAILING_READS = `#!/bin/sh
case "$*" in *' read /dev/drbd'*) [ ! -e ${guestDefinitionPath('till')} ] || exit 1 ;; esac
exec /usr/bin/real-perl "$@"
`;
const UNIT = '/usr/lib/systemd/system/haproxy.service';

async function bootVariant(t: Test, engine: 'docker' | 'libvirt'): Promise<SystemdHosts> {
  const hosts = await bootEnginePair({ variantHost: 'haone' });
  t.teardown(() => hosts.close());
  await Promise.all([installMockDrbd(hosts), startEngine(hosts, engine)]);
  return hosts;
}

async function verdict(host: SystemdHost): Promise<string> {
  await host.run('crm resource preflight');
  await host.until('crm status', /Failover: (ready|NOT ready)/);
  return host.must('crm status || true');
}

void t.test('a guest with a TPM', { skip, timeout: 900_000 }, async (t) => {
  const hosts = await bootVariant(t, 'libvirt');
  const { one, two } = hosts;
  const tools =
    '/usr/bin/dd --version; sudo --version 2>&1; systemctl is-active systemd-networkd networking';
  t.match((await one.run(tools)).out, /dd (\(uutils|0\.).*sudo-rs.*\nactive\ninactive/s);
  t.match((await two.run(tools)).out, /Free Software.*Sudo version.*\ninactive\nactive/s);
  await defineGuest(hosts, 'till', { devices: TPM });
  await one.must('virsh start till');

  await t.test('returns to libvirt if its state becomes unreadable', async (t) => {
    await hosts.each(async (host) => {
      await host.must('mv /usr/bin/perl /usr/bin/real-perl');
      await host.write('/usr/bin/perl', FAILING_READS, 0o755);
    });
    const { out, err } = await one.run(SETUP_GUEST);
    t.match(out + err, /cannot restore the UEFI variables/);
    t.match(await one.must('crm setup vm --undo --yes 2>&1'), /keeps the UEFI variables/);
    t.match(await one.must('virsh domstate till'), /running/);
    await hosts.each((host) => host.must('mv /usr/bin/real-perl /usr/bin/perl'));
  });

  await t.test('is taken over, and migrates in both directions', async (t) => {
    await hosts.each((host) =>
      host.must(`dd if=/dev/zero of=${MOCK_DISK} bs=1M seek=1023 count=1 conv=fsync`),
    );
    await one.must(SETUP_GUEST);
    for (const host of [two, one]) {
      await one.must(`crm --wait resource move till ${host.name}`);
      t.match(await host.must('virsh domstate till --reason'), /running \(migrated/);
      await hosts
        .peerOf(host)
        .until('! pgrep -f "[-]-listen=/run/holdfast-migration|^ssh .*virt-ssh-helper"');
    }
    await one.must('crm --wait resource clear till');
  });

  await t.test('can fail over although it cannot migrate', async (t) => {
    await two.must('mv /usr/bin/virt-ssh-helper /root');
    const status = await verdict(one);
    t.match(status, /Failover: ready/);
    t.match(status, /a live migration to .* would fail/);
    t.match(await one.must('crm resource preflight till'), /warning: a live migration/);
  });
});

void t.test('a Compose project and a unit', { skip, timeout: 900_000 }, async (t) => {
  const { one, two } = await bootVariant(t, 'docker');

  await t.test('the data keeps its owners and attributes', async (t) => {
    await one.write('/opt/shop/compose.yaml', PROJECT);
    await one.must(`cd /opt/shop; mkdir -p pages data/empty; echo open >pages/index.html; cd data
      echo a >file; ln file twin; ln -s file link; mkfifo pipe; chown -hR anna: .
      setfacl -m u:nobody:r file; setfacl -dm u:nobody:r empty`);
    const list = 'getfacl file empty; stat -c "%n %U %a %h" file empty link pipe';
    const before = await one.must(`cd /opt/shop/data; ${list}`);
    await one.must(
      `crm setup service --yes --compose /opt/shop/compose.yaml --disk ${MOCK_DISK} --data new --mount /srv/shop --address 10.78.0.100`,
    );
    await one.must('crm --wait resource move shop haone; crm --wait resource clear shop');
    t.equal(await one.must(`cd /srv/shop/binds/data; ${list}`), before);
  });

  await t.test('a newer Compose on the standby is no obstacle', async (t) => {
    await two.write(PLUGIN_PATH, NEWER_COMPOSE, 0o755);
    t.match(await verdict(one), /Failover: ready/);
  });

  await t.test('a changed unit file is an obstacle unless an update explains it', async (t) => {
    await one.must('crm --wait configure primitive proxy systemd:haproxy op monitor interval=10s');
    const edit = `sed -i '/^\\[Service/a Nice=1' ${UNIT}; systemctl daemon-reload`;
    await two.must(edit);
    t.match(await verdict(one), /NOT ready.*haproxy\.service/s);
    await two.must(
      `sed -i '/^Package: haproxy$/,/^$/s/^Version: .*/&+1/' /var/lib/dpkg/status; ${edit}`,
    );
    t.match(await verdict(one), /Failover: ready/);
  });

  await t.test('an upgrade of Holdfast selects the new version', async (t) => {
    await one.must('/usr/lib/holdfast/folders add 99.0');
    t.equal(await one.must('readlink /usr/lib/holdfast/current'), '99.0\n');
  });
});

void t.test('a node joins through sudo-rs with a password', { skip }, async (t) => {
  const { one, two } = await hostsFor(t, { variantHost: 'haone' });
  await one.must('crm cluster init --fence manual');
  const join = `crm cluster join anna@${one.address} --fence manual`;
  const { code, screen } = await typeAtTerminal(
    [...two.enter, 'script', '-qec', join, '/dev/null'],
    [[/Addresses .*: $/, ''], ...SSH_ANSWERS, [/\(y\/n\) $/, 'y']],
  );
  t.equal(code, 0, screen);
  t.match(screen, /sudo password for anna.*hatwo has joined/s);
});
