/** Tests the cluster's control of a unit while the host, the daemon and the configuration change around it. */
import {
  missingSystemdHosts,
  pairFor,
  type SystemdHosts,
  untilPairOnline,
} from '@holdfast/harness/systemd-hosts.js';
import t, { type Test } from 'tap';
import {
  configure,
  EVENTS,
  installUnits,
  overlaps,
  property,
  service,
  show,
  SLEEP,
  untilActive,
  untilIdle,
} from './support.ts';

const DROP_INS = '/run/systemd/system/app.service.d';
const RESTART = show('Restart', ['app']);

/** Runs `body` with the resource `app` on haone. `settings` are added to its unit. */
function test(
  name: string,
  body: (t: Test, hosts: SystemdHosts) => Promise<void>,
  { settings = '', isFenced = false } = {},
): void {
  void t.test(name, { skip: missingSystemdHosts() }, async (t) => {
    const hosts = await pairFor(t);
    const text = service(`${SLEEP}\nRestart=always\n${settings}`, 'After=multi-user.target');
    await installUnits(hosts, { 'app.service': text });
    await configure(
      hosts.one,
      'primitive app systemd:app op monitor interval=5s meta resource-stickiness=100',
      'location home app 1: haone',
    );
    await body(t, hosts);
    t.equal((await hosts.fencings()).length > 0, isFenced, 'fencing');
    if (!isFenced) t.same(await overlaps(hosts.two), []);
  });
}

test(
  "a slow start and stop get the unit's timeouts, also from the DC",
  async (t, { one, two }) => {
    await configure(one, 'property cluster-delay=2s');
    await one.reboot();
    await untilActive(two, 'app');
    await untilIdle(two);
    t.notMatch(await two.read('/var/log/holdfast/holdfast.log'), /action-lost|timed-out/);
  },
  { settings: 'ExecStartPre=/bin/sleep 25\nExecStop=/bin/sleep 25\nTimeoutStopSec=infinity' },
);

test(
  'a stop that systemd completes with SIGKILL succeeds',
  async (t, { one }) => {
    await one.must('crm --wait resource move app hatwo');
    t.same(await property(one, 'MainPID', 'app'), ['0']);
  },
  { settings: 'KillSignal=SIGCONT\nTimeoutStopSec=2' },
);

for (const mode of ['control-group', 'process'])
  test(
    `a stop that leaves the process running fails with KillMode=${mode}`,
    async (t, { one, two }) => {
      await one.reboot(() => two.must('crm resource move app hatwo'));
      await untilActive(two, 'app');
      t.match(
        await two.read('/var/log/holdfast/holdfast.log'),
        'systemd gave up stopping app.service',
      );
    },
    {
      settings: `KillSignal=SIGCONT\nTimeoutStopSec=1\nSendSIGKILL=no\nKillMode=${mode}`,
      isFenced: true,
    },
  );

test('routine work on the host is no failure, and keeps the handover', async (t, { one, two }) => {
  await one.must(`systemctl daemon-reload; systemctl daemon-reexec; systemctl restart app
    systemctl isolate multi-user.target; systemctl stop holdfast-handover`);
  await untilActive(one, 'holdfast-handover', 'holdfast', 'app');
  t.notMatch(await one.must('crm_mon -1'), /Failed/);
  await one.reboot();
  await untilActive(two, 'app');
});

test('a reboot may begin during a stop', async (_, hosts) => {
  const { one, two } = hosts;
  const user = service(
    `${SLEEP}\nExecStop=/bin/sleep 8`,
    'Requires=app.service\nAfter=app.service',
  );
  await installUnits(hosts, { 'client.service': user });
  await one.must('systemctl start client; crm resource move app hatwo');
  await one.until('! systemctl is-active client');
  await one.reboot();
  await untilActive(two, 'app');
});

test('a unit of the host outlasts the resource that follows it, but no longer', async (t, hosts) => {
  const { one, two } = hosts;
  await installUnits(hosts, {
    'base.service': service(),
    // The end of this unit's job makes systemd reconsider that of base.service while app is stopping.
    'other.service': service(
      `${SLEEP}\nExecStop=/bin/sh -c 'until [ -e /run/stopping ]; do sleep 0.1; done'`,
      'After=base.service',
    ),
    'app.service': service(
      `${SLEEP}\nExecStop=/bin/sh -c 'touch /run/stopping; sleep 3'`,
      'After=base.service',
    ),
    'wrapper.service': service(
      `${SLEEP}\nExecStop=/bin/systemctl stop base\nTimeoutStopSec=infinity`,
    ),
  });
  await configure(one, 'primitive wrapper systemd:wrapper', 'group both wrapper app');
  await one.must(`rm -f /run/stopping; systemctl start base other; crm verify; : >${EVENTS}`);
  await one.reboot();
  await untilActive(two, 'app');
  const stops = (await two.read(EVENTS)).match(/^(app|base|wrapper)(?=.service stop haone)/gm);
  t.same(stops, ['app', 'base', 'wrapper']);
});

test('both nodes may reboot at once', async (_, hosts) => {
  await hosts.each((host) => host.reboot());
  await untilPairOnline(hosts);
  await untilActive(hosts.one, 'app');
});

for (const pause of ['configure property maintenance-mode=true', 'resource unmanage app'])
  test(`systemd stops the unit at a reboot after ${pause}`, async (t, hosts) => {
    await hosts.one.must(`crm --wait ${pause}`);
    await hosts.one.reboot();
    await untilPairOnline(hosts);
    t.equal(await hosts.one.read(EVENTS), 'app.service start haone\napp.service stop haone\n');
  });

test(
  'a daemon that dies during the handover does not block the shutdown',
  async (t, { one, two }) => {
    // After a reboot, the node could be back before its peer has missed it.
    await one.run('systemctl poweroff');
    await untilActive(two, 'app');
    t.match(one.consoleLog(), /Stopped.*holdfast-hand/);
  },
  { settings: 'ExecStop=/bin/systemctl kill --signal=KILL holdfast', isFenced: true },
);

test("a restarted daemon replaces an earlier release's drop-in", async (t, { one, two }) => {
  await one.must('crm --wait configure property maintenance-mode=true; systemctl stop holdfast');
  t.equal(await one.must(RESTART), 'always\n', 'a daemon that exits returns the unit to systemd');
  await one.write(`${DROP_INS}/50-holdfast.conf`, '[Unit]\nBefore=holdfast.service\n');
  await one.must('systemctl daemon-reload; systemctl start holdfast');
  await one.until(RESTART, /^no/);
  t.equal(await one.must(`ls ${DROP_INS}`), 'zzz-holdfast.conf\n');
  await one.must('crm --wait configure property maintenance-mode=false');
  await one.reboot();
  await untilActive(two, 'app');
});

test('a unit belongs to systemd while it is deleted or only observed', async (t, { one }) => {
  await configure(one, 'property stop-orphan-resources=false');
  await one.must('crm --force configure delete app');
  await one.until(RESTART, /^always/);
  await configure(one, 'primitive app systemd:app meta is-managed=false resource-stickiness=100');
  await one.must('crm --wait resource refresh app; crm verify');
  t.equal(await one.must(RESTART), 'always\n');
  await one.must('crm resource manage app');
  await one.until(RESTART, /^no/);
  t.equal(await one.read(EVENTS), 'app.service start haone\n');
});

test('an init script that redirects to systemd is handed over like a unit', async (t, hosts) => {
  const script = `#!/bin/sh\n. /lib/lsb/init-functions\necho old "$1" "$(uname -n)" >>${EVENTS}\n`;
  await hosts.each((host) => host.write('/etc/init.d/old', script, 0o755));
  await configure(hosts.one, 'primitive old lsb:old', 'group both old app');
  await untilActive(hosts.one, 'old', 'app');
  await hosts.one.reboot();
  await untilActive(hosts.two, 'old', 'app');
  t.match(await hosts.two.read(EVENTS), 'app.service stop haone\nold stop haone\nold start hatwo');
});

test('everything else that can stop a unit is named', async (t, hosts) => {
  const { one } = hosts;
  await installUnits(hosts, {
    'app.service.d/zzzz.conf':
      '[Unit]\nPartOf=parent.service\nConflicts=rival.service\n[Service]\nRestart=always\nRuntimeMaxSec=1d',
    'parent.service': service(SLEEP, 'Wants=app.service'),
    'rival.service': service(`${SLEEP}\n[Install]\nWantedBy=multi-user.target`),
    'loose.target': '[Unit]\nWants=stays.service dies.service',
    'stays.service': service(),
    'dies.service': service('Type=notify\nExecStart=/bin/false', 'PartOf=loose.target'),
  });
  await one.must('systemctl start parent; systemctl enable rival');
  await configure(one, 'primitive loose systemd:loose.target');
  const messages = await one.must('crm verify 2>&1');
  for (const text of [
    'app.service keeps Restart=always',
    'restarting parent.service also stops app.service',
    'starting rival.service stops app.service',
    'systemd stops app.service after 1d',
    'loose.target stays active although dies.service failed',
  ])
    t.match(messages, text);
  await one.must('crm resource unmanage app');
  t.notMatch(await one.must('crm verify 2>&1'), 'app.service', 'unless it is unmanaged');
});
