/** Tests that units and mounts start only where the cluster has placed them, whatever else requests it. */
import {
  missingSystemdHosts,
  pairFor,
  type SystemdHost,
  untilPairOnline,
} from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import {
  configure,
  EVENTS,
  installUnits,
  overlaps,
  property,
  service,
  SLEEP,
  untilActive,
  untilIdle,
} from './support.ts';

const INSTALL = '[Install]\nWantedBy=multi-user.target';
const ENABLED = service(`${SLEEP}\n${INSTALL}`);

const UNITS = {
  'web.service': ENABLED,
  'web.socket': `[Socket]\nListenStream=9000\n${INSTALL}`,
  'web.timer': `[Timer]\nOnBootSec=1\n${INSTALL}`,
  'web.path': `[Path]\nPathExists=/etc\n${INSTALL}`,
  'client.service': `[Unit]\nWants=web.service\n[Service]\n${SLEEP}\n${INSTALL}`,
  'shard@.service': ENABLED,
  // As with Debian's postgresql.service, the work is done by a part that the unit pulls in.
  'suite.service': `[Unit]\nWants=member.service\n[Service]\n${SLEEP}\n${INSTALL}`,
  'member.service': service(SLEEP, 'PartOf=suite.service'),
  'srv-my\\x2dunit.mount': `[Mount]\nWhat=tmpfs\nWhere=/srv/my-unit\nType=tmpfs\n${INSTALL}`,
  'app.target': `[Unit]\nWants=loose.service client.service\n${INSTALL}`,
  'loose.service': service(),
  'everywhere.service': `[Service]\n${SLEEP}\n${INSTALL}`,
  'observed.service': `[Service]\n${SLEEP}\n${INSTALL}`,
  'private.service': `[Service]\n${SLEEP}\n${INSTALL}`,
};
const GUARDED = ['web', 'shard@a', 'suite', 'member', 'loose', 'srv-my\\x2dunit.mount', 'old'];
const FREE = ['shard@b', 'client', 'everywhere', 'observed', 'private'];

const SCRIPT = `#!/bin/sh
### BEGIN INIT INFO
# Provides: old
# Default-Start: 2 3 4 5
### END INIT INFO
case $1 in
  start) touch /run/old; echo old start "$(uname -n)" >>${EVENTS} ;;
  stop) rm -f /run/old; echo old stop "$(uname -n)" >>${EVENTS} ;;
  status) [ -e /run/old ] || exit 3 ;;
esac
`;

const FSTAB = 'data /srv/data tmpfs defaults 0 0\n';

async function isStartable(host: SystemdHost, unit: string): Promise<boolean> {
  await host.must(`systemctl restart ${unit}`);
  return (await host.run(`systemctl is-active ${unit}`)).code === 0;
}

void t.test('guarded units', { skip: missingSystemdHosts(), timeout: 600_000 }, async (t) => {
  const hosts = await pairFor(t);
  const { one, two } = hosts;
  await hosts.each((host) => host.write('/etc/init.d/old', SCRIPT, 0o755));
  await installUnits(hosts, UNITS);
  await hosts.each((host) => host.must('systemctl enable client'));
  await one.must('systemctl start web');
  const [invocation] = await property(one, 'InvocationID', 'web');
  await configure(
    one,
    'primitive data ocf:holdfast:filesystem params device=data directory=/srv/data fstype=tmpfs',
    "primitive mount 'systemd:srv-my\\x2dunit.mount'",
    'primitive web service:web op monitor interval=5s',
    'primitive shard systemd:shard@a',
    'primitive suite systemd:suite',
    'primitive old lsb:old',
    'primitive app systemd:app.target',
    'group all web data mount shard suite app old meta resource-stickiness=100',
    'location home all 10: haone',
    'primitive everywhere systemd:everywhere',
    'clone everywhere-clone everywhere',
    'primitive observed systemd:observed meta is-managed=false',
    'primitive private systemd:private',
    'location unprobed private resource-discovery=never -inf: hatwo',
  );

  await t.test('a running unit is not disturbed, and can be restarted', async (t) => {
    t.same(await property(one, 'InvocationID', 'web'), [invocation]);
    t.ok(await isStartable(one, 'web'));
  });

  await t.test('the standby starts nothing at boot, although all is enabled', async (t) => {
    const units = Object.keys(UNITS).filter((name) => !/^(shard|member|loose)/.test(name));
    await two.must(`systemctl enable shard@a shard@b '${units.join("' '")}'
      mkdir -p /etc/rc5.d /etc/rc3.d /srv/data; ln -s ../init.d/old /etc/rc3.d/S01old`);
    await two.must('cat >>/etc/fstab', FSTAB);
    await two.reboot();
    await untilPairOnline(hosts);
    await untilIdle(one);
    await untilActive(two, 'local-fs.target', ...FREE);
    const guarded = [...GUARDED, 'srv-data.mount'];
    t.same(
      await property(two, 'ActiveState', ...guarded),
      guarded.map(() => 'inactive'),
    );
    t.same(await overlaps(one), []);
  });

  await t.test('a start by hand is skipped, and the status shows why', async (t) => {
    t.notOk(await isStartable(two, 'web'));
    t.match((await two.run('systemctl status web')).out, /holdfast-placed-on-this-node/);
    t.notMatch(await one.must('crm verify 2>&1; crm resource preflight all 2>&1'), /condition/);
  });

  await t.test('a move takes the permits along', async (t) => {
    await two.must(': </dev/tcp/127.0.0.1/9000 || true');
    await two.until('systemctl is-failed web.socket');
    await one.must('crm --wait resource move all hatwo; crm resource clear all');
    await untilActive(two, ...GUARDED.filter((name) => name !== 'old'), 'web.socket');
    t.notOk(await isStartable(one, 'member'));
    t.same(await property(one, 'ActiveState', 'loose', 'client'), ['inactive', 'active']);
    t.same(await overlaps(one), []);
  });

  await t.test('maintenance lifts the guard, and its end stops the second copy', async (t) => {
    for (const mode of ['resource maintenance shard', 'maintenance']) {
      await one.must(`crm --wait ${mode} on`);
      t.ok(await isStartable(one, 'shard@a'), mode);
      await one.must(`crm --wait ${mode} off`);
      await one.until('! systemctl is-active shard@a');
      t.notOk(await isStartable(one, 'shard@a'));
    }
    await untilActive(two, 'shard@a');
  });

  await t.test('the emergency command works until the daemon is back', async (t) => {
    await one.must('systemctl stop holdfast');
    t.notOk(await isStartable(one, 'shard@a'));
    await one.must('touch /run/holdfast-emergency');
    t.ok(await isStartable(one, 'shard@a'));
    await one.must('systemctl stop shard@a; systemctl start holdfast');
    await untilPairOnline(hosts);
    await one.until('[ ! -e /run/holdfast-emergency ]');
    t.notOk(await isStartable(one, 'shard@a'));
  });

  await t.test('a deleted resource and a removed package leave nothing behind', async (t) => {
    await one.must('crm --wait resource stop shard; crm --wait configure delete shard');
    t.ok(await isStartable(one, 'shard@a'));
    await one.until('[ ! -e /etc/systemd/system/shard@a.service.d ]');
    await one.must('systemctl stop holdfast; dpkg --remove holdfast');
    t.equal(await one.must('find /etc/systemd -name "*guard*"'), '');
    t.ok(await isStartable(one, 'web'));
    t.same(await hosts.fencings(), []);
  });
});
