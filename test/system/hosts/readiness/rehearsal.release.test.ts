/** `crm cluster rehearse` on hosts with systemd, including its failures. */
import {
  hostsFor,
  missingSystemdHosts,
  type SystemdHost,
  type SystemdHosts,
  untilPairOnline,
} from '@holdfast/harness/systemd-hosts.js';
import t, { type Test } from 'tap';
import { ASK, drop, installShop, readinessOn, SHOP_URL } from './shop.ts';

const REHEARSE = 'cluster rehearse --yes';
const CONSTRAINTS = 'cibadmin -Q -o constraints';

const untilEnded = (host: SystemdHost) =>
  readinessOn(host, ({ unproven }) => unproven.every(({ code }) => code !== 'rehearsing'));

/** Starts a rehearsal whose check hangs while the shop is on hatwo, and returns the PID of the command. */
async function startStalled({ client }: SystemdHosts, host: SystemdHost): Promise<string> {
  host.start(
    `echo $$ >/run/pid; exec crm ${REHEARSE} --check-timeout 5min --check "${ASK} | grep haone || sleep 200"`,
  );
  await client.until(ASK, /hatwo/);
  return host.read('/run/pid');
}

async function refuses(t: Test, { one, two }: SystemdHosts) {
  t.match(await one.crm('cluster rehearse'), {
    code: 107,
    out: 'try tcp://10.79.0.100:8080.',
    err: 'add --yes',
  });
  t.match(await one.crm(`${REHEARSE} --check false`), {
    code: 107,
    err: 'already fails from hatwo',
  });
  await two.must('systemctl disable holdfast');
  t.match(await one.crm(`${REHEARSE} --power-cycle`), { code: 107, err: 'does not start at boot' });
  t.match(JSON.parse(await one.must(`crm ${REHEARSE} --dry-run --json`)), {
    rounds: [{ node: 'haone' }],
  });
  await two.must('systemctl enable holdfast');
  t.equal((await readinessOn(one)).rehearsal, undefined);
}

async function runsOnceFromBothTimers(t: Test, hosts: SystemdHosts) {
  t.match((await hosts.one.run('systemctl is-enabled holdfast-rehearsal.timer')).out, 'disabled');
  await hosts.each((host) =>
    host.must(`printf '%s\\n' REHEARSAL_WINDOW=00:00-24:00 'REHEARSAL_OPTIONS="--check ${SHOP_URL}"' >>/etc/default/holdfast
      systemctl start holdfast-rehearsal.timer holdfast-rehearsal.service; systemctl stop holdfast-rehearsal.timer`),
  );
  const logs = await hosts.each((host) =>
    host.until('journalctl -u holdfast-rehearsal', /rehearsal passed|skipped/),
  );
  t.same(logs.map((log) => log.includes('skipped')).sort(), [false, true]);
}

async function findsFirewall(t: Test, { one, two }: SystemdHosts) {
  // The preflight checks connect to the node's own address, so only a rehearsal finds this rule.
  await two.must(drop('oifname eth1 ip saddr 10.79.0.100 tcp sport 8080', 'output'));
  t.match(await two.crm(`${REHEARSE} --check-timeout 2s`), {
    code: 1,
    err: '8080 failed from haone',
  });
  t.match(await readinessOn(one), { isProven: false, unproven: [{ code: 'rehearsal-failed' }] });
  await one.until('cat /srv/share/alerts', /1 the rehearsal failed.*8080/);
  t.match(await two.crm(`${REHEARSE} --check-timeout 2s --check ${SHOP_URL}`), { code: 1 });
  await two.must('nft delete table inet fault');
  t.match(await two.crm(REHEARSE), { code: 107, err: 'specify it again' });
  t.match(await two.crm(`${REHEARSE} --check ${SHOP_URL}`), { code: 0 });
}

async function findsFailedStart(t: Test, { one, two }: SystemdHosts) {
  await two.must('rm /var/cache/shop-index');
  t.match(await one.crm(REHEARSE), { code: 1, err: 'shop failed on hatwo' });
  await two.must('touch /var/cache/shop-index; crm --wait resource cleanup shop');
}

async function survivesSignals(t: Test, hosts: SystemdHosts) {
  for (const [signal, host] of [
    ['INT', hosts.one],
    ['HUP', hosts.one],
    ['KILL', hosts.two],
  ] as const) {
    await host.must(`kill -${signal} ${await startStalled(hosts, host)}`);
    t.match((await untilEnded(host)).rehearsal, { isGood: false, text: /interrupted$/ }, signal);
    t.equal(await hosts.client.until(ASK), 'haone');
  }
}

/** The survivor becomes the DC and leads the next rehearsal, so each node fails as the leader. */
async function survivesNodeFailures(t: Test, hosts: SystemdHosts) {
  const { one, two, client } = hosts;
  for (const [victim, survivor] of [
    [two, one],
    [one, two],
    [two, one],
  ] as const) {
    await startStalled(hosts, victim);
    victim.holdBoot();
    await victim.powerOff();
    await readinessOn(survivor, ({ causes }) => causes.some(({ code }) => code === 'node-offline'));
    t.equal(await client.until(ASK), survivor.name);
    await victim.powerOn();
    await untilPairOnline(hosts);
    t.match((await untilEnded(victim)).rehearsal, {
      isGood: false,
      text: `${victim.name} became unavailable`,
    });
    t.equal(await client.until(ASK), 'haone');
  }
}

async function cyclesOwnNode(t: Test, hosts: SystemdHosts) {
  const { one, two } = hosts;
  t.match((await one.crm(`${REHEARSE} --power-cycle --set-delay`)).err, 'power-cycling haone');
  await two.until('cat /var/lib/holdfast/rehearsal.json', /haone has rejoined/);
  t.match((await untilEnded(one)).rehearsal, {
    isGood: true,
    text: /power-cycled haone.*power-cycled hatwo.*changed the fencing delay from 10s to \ds/,
    outageMs: Number,
  });
  await one.until('crm status', /Failover: ready and proven/);
  const setDelay = (delay: string) =>
    one.must(
      `crm --wait resource param $(crm configure show type:primitive | awk '/stonith:/ { print $2; exit }') set pcmk_delay_base haone:${delay}`,
    );
  await setDelay('2s');
  // The cluster extends so short a delay to 15 s (decision 42), which the estimate includes.
  const extended = await readinessOn(two, ({ nodes }) =>
    nodes.some(({ estimate }) => (estimate?.detectMs ?? 0) > 15_000),
  );
  t.match(extended, { state: 'ready', isProven: true });
  await setDelay('10s');
  await two.until('crm status', /ready and proven.*10s can be shortened to \ds.*race --set/s);
  t.match(await two.must('crm fence race --set'), /for haone: (\d)s \(now \1s\)/);
  await two.until('crm status', /Failover: ready and proven/);
}

void t.test('a rehearsal', { skip: missingSystemdHosts() }, async (t) => {
  const hosts = await hostsFor(t, { hasClientNetwork: true });
  const { one, client } = hosts;
  await installShop(hosts);
  await one.write(
    '/srv/share/alert',
    '#!/bin/sh\necho "$CRM_alert_rc $CRM_alert_desc" >>/srv/share/alerts\n',
    0o755,
  );
  await one.write('/srv/share/alerts', '', 0o666);
  await one.must(`crm configure alert log /srv/share/alert
    crm resource meta store set resource-stickiness INFINITY; crm --wait resource move store haone`);
  const constraints = await one.must(CONSTRAINTS);
  for (const [name, scenario] of Object.entries({
    'is refused unless the cluster is ready': refuses,
    'runs once if both nodes start it': runsOnceFromBothTimers,
    'finds a firewall on the standby': findsFirewall,
    'finds a failed start': findsFailedStart,
    'is undone after a signal': survivesSignals,
    'does not prevent a real recovery': survivesNodeFailures,
    'power-cycles both nodes, including its own': cyclesOwnNode,
  }))
    await t.test(name, async (t) => {
      await scenario(t, hosts);
      t.equal(await client.until(ASK), 'haone');
      t.equal(await one.must(CONSTRAINTS), constraints);
    });
});
