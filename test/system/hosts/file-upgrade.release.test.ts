/** Copies files while a pair is upgraded from the previous release, which has no baseline. */
import {
  formPair,
  hostsFor,
  missingSystemdHosts,
  type SystemdHost,
  untilPairOnline,
} from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import { installRelease } from '../../acceptance/packages/upgrade-steps.ts';

const UNIT = '[Service]\nEnvironmentFile=/etc/till.env\nExecStart=/bin/sleep infinity\n';
const COPY = 'crm resource sync-files --yes --only /etc/till.env';

void t.test('copies work throughout an upgrade', { skip: missingSystemdHosts() }, async (t) => {
  const hosts = await hostsFor(t, { isInstalled: false });
  const { one, two } = hosts;
  await installRelease(hosts);
  await formPair(hosts);
  await hosts.each((host) =>
    host.must('cat >/etc/systemd/system/till.service; echo A=0 >/etc/till.env', UNIT),
  );
  await one.must('crm --wait configure primitive till systemd:till op monitor interval=10s');
  await hosts.each((host) => host.must('systemctl stop ssh'));
  const upgrade = async (host: SystemdHost): Promise<void> => {
    await host.install('/srv/holdfast/holdfast_*');
    await host.must('systemctl restart holdfast');
    await untilPairOnline(hosts);
    await host.until('grep till.env /var/lib/holdfast/baselines/*.json');
  };
  const copy = async (from: SystemdHost, text: string): Promise<void> => {
    await from.must(`echo ${text} >/etc/till.env; ${COPY}`);
    t.equal(await hosts.peerOf(from).read('/etc/till.env'), `${text}\n`, text);
  };
  await upgrade(two);
  await copy(two, 'TO=old');
  await copy(one, 'TO=new');
  await upgrade(one);
  await two.until(
    `grep "$(sha256sum </etc/till.env | cut -c-64)" /var/lib/holdfast/baselines/*.json`,
  );
  await copy(one, 'TO=both');
});
