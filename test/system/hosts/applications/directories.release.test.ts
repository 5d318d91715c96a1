/** Tests a volume with several directories, with Debian's CUPS on the mock DRBD. */
import { cutPower, drbdRefusals, installMockDrbd, MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import { bootPair, missingSystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';

const PACKAGES = ['cups-daemon', 'cups-client'];
const DIRECTORIES = ['/var/spool/cups', '/etc/cups', '/var/cache/cups', '/srv/scans'];
const mounts = (paths: readonly string[]): string =>
  paths.map((each) => `--mount ${each}`).join(' ');
const SETUP = `crm setup service --yes --name print --service cups.service --check 631 \
  --address 10.78.0.112 --disk ${MOCK_DISK}`;

const skip = missingSystemdHosts(PACKAGES, 'trixie');

void t.test('the spool and the settings of CUPS move together', { skip }, async (t) => {
  const hosts = await bootPair({ suite: 'trixie' });
  t.teardown(() => hosts.close());
  const { one } = hosts;
  await installMockDrbd(hosts);
  await hosts.each(async (host) => {
    await host.install(...PACKAGES, 'e2fsprogs');
  });
  await one.must('lpadmin -p office -E -v file:/dev/null; lp -d office -H hold /etc/hostname');
  await hosts.each((host) => host.must('systemctl disable --now cups.socket cups.path'));
  const modes = `stat -c '%n %U:%G %a' ${DIRECTORIES.slice(0, 2).join(' ')}`;
  const before = await one.must(modes);

  for (const [paths, error] of [
    [['/etc/cups', '/etc/cups/ppd'], /ppd is already replicated/],
    [['/var/spool/cups', '/etc/default'], /the host needs \/etc\/default/],
    [DIRECTORIES, /both nodes have files.*--copy-from/],
  ] as const)
    t.match((await one.run(`${SETUP} --data new ${mounts(paths)} 2>&1`)).out, error);
  await one.must(`${SETUP} --data new --copy-from haone ${mounts(DIRECTORIES)}`);
  t.match(await one.must(`${SETUP} --data new ${mounts(DIRECTORIES.toReversed())}`), /already/);

  const first = (await one.exists('/etc/cups/cupsd.conf')) ? one : hosts.two;
  const second = hosts.peerOf(first);
  t.equal(await second.must(`find ${DIRECTORIES.join(' ')} -mindepth 1`), '');
  t.equal(await first.must(modes), before);
  await first.must('lpadmin -p labels -E -v file:/dev/null; echo scan >/srv/scans/1');
  await first.must(`crm --wait resource move print ${second.name} --until-done`);
  t.match(await second.until('lpstat -v -o', /labels/), /office-1/);
  await second.until('crm status services', /^OK/m);
  await second.must('echo scan >/srv/scans/2; sync -f /srv/scans');

  await cutPower(hosts, second);
  t.match(await first.until('lpstat -v -o', /labels/), /office-1/);
  t.equal(await first.must('ls /srv/scans'), '1\n2\n');
  t.same(drbdRefusals(hosts), []);
});
