/** Five incidents of a whole shop: what the screens announce must happen, and the record must agree with a customer. */
import { setTimeout as sleep } from 'node:timers/promises';
import { wallClockNow } from '@holdfast/base';
import { missing } from '@holdfast/base/test/needs.js';
import { crashHost } from '@holdfast/harness/mock-drbd.js';
import {
  hostsFor,
  missingSystemdHosts,
  PDU_ADDRESS,
  type SystemdHosts,
  untilPairOnline,
} from '@holdfast/harness/systemd-hosts.js';
import t, { type Test } from 'tap';
import {
  expectDashboard,
  expectScreen,
  openDashboard,
  receiveMail,
  recordedMs,
  startCustomer,
} from './observers.ts';
import { openWholeShop, PACKAGES } from './site.ts';

type Incident = {
  readonly name: string;
  readonly cause: (hosts: SystemdHosts) => Promise<unknown>;
  readonly announced: RegExp;
  /** Set if the announced step is minutes away. It stops the application on hatwo. */
  readonly isDelayed?: true;
  /** What a person does. The cluster must do the rest. */
  readonly repair?: (hosts: SystemdHosts) => Promise<unknown>;
  readonly servedOn: string;
};

/** One interval and one timeout of the check. */
const TOLERANCE_MS = 25_000;
const BROKEN = '/etc/nginx/conf.d/broken.conf';

const onBoth = (script: string) => (hosts: SystemdHosts) =>
  hosts.pair.each((host) => host.must(script));

const INCIDENTS: readonly Incident[] = [
  {
    name: 'frozen-application',
    cause: ({ one }) => one.must('systemctl kill -s STOP shop'),
    announced: /Next:.*mov.*hatwo[^]*need\s+not\s+act/,
    servedOn: 'hatwo',
  },
  {
    name: 'lost-node',
    cause: (hosts) => crashHost(hosts, hosts.one),
    announced: /Next:.*(fenc|switch)[^]*need\s+not\s+act/,
    servedOn: 'hatwo',
  },
  {
    name: 'broken-on-both',
    cause: onBoth(`echo typo >${BROKEN}; systemctl kill -s KILL nginx || true`),
    announced: /failed nginx[^]*Next:.*restart[^]*MUST\s+ACT/,
    isDelayed: true,
    repair: onBoth(`rm ${BROKEN}`),
    servedOn: 'hatwo',
  },
  {
    name: 'errors-on-both',
    cause: onBoth('touch /run/shop.broken'),
    announced: /shop +DOWN +hatwo[^]*Done:[^]*Next:.*move.*haone[^]*MUST\s+ACT/,
    isDelayed: true,
    repair: onBoth('rm /run/shop.broken'),
    servedOn: 'haone',
  },
  {
    name: 'failed-fencing',
    cause: async (hosts) => {
      await hosts.two.must(
        `nft 'add table ip t; add chain ip t o { type filter hook output priority 0; }; add rule ip t o ip daddr ${PDU_ADDRESS} udp dport 161 reject'`,
      );
      await crashHost(hosts, hosts.one);
    },
    announced: /MUST\s+ACT/,
    repair: ({ two }) => two.must('nft delete table ip t'),
    servedOn: 'hatwo',
  },
];

async function serveOnFirstNode(hosts: SystemdHosts): Promise<void> {
  const { two } = hosts;
  await untilPairOnline(hosts);
  await two.must('crm --wait resource cleanup');
  await two.until('sleep 1; crm status services', /^db .* in sync[^]*^files .* in sync/m);
  await two.must('crm --wait node standby hatwo; crm --wait node online hatwo');
  await two.until('sleep 1; crm status services', /(serving +haone[^]*){3}^OK/m);
}

async function expectStepOnTime(t: Test, { two }: SystemdHosts): Promise<void> {
  const query = 'systemctl show --value -p MainPID shop';
  const pid = (await two.must(query)).trim();
  const atMs = Number(/"atMs":\s*(\d+)/.exec(await two.must('crm status services --json'))?.[1]);
  await sleep(atMs - wallClockNow() - 5000);
  t.equal((await two.must(query)).trim(), pid, 'not before the announced time');
  await two.until(query, new RegExp(`^(?!${pid}\\b)`));
  const lateMs = wallClockNow() - atMs;
  t.ok(lateMs < TOLERANCE_MS, `${lateMs} ms after the announced time`);
}

const skip = missingSystemdHosts(PACKAGES) || missing({ packages: ['chromium'] });

void t.test('incidents of a whole shop', { skip }, async (t) => {
  const hosts = await hostsFor(t, { count: 3 });
  const { two } = hosts;
  await openWholeShop(hosts);
  // A run that falls into an outage would add a finding to the later screens.
  await onBoth(
    "sed -i 's/^OnCalendar=.*/OnCalendar=yearly/' /etc/systemd/system/invoices.timer; systemctl daemon-reload",
  )(hosts);
  t.equal(await recordedMs(two), 0, 'the first start is no outage');
  await serveOnFirstNode(hosts);
  const [mail, unansweredMs] = [await receiveMail(hosts), startCustomer(hosts)];
  const page = await openDashboard(t, hosts);
  await expectScreen(t, two, 'healthy', /^OK/m);
  await expectDashboard(t, page, 'healthy', /^OK\./);

  for (const [
    index,
    { name, cause, announced, isDelayed, repair, servedOn },
  ] of INCIDENTS.entries())
    await t.test(name, async (t) => {
      if (index > 0) await serveOnFirstNode(hosts);
      const [before, sinceMs] = [await recordedMs(two), wallClockNow()];
      await cause(hosts);
      await expectScreen(t, two, name, announced);
      await expectDashboard(t, page, name, /DOWN.*Next:/);
      if (isDelayed) await expectStepOnTime(t, hosts);
      await repair?.(hosts);
      await two.until(
        'crm status services; sleep 2',
        new RegExp(`^(?![^]*DOWN)[^]*shop +serving +${servedOn}`),
      );
      const [recorded, seen] = [(await recordedMs(two)) - before, unansweredMs(sinceMs)];
      t.ok(
        recorded > 0 && Math.abs(recorded - seen) <= TOLERANCE_MS,
        `${recorded} ms recorded, ${seen} ms seen`,
      );
    });

  t.comment(mail(), await two.must('crm status outages'));
  const subjects = mail().match(/(?<=^Subject: ).*/gm) ?? [];
  t.match(subjects.join('\n'), '[store] DOWN: shop');
  t.same(
    subjects.filter((each) => each.length > 78 || !/^\[store\] [A-Z]{2}/.test(each)),
    [],
  );
});
