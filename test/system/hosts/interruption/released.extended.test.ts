/** The packages of 0.5.0 begin two setups. After an upgrade, the other node finishes them. */
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  formPair,
  hostsFor,
  missingSystemdHosts,
  untilPairOnline,
} from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import {
  missingRelease,
  LATEST_RELEASE,
  releasedPackage,
} from '../../../compatibility/build-release.ts';
import { advisedCommand, runUntilKilled } from './interrupt.ts';
import {
  PASSWORD,
  prepareShop,
  readDatabase,
  readShop,
  SETUP_DATABASE,
  SETUP_SHOP,
} from './shop.ts';

const release = LATEST_RELEASE;
const skip = missingSystemdHosts(['postgresql']) || missingRelease(release);

void t.test('setups that 0.5.0 has begun', { skip }, async (t) => {
  const hosts = await hostsFor(t, { isInstalled: false });
  const { one, two } = hosts;
  copyFileSync(await releasedPackage(release), join(hosts.share, 'released.deb'));
  await hosts.each((host) =>
    host.install('/srv/share/released.deb', '/srv/holdfast/holdfast-runtime_*'),
  );
  await formPair(hosts);
  await prepareShop(hosts);
  // That release records a step after printing it, so the named step does not run.
  for (const [line, word] of [
    [SETUP_SHOP, 'create the filesystem'],
    [`${SETUP_DATABASE} ${PASSWORD}`, 'add the resources'],
  ] as const)
    t.match(
      await runUntilKilled(one, `crm ${line}`, `^(?!.*${word})`, '/var/lib/holdfast-setup'),
      word,
    );

  for (const host of hosts.all) {
    await host.install('/srv/holdfast/holdfast_*');
    await host.must('systemctl restart holdfast');
    await untilPairOnline(hosts);
  }
  for (const title of ['the first setup', 'the second setup']) {
    const command = await advisedCommand(t, two, title);
    await two.must(`${command} ${command.includes('postgres') ? PASSWORD : ''} --yes`);
  }
  t.notMatch(await one.until('crm status', /Failover: ready/), 'unfinished');
  await one.must('crm --wait node standby haone');
  await readShop(hosts);
  await readDatabase(hosts);
  t.same(await hosts.fencings(), []);
});
