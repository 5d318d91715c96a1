/** Runs jobs on real systemd through moves, a power cut, a reboot and a blackout. */
import { setTimeout as sleep } from 'node:timers/promises';
import { wallClockNow } from '@holdfast/base';
import { missingSystemdHosts, pairFor } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import { configure, installUnits, service, untilActive, untilIdle } from './support.ts';

const RUNS = '/srv/share/runs';
const TIMERS = ['bills.timer', 'plain.timer'];
const STAMPS = '/var/lib/systemd/timers';
const SETUP = 'setup service --yes --service bills.timer';

function job(settings: string): string {
  return `[Service]\nType=oneshot\n${settings}`;
}

void t.test('timers as resources', { skip: missingSystemdHosts() }, async (t) => {
  const hosts = await pairFor(t);
  const { one, two } = hosts;
  const dueTimes = [wallClockNow() - 600_000];
  const installTimers = (): Promise<void> => {
    const lines = dueTimes.map(
      (ms) => `OnCalendar=${new Date(ms).toISOString().slice(11, 19)} UTC`,
    );
    const timer = `[Timer]\nAccuracySec=1ms\n${lines.join('\n')}`;
    return installUnits(hosts, {
      'bills.timer': `${timer}\nPersistent=true\nUnit=send.service\n[Install]\nWantedBy=timers.target`,
      'plain.timer': timer,
    });
  };
  const dueIn = (...delaysMs: readonly number[]): Promise<void> => {
    dueTimes.push(...delaysMs.map((ms) => wallClockNow() + ms));
    return installTimers();
  };
  /** Returns the runs since the last call, once the timers are on this host. */
  const newRuns = async (host = one): Promise<string> => {
    await untilActive(host, ...TIMERS);
    await sleep(2000);
    return (await host.must(`sort ${RUNS} | xargs; : >${RUNS}`)).trim();
  };
  const logged = job('EnvironmentFile=/etc/job.env\nExecStart=/usr/local/bin/job %N');
  await hosts.each((host) =>
    host.must(`printf '#!/bin/sh\\necho $1@$(hostname) >>${RUNS}\\n. /srv/share/then\\n' >/usr/local/bin/job
      chmod +x /usr/local/bin/job; touch ${RUNS} /srv/share/then; echo A=1 >/etc/job.env; mkdir -p ${STAMPS} /etc/bills`),
  );
  await installUnits(hosts, {
    'send.service': logged,
    'plain.service': `${logged}\nTimeoutStopSec=infinity\nSendSIGKILL=no`,
    'app.service': service(),
    'eager.timer': '[Unit]\nRequires=send.service\n[Timer]\nOnCalendar=daily\nUnit=send.service',
    'lone.timer': '[Timer]\nOnCalendar=daily',
    'tick.timer': '[Timer]\nOnActiveSec=1d',
    'tick.service': job('ExecStart=/bin/true'),
  });
  await installTimers();

  await t.test('the takeover uses the later stamp', async (t) => {
    await one.must(`touch -d '3 days ago' ${STAMPS}/stamp-bills.timer`);
    await two.must('systemctl start bills.timer');
    const setup = await one.must(`crm ${SETUP} --shared-files /etc/bills/ 2>&1`);
    t.match(setup, 'crm resource sync-files bills');
    t.notMatch(setup, /service-check/);
    await configure(
      one,
      'primitive plain systemd:plain.timer op monitor interval=60s op stop timeout=12s',
      'colocation together inf: plain bills',
      'location home bills inf: haone',
    );
    t.equal(await newRuns(), '');
  });

  await t.test('is-active', async (t) => {
    t.match(await one.crm('resource is-active bills'), { code: 0, out: /^$/, err: /^$/ });
    t.match(await two.crm('resource is-active bills'), { code: 1, out: /^$/, err: /^$/ });
    t.match(await one.crm('resource is-active bils'), { code: 255, err: /no resource bils/ });
    t.match(await one.run('runuser -u nobody -- "$(command -v crm)" resource is-active bills'), {
      code: 255,
    });
    await two.must('systemctl stop holdfast');
    t.match(await two.crm('resource is-active bills'), { code: 1, out: /^$/, err: /^$/ });
    await two.must('systemctl start holdfast');
    await one.until('crm status', /Online:.*haone.*hatwo/);
  });

  await t.test('a move lets a run finish, and does not repeat it', async (t) => {
    await one.must(`echo 'sleep 4; echo end >>${RUNS}' >/srv/share/then`);
    await dueIn(3000);
    await one.until(`grep plain ${RUNS}`);
    await one.must('crm --wait node standby haone');
    t.equal(await newRuns(two), 'end end plain@haone send@haone');
  });

  await t.test('a failed run is reported, and changes nothing', async (t) => {
    const state = 'cibadmin -Q | grep -oE " (epoch|call-id)=\\S+"';
    const before = await one.must(`echo false >/srv/share/then; ${state}`);
    await dueIn(3000);
    await one.until('crm status', /last run of send.service failed/);
    t.equal(await one.must(state), before);
    await one.must('crm --wait node online haone');
    t.equal(await newRuns(), 'plain@hatwo send@hatwo');
  });

  await t.test('a job that ignores SIGTERM ends before a reboot', async (t) => {
    await one.must(`echo 'trap "" TERM; [ $1 = send ] || sleep 999' >/srv/share/then`);
    await dueIn(3000);
    await one.until(`grep plain ${RUNS}`);
    await one.reboot();
    t.equal(await newRuns(), 'plain@haone send@haone');
    await one.until('crm status', /last run of plain.service was interrupted/);
    t.same(await hosts.fencings(), []);
  });

  await t.test('a run that a power cut interrupts is reported', async (t) => {
    await one.must('echo sleep 999 >/srv/share/then');
    await dueIn(3000);
    await one.until(`grep plain ${RUNS} && sleep 0.5`);
    await one.powerOff();
    t.equal(await newRuns(two), 'plain@haone send@haone');
    await two.until('crm status', /last run of send.service was interrupted/);
    await one.powerOn();
    t.equal(await newRuns(), '');
  });

  await t.test('a run that is due during a blackout is made once', async (t) => {
    await one.must(': >/srv/share/then');
    await dueIn(6000);
    await hosts.each((host) => host.powerOff());
    await sleep(6000);
    await hosts.each((host) => host.powerOn());
    t.match(await newRuns(), /^plain@\w+ send@\w+$/);
    await untilIdle(one);
  });

  await t.test('a node whose clock is behind does not repeat a run', async (t) => {
    // The timers must have left haone by the due time, or they would rightly run there.
    const stampMs = wallClockNow() + 32_000;
    await dueIn(30_000);
    // This is the stamp of a node whose clock has already passed the next due time.
    await one.must(`cd ${STAMPS}; touch -d @${stampMs / 1000} stamp-bills.timer stamp-plain.timer`);
    await one.must('crm --wait node standby haone');
    await sleep(Math.max(0, stampMs - wallClockNow()));
    await one.must('crm --wait node online haone');
    t.equal(await newRuns(), '');
  });

  await t.test("the job's files are compared", async (t) => {
    const files = '/etc/job.env /usr/local/bin/job /etc/systemd/system/send.service';
    await two.must(`echo Nice=1 | tee -a ${files}; systemctl daemon-reload`);
    const { out } = await one.crm('resource diff bills');
    for (const file of files.split(' ')) t.match(out, file);
    await two.must(`sed -i '$d' ${files}; systemctl daemon-reload; crm resource preflight`);
  });

  await t.test('the recipe', async (t) => {
    const beside = 'setup service --yes --with bills --name app';
    for (const [options, err, code = 1] of [
      ['--service eager.timer', /after every move/],
      ['--service lone.timer', /lone.service, which is missing/],
      ['--service tick.timer --shared-files /etc', /belongs to the host/, 64],
      ['--service tick.timer --shared-files /etc/bils', /neither node has/],
    ] as const)
      t.match(await one.crm(`${beside} ${options}`), { code, err });
    await two.must('systemctl enable bills.timer');
    t.match(await one.crm(`${SETUP} --shared-files /etc/bills`), { code: 0 });
    t.match((await two.run('systemctl is-enabled bills.timer')).out, 'disabled');
    t.match(await one.crm(`${SETUP} --shared-files none`), { code: 1 });
    const invocation = 'systemctl show --property=InvocationID app';
    const before = await one.must(`crm ${beside} --service app.service >&2; ${invocation}`);
    const both = `crm ${beside} --service app.service --service tick.timer --shared-files /etc/job.env --shared-files /etc/bills`;
    await one.must(`${both} --update; ${both}`);
    await untilActive(one, 'tick.timer');
    t.equal(await one.must(invocation), before);
    t.match(
      await one.must('crm resource meta app-service show shared-files'),
      '/etc/job.env /etc/bills',
    );
    t.match(await one.must('crm setup remove app --yes'), 'tick.timer is stopped');
    await one.must('crm configure delete home; crm cluster rehearse --yes');
    t.equal(await one.read(RUNS), '');
  });
});

void t.test('an interval continues after a move', { skip: missingSystemdHosts() }, async (t) => {
  const hosts = await pairFor(t);
  const { one, two } = hosts;
  const intervalSeconds = 40;
  await installUnits(hosts, {
    'poll.timer': `[Timer]\nAccuracySec=1ms\nOnBootSec=1\nOnUnitActiveSec=${intervalSeconds}`,
    'poll.service': job(`ExecStart=/bin/sh -c 'echo %H $$(date +%%s) >>${RUNS}'`),
  });
  await configure(one, 'primitive poll systemd:poll.timer', 'location home poll 10: haone');
  await one.until(`cat ${RUNS}`, /haone/);
  await one.must('sleep 8; crm --wait resource move poll hatwo');
  const runs = await two.until(`cat ${RUNS}`, /hatwo[^]*hatwo.*\n/);
  const [first = 0, second = 0, third = 0] = runs.match(/\d+/g)?.map(Number) ?? [];
  t.ok(Math.abs(second - first - intervalSeconds) < 8, runs);
  t.ok(Math.abs(third - second - intervalSeconds) < 8, "the timer's own settings apply again");
});
