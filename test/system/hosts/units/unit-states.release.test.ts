/** Tests the results of single operations, and the warnings, for units in unusual states. */
import { missingSystemdHosts, pairFor } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import { configure, installUnits, property, service, SLEEP } from './support.ts';

const INSTALL = '[Install]\nWantedBy=multi-user.target';

const FAILING_STARTS: readonly (readonly [id: string, text: string, reason: RegExp])[] = [
  ['quits', service('ExecStart=/bin/true'), /quits.service exited immediately/],
  ['unmet', service(SLEEP, 'ConditionPathExists=/nowhere'), /skipped unmet.service because a cond/],
  ['once', service('Type=oneshot\nExecStart=/bin/true'), /set RemainAfterExit=yes/],
  ['fails', service('Type=notify\nExecStart=/bin/false'), /Job for fails.service failed/],
  ['masked', '', /masked.service is masked/],
];

void t.test('units in unusual states', { skip: missingSystemdHosts() }, async (t) => {
  const hosts = await pairFor(t);
  const { one } = hosts;
  await installUnits(hosts, {
    ...Object.fromEntries(FAILING_STARTS.map(([id, text]) => [`${id}.service`, text])),
    'gone.service': service(),
    'web.service': service(`${SLEEP}\nTimeoutStopSec=300\n${INSTALL}`),
    'web.socket': `[Socket]\nListenStream=9000\n${INSTALL}`,
  });
  await one.must('ln -sf /dev/null /etc/systemd/system/masked.service; systemctl daemon-reload');
  const messages = await configure(
    one,
    ...[...FAILING_STARTS.map(([id]) => id), 'gone'].map(
      (id) => `primitive ${id} systemd:${id} meta is-managed=false`,
    ),
    'primitive web systemd:web op stop timeout=60s',
    'location home web inf: haone',
  );
  const force = (task: string, id: string) =>
    one.run(`crm_resource --force-${task} --resource ${id} 2>&1`);

  await t.test('a start fails with the reason if the unit does not stay active', async (t) => {
    for (const [id, , out] of FAILING_STARTS)
      t.match(await force('start', id), { code: 1, out }, id);
  });

  await t.test('a failed unit is not running', async (t) => {
    t.match(await force('check', 'fails'), { code: 7, out: /failed/ });
    t.match(await force('stop', 'fails'), { code: 0 });
  });

  await t.test('a unit without a file runs until it is stopped, and is then missing', async (t) => {
    await one.must(
      'systemctl start gone; rm /etc/systemd/system/gone.service; systemctl daemon-reload',
    );
    for (const task of ['check', 'start', 'stop', 'stop'])
      t.match(await force(task, 'gone'), { code: 0 }, task);
    t.match(await force('start', 'gone'), { code: 5, out: /gone.service does not exist/ });
  });

  await t.test('the units are examined at the commit', (t) => {
    t.match(messages, /web on haone: the stop timeout is 1m.*allows web.service 5m/);
    t.end();
  });

  await t.test('a stop prevails over a socket with a waiting connection', async (t) => {
    await one.must(
      'systemctl stop web; systemctl start web.socket web; : </dev/tcp/127.0.0.1/9000',
    );
    await one.must('crm --wait resource stop web');
    t.same(await property(one, 'ActiveState', 'web'), ['inactive']);
    t.same(await hosts.fencings(), []);
  });
});
