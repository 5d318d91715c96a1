/** `crm cluster patch` on hosts with systemd and without SSH. `npm run accept -- patch` covers data and power losses. */
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  builtPackages,
  formPair,
  hostsFor,
  missingSystemdHosts,
  pairFor,
  type SystemdHosts,
} from '@holdfast/harness/systemd-hosts.js';
import t, { type Test } from 'tap';
import { installRelease } from '../../acceptance/packages/upgrade-steps.ts';
import { installExtras, offerExtras, offerRebuilt } from '../../acceptance/patch/updates.ts';

const skip = missingSystemdHosts(['nginx']);
const PATCH = 'cluster patch --yes';
const SECRET = 'hunter2';
const UNIT = '[Service]\nExecStart=/usr/bin/python3 -m http.server 8080 -d /opt/shop\n';
const DAEMON = 'ps -o args= "$(systemctl show -P MainPID holdfast)"';

const untilReady = ({ one }: SystemdHosts) => one.until('sleep 1; crm status', /Failover: ready/);

async function openShop(hosts: SystemdHosts): Promise<void> {
  const { one, two } = hosts;
  await one.authorizeOn(two);
  await installExtras(hosts);
  await hosts.each(async (host) => {
    await host.install('nginx');
    await host.write('/etc/systemd/system/shop.service', UNIT);
    await host.write('/opt/shop/health', 'ok\n');
  });
  await one.must(`crm setup service --service shop.service --address 10.78.0.100 --check http://10.78.0.100:8080/health --yes
    crm setup service --hot-standby --service nginx.service --address 10.78.0.101 --check http://10.78.0.101/ --yes
    crm --wait node standby haone; crm --wait node online haone`);
  await hosts.each((host) => host.must('systemctl disable --now ssh; usermod -aG haclient anna'));
  await untilReady(hosts);
}

async function refuses(t: Test, hosts: SystemdHosts) {
  const { one } = hosts;
  t.match(await one.run(`runuser -u anna -- /usr/sbin/crm ${PATCH}`), { err: 'requires root' });
  t.match(await one.crm('cluster patch -- touch /root/ran'), { code: 107, err: 'add --yes' });
  for (const [begin, end, err] of [
    ['node standby haone', 'node online haone', /haone is in standby/],
    ['node maintenance hatwo', 'node ready hatwo', /hatwo.*maintenance/],
  ] as const) {
    await one.must(`crm --wait ${begin}`);
    t.match(await one.crm(`${PATCH} -- touch /root/ran`), { code: 1, err });
    await one.must(`crm --wait ${end}`);
    await untilReady(hosts);
  }
  await one.write('/etc/apt/sources.list.d/gone.list', 'deb [trusted=yes] copy:/gone ./\n');
  t.match(await hosts.two.crm(PATCH), { code: 1, err: /haone: apt has failed/ });
  await one.must('rm /etc/apt/sources.list.d/gone.list');
  await offerExtras(hosts, 2);
  t.match(JSON.parse(await one.must('crm cluster patch --dry-run --json')), {
    changed: true,
    steps: [{ title: /off haone/ }, { details: ['upgrade all packages', 'changes extras'] }],
  });
  t.notMatch(
    await one.must('crm status; ls /root; apt-cache policy extras'),
    /patch|ran\b|Candidate: 2/,
  );
}

async function upgradesItself(t: Test, hosts: SystemdHosts) {
  const packages = await builtPackages();
  const [file = ''] = readdirSync(packages).filter((each) => each.startsWith('holdfast_'));
  await offerRebuilt(
    hosts,
    join(packages, file),
    `sed -i "/folders add/s/'$/1next'/" usr/lib/holdfast/lifecycle`,
  );
  const out = await hosts.one.must(`crm ${PATCH}`);
  t.comment(out);
  t.match(out, /^haone +patched; Holdfast restarted\nhatwo +patched; Holdfast restarted$/m);
  t.match(out, /^shop +interrupted for [\d.]+ s\nnginx +interrupted for [\d.]+ s$/m);
  for (const host of hosts.all) t.match(await host.must(DAEMON), /1next/);
}

async function returnsServices(t: Test, hosts: SystemdHosts) {
  const { one, two, client } = hosts;
  const failed = await one.crm(`${PATCH} -- mv /opt/shop/health /opt/shop/gone`);
  t.comment(failed.out, failed.err);
  t.match(failed, {
    code: 1,
    err: /shop.*hatwo.*the services run on haone, and hatwo is in standby/,
  });
  await client.must(`curl -fsS --noproxy '*' http://10.78.0.100:8080/health`);
  t.notMatch(await one.must('crm configure show'), 'cli-patch');
  await two.must(`crm ${PATCH} 'echo ok >/opt/shop/health'`);
  t.notMatch(await one.must('crm status'), /unfinished|standby/);
}

async function outlivesLimit(t: Test, hosts: SystemdHosts) {
  const { one, two, share } = hosts;
  await untilReady(hosts);
  const command = `echo ${SECRET}; while [ ! -e /srv/share/end ]; do sleep 0.2; done; touch /root/ended`;
  await two.must(`systemd-run --unit=typed crm ${PATCH} --command-timeout 20s '${command}'`);
  await one.until('crm status', /cluster patch is running, at step 2 of 8/);
  await two.must('systemctl kill -s KILL typed');
  t.match(await one.crm(`${PATCH} -- true`), { code: 1, err: 'is already running' });
  t.match(await one.crm('cluster rehearse --yes'), { err: 'cluster patch is running' });
  t.match(await one.crm('cluster patch --status'), {
    code: 1,
    out: SECRET,
    err: 'was left running',
  });
  const seen = await one.run(`export PATH=$PATH:/usr/sbin; journalctl -u holdfast -u holdfast-patch
    runuser -u anna -- sh -c 'exec 2>&1; crm status --json; crm configure show; crm cluster patch --status
      ps -ef | grep -v grep; systemctl status holdfast-patch; grep -r . /var/lib/holdfast-setup'`);
  t.match(seen.out, 'left running');
  for (const screen of ['status', 'status services', 'explain readiness', 'cluster health --local'])
    t.notMatch((await two.crm(screen)).out, 'crm node online', screen);
  t.notMatch(seen.out, SECRET);
  await two.must('crm cluster changes --discard cluster');
  t.notMatch(await one.must('crm status'), 'unfinished');
  writeFileSync(join(share, 'end'), '');
  await one.until('ls /root/ended');
  await one.must('crm --wait node online haone');
}

async function awaitsOtherApt(t: Test, hosts: SystemdHosts) {
  const { one, two, share } = hosts;
  await untilReady(hosts);
  writeFileSync(join(share, 'hold'), '');
  await offerExtras(
    hosts,
    3,
    'touch /root/locked; while [ -e /srv/share/hold ]; do sleep 0.2; done',
  );
  const install = 'dpkg --force-confold -i /srv/share/updates/extras_3_all.deb';
  const command = `[ $(hostname) = hatwo ] || { systemd-run ${install}; until [ -e /root/locked ]; do sleep 0.2; done; }`;
  await one.reboot(async () => {
    await one.must(`systemd-run crm ${PATCH} --reboot '${command}'`);
    await two.until('timeout 5 crm cluster patch --status', /a package manager is running/);
    rmSync(join(share, 'hold'));
  });
  t.equal(await one.must('dpkg --audit; dpkg-query --show extras'), 'extras\t3\n');
  t.match(await one.until('crm cluster patch --status'), /^hatwo +patched and rebooted$/m);
}

void t.test('a pair is patched', { skip, timeout: 1_500_000 }, async (t) => {
  const hosts = await pairFor(t);
  await openShop(hosts);
  await t.test('refusals and a dry run change nothing', (t) => refuses(t, hosts));
  await t.test("Holdfast's own package is upgraded", (t) => upgradesItself(t, hosts));
  await t.test('a service that fails its check returns', (t) => returnsServices(t, hosts));
  await t.test('a slow command is neither killed nor shown', (t) => outlivesLimit(t, hosts));
  await t.test('a reboot waits for another package manager', (t) => awaitsOtherApt(t, hosts));
  t.same(await hosts.fencings(), []);
});

void t.test('a daemon of the previous release is named', { skip }, async (t) => {
  const hosts = await hostsFor(t, { isInstalled: false });
  const { one } = hosts;
  await installRelease(hosts);
  await formPair(hosts);
  await one.install('/srv/holdfast/holdfast_*');
  t.match(await one.crm(PATCH), { code: 1, err: 'the running daemon is too old' });
  await one.must('systemctl restart holdfast');
  await one.until('crm_mon -1', /Online: \[ haone hatwo \]/);
  t.match(await one.crm(PATCH), { code: 1, err: 'the daemon on hatwo is too old' });
});
