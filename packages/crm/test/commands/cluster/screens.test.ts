/** Keeps the screens that an administrator sees most often short. */
import { wallClockNow } from '@holdfast/base';
import { matchScreen } from '@holdfast/base/test/screens.js';
import { changeChild, statusToXml } from '@holdfast/cib';
import {
  readClusterFromXml,
  recentOutagesText,
  unfinishedChangeAdvice,
} from '@holdfast/crm-status';
import { changeFinding, collectFindings, withPatchAdvice } from '@holdfast/findings/producers';
import type { Finding } from '@holdfast/ipc';
import { forecastFailover } from '@holdfast/readiness';
import { after, cibElementOf, settledCluster } from '@holdfast/readiness/test/support/settled.js';
import t, { type Test } from 'tap';
import { shellFor } from '../../support/crm.js';
import { fakeDaemon } from '../../support/fake-daemon.js';
import { READY } from '../../support/fake-findings.js';
import { CONF } from '../../support/recipe-cluster.js';

const NODES = ['haone', 'hatwo'];
const SERVICES = ['shop', 'files', 'mail', 'print', 'wiki', 'till'];
const SITE = [
  'primitive pdu stonith:fence-pdu params pcmk_host_map="haone:1;hatwo:2" pcmk_delay_base=haone:15s',
  'primitive db ocf:holdfast:dummy op monitor interval=5s role=Promoted op monitor interval=6s role=Unpromoted',
  'clone db-clone db meta promotable=true',
  ...SERVICES.flatMap((name) => [
    `primitive ${name}-service ocf:holdfast:dummy op monitor interval=10s`,
    `group ${name} ${name}-service`,
    `colocation ${name}-with-db inf: ${name} db-clone:Promoted`,
  ]),
];

async function screensOf(
  t: Test,
  standby = '',
  more: readonly string[] = [],
  reported: readonly Finding[] = [],
): Promise<(line: string) => Promise<string>> {
  const lines = [
    'node 1: haone attributes master-db=10',
    `node 2: hatwo attributes ${standby || 'master-db=5'}`,
    ...SITE,
    ...more,
  ];
  const input = settledCluster(NODES, lines);
  const cib = after(input.cib, []);
  const { state, nodes, causes, unproven = [] } = forecastFailover({ ...input, cib });
  const daemon = await fakeDaemon(
    t,
    changeChild(cibElementOf(lines), 'status', () => statusToXml(cib.status)),
  );
  const now = wallClockNow();
  const found = readClusterFromXml(daemon.cib, now);
  daemon.failover = {
    ...{ ...READY, state, nodes, unproven, isProven: false },
    causes: withPatchAdvice(causes, reported, () => found).map((each) => ({
      ...each,
      by: null,
      sinceMs: 0,
    })),
  };
  const { status: cluster, fencing, failover } = daemon;
  daemon.findings = collectFindings({
    cluster,
    reported,
    found,
    fencing,
    failover,
    now: new Date(now),
  });
  const shell = await shellFor(daemon, false, '/nonexistent');
  for (const directory of ['holdfast', 'corosync'])
    shell.files.set(`/nonexistent/etc/${directory}/corosync.conf`, CONF);
  return async (line) => {
    shell.said.out = '';
    await shell.run(line);
    return shell.said.out;
  };
}

const rowsOf = (text: string): number =>
  text.split('\n').reduce((sum, line) => sum + Math.ceil(line.length / 80), 0);

void t.test('a healthy cluster health has one line for each kind of note', async (t) => {
  const crm = await screensOf(t);
  const [brief, all] = [
    await crm('cluster health --local'),
    await crm('cluster health --local --all'),
  ];
  t.ok(rowsOf(brief) < 24, brief);
  matchScreen(
    t,
    'healthy-health',
    brief.replace(/(?<=NOTE: )\S+(?=: no watchdog)|(?<=found on )\S+(?=\.)/g, 'HOST'),
  );
  t.ok(rowsOf(all) > rowsOf(brief), all);
});

void t.test('a healthy status says once that the failover is not proven', async (t) => {
  const crm = await screensOf(t);
  matchScreen(t, 'healthy-status', (await crm('status')).replace(/(?<=Last updated: ).*/, 'TIME'));
  matchScreen(t, 'healthy-services', await crm('status services'));
});

void t.test('a planned standby is one problem', async (t) => {
  const crm = await screensOf(t, 'standby=on');
  t.match(
    await crm('status services'),
    /\n\nNO FAILOVER: hatwo is on standby\.\n {2}To do: {2}crm node online hatwo\n$/,
  );
  t.notMatch(await crm('cluster health --local'), /promot/);
});

void t.test('the standby of a patch is not to be ended by hand', async (t) => {
  const patch = {
    kind: 'cluster patch',
    subject: 'cluster',
    command: 'crm cluster patch',
    startedAtMs: 0,
  };
  const advice = unfinishedChangeAdvice(patch);
  const statusWith = async (standby: string, change: object): Promise<string> => {
    const crm = await screensOf(t, standby, [], [changeFinding({ ...patch, ...change }, advice)]);
    return (await crm('status services')).replace(/\s+/g, ' ');
  };
  t.match(
    await statusWith('standby=yes', { consequence: 'the command failed' }),
    /standby, because crm cluster patch is unfinished; the command failed\. To do: to finish it, run crm cluster patch; /,
  );
  t.match(
    await statusWith('standby=yes', { running: 'crm cluster patch is running' }),
    /because crm cluster patch is running\. To do: crm cluster patch --status/,
  );
  t.match(await statusWith('standby=on', {}), 'To do: crm node online hatwo');

  const stopped = changeFinding({ ...patch, consequence: 'the command failed' }, advice);
  const crm = await screensOf(t, 'standby=yes', [], [stopped]);
  t.equal((await crm('cluster health --local')).match(/the command failed/g)?.length, 1);
});

void t.test('a manual move is named, with the command that releases it', async (t) => {
  const crm = await screensOf(t, '', ['location cli-prefer-shop shop role=Started inf: haone']);
  t.match(
    await crm('status services'),
    /\nshop was moved to haone.*\n {2}To release it: {2}crm resource clear shop\n/,
  );
  const explanation = await crm('explain shop');
  t.match(explanation, /shop was moved to haone[^]*To release it: crm resource clear shop\n/);
  t.notMatch(explanation, /INFINITY|colocation/);
});

void t.test('a rehearsal ends with one row for each service', (t) => {
  const outage = (beganAtMs: number, ms: number) =>
    ({ state: 'down', beganAtMs, endedAtMs: beganAtMs + ms, cause: '' }) as const;
  const totals = { sinceMs: 0, count: 0, downMs: 0, unknownMs: 0 };
  const records = [
    { ...totals, service: 'db', outages: [outage(9000, 800), outage(2000, 1200), outage(0, 500)] },
    { ...totals, service: 'invoices', outages: [outage(2000, 3100)] },
    { ...totals, service: 'idle', outages: [] },
  ];
  matchScreen(t, 'rehearsal-outages', recentOutagesText(records, 1000));
  t.end();
});
