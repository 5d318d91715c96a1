/** Tests what restricted Unix users see of readiness, simulations and the dashboard, and what metrics reveal. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import { programPath } from '@holdfast/base/test/programs.js';
import { type EndedProgram, runProgram } from '@holdfast/base/test/run-program.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import { logIn, send } from '@holdfast/web/test/support/https.js';
import t from 'tap';
import { enableWeb } from './web-pair.ts';

const USERS = { ann: 64_001, bob: 64_002, eve: 64_003 };
const PASSWORD = 'open-sesame';

/** ann operates shop, and may not read payroll or its constraint. bob has no role. eve may change anything but the status. */
const CONFIGURATION = `property stonith-enabled=false
primitive shop ocf:test:file params password=${PASSWORD} color=red op monitor interval=2s
primitive payroll ocf:test:file params color=confidential op monitor interval=2s
location payroll-never-there payroll -inf: hatwo
location shop-home shop 10: haone
role operator read cib write meta:shop:target-role deny ref:payroll deny ref:payroll-never-there deny xpath://lrm_resource[@id='payroll']
role editor read cib write xpath:/cib/configuration
acl_target ann operator
acl_target eve editor
commit
`;

const AGENT = `state="\${0%/*}/$OCF_RESOURCE_INSTANCE.on"
case $1 in
meta-data) echo '<resource-agent name="file"><parameters><parameter name="password"><content type="string"/></parameter><parameter name="color"><content type="string"/></parameter></parameters><actions/></resource-agent>' ;;
start) touch "$state" ;;
stop) rm -f "$state" ;;
monitor) [ -e "$state" ] || exit 7 ;;
esac`;

/** Adds the users to copies of the account files, which only the mount namespace of this test sees. */
function addUsers(directory: string): void {
  const run = (script: string): unknown => execFileSync('sh', ['-ec', script], { cwd: directory });
  const entries = Object.entries(USERS).map(([name, id]) => `${name}:x:${id}:${id}::/:/bin/sh`);
  run(`{ cat /etc/passwd; echo '${entries.join('\n')}'; } >passwd
    sed '/^haclient:/s/[^:]*$/ann,bob,eve/' /etc/group >group
    mount --bind passwd /etc/passwd; mount --bind group /etc/group`);
}

const hasOwnNamespaces =
  !readFileSync('/proc/self/mountinfo', 'utf8').includes(' shared:') && process.ppid <= 1;
const skip =
  missing({ root: true, packages: ['pacemaker-cli-utils'] }) ||
  (!hasOwnNamespaces && "needs the test runner's namespaces");

void t.test('restricted users', { skip }, async (t) => {
  const cluster = clusterFor(t);
  addUsers(cluster.directory);
  t.teardown(() => execFileSync('umount', ['/etc/passwd', '/etc/group']));
  cluster.install('usr/lib/ocf/resource.d/test/file', AGENT);
  await cluster.start({ tokenMs: 3000 });
  const haone = cluster.node('haone');
  t.match(await haone.crm('--force --wait configure', CONFIGURATION), { code: 0 });
  const web = await enableWeb(t, haone);
  const crm = (user: keyof typeof USERS, line: string, input = ''): Promise<EndedProgram> => {
    const as = ['setpriv', `--reuid=${user}`, `--regid=${USERS[user]}`, '--init-groups'];
    const env = { ...process.env, HOLDFAST_ROOT: haone.root, HOME: '/nonexistent' };
    return runProgram(
      [...as, process.execPath, programPath('crm'), ...line.split(' ')],
      { env },
      input,
    );
  };
  const session = async (user: keyof typeof USERS): Promise<Record<string, string>> =>
    logIn(web.port, (await crm(user, 'web login --write')).out.trim().replace(/.*=/, ''));

  for (const line of ['simulate', 'explain shop']) {
    const predicted = await crm('bob', line);
    t.match(predicted, { code: 0, out: /shop/ }, `${line} without ACLs`);
    t.notMatch(predicted.out, /restart|reload/i, `${line} predicts no restart`);
  }

  t.match(await haone.crm('node attribute haone set site berlin'), { code: 0 });
  const token = readFileSync(join(haone.root, 'etc/holdfast-web/metrics-token'), 'utf8').trim();
  const scrape = async (headers = {}): Promise<string> =>
    (await fetch(`http://127.0.0.1:${web.metricsPort}/metrics`, { headers })).text();
  await eventually('the token reveals the attribute', async () =>
    (await scrape({ authorization: `Bearer ${token}` })).includes('berlin'),
  );
  t.match(await scrape(), /^(?!.*berlin).*holdfast_up 1/s, 'any local user can send this request');

  t.match((await crm('bob', 'web login')).out, /#token=/);
  t.match((await haone.crm('web status')).out, /bob/, 'the socket identifies the user');

  t.match(await haone.crm('configure property enable-acl=true'), { code: 0 });
  for (const uid of [USERS.ann, USERS.eve]) {
    const socket = join(haone.root, `run/holdfast/holdfast-${uid}.sock`);
    await eventually(
      'the user has a socket',
      () => existsSync(socket) && statSync(socket).uid === uid,
    );
  }
  t.notMatch(
    (await crm('eve', 'configure', 'location extra shop 5: haone\nsimulate\nquit\n')).out,
    /restart/i,
  );
  t.match(
    (await crm('eve', 'configure', 'set shop.color blue\nsimulate\nquit\n')).out,
    /Restart +shop/,
  );

  // The role's own definition, which ann may read, names the denied elements.
  const hidden = new RegExp(
    `(?<!ref:|@id=.{0,6}|reference="|operator-[\\w-]*)payroll|confidential|${PASSWORD}`,
  );
  t.match(await haone.crm('resource param payroll set color confidential2'), { code: 0 });
  await eventually('root sees the cause', async () =>
    (await haone.crm('status')).out.includes('payroll-never-there'),
  );
  t.match(
    (await crm('ann', 'status')).out,
    /Failover: NOT ready: constraint \(the details require/,
  );
  for (const line of [
    'status',
    'status --json',
    'explain readiness',
    'cluster health --local',
    'simulate',
    'history',
    'configure history',
    'configure show xml',
  ])
    t.notMatch((await crm('ann', line)).out, hidden, `crm ${line}`);

  const headers = await session('ann');
  const pages = [
    'events',
    'resource?id=shop',
    'node?id=haone',
    'what-if?fail=haone',
    'configuration',
  ];
  for (const page of [...pages, 'timeline', 'decision?id=1', 'race', 'analysis']) {
    const { status, text } = await send(web.port, `GET /api/${page}`, { headers });
    if (pages.includes(page)) t.match({ status, text }, { status: 200, text: /shop/ }, page);
    t.notMatch(text, hidden, `${page} (${status}) hides what the role denies`);
  }
  const denied = await send(web.port, 'GET /api/resource?id=payroll', { headers });
  t.notMatch(denied.text, /confidential|Started/);

  const act = async (body: Readonly<Record<string, string>>): Promise<number> => {
    const preview = await send(web.port, 'POST /api/preview', { headers, body });
    if (preview.status !== 200) return preview.status;
    const { base } = JSON.parse(preview.text) as { readonly base: string };
    return (await send(web.port, 'POST /api/action', { headers, body: { ...body, base } })).status;
  };
  const before = haone.storedCib();
  t.equal(await act({ name: 'standby', node: 'haone' }), 403);
  t.not(await act({ name: 'stop', resource: 'payroll' }), 200);
  t.equal(haone.storedCib(), before, 'the refused actions changed nothing');
  t.equal(await act({ name: 'stop', resource: 'shop' }), 200);
  t.match(haone.storedCib(), 'update-user="ann"');

  t.match(await crm('bob', 'web login'), { code: 77 }, 'a user without a role gets no link');
  t.match(await haone.crm('configure delete ann'), { code: 0 });
  t.match(
    await send(web.port, 'GET /api/configuration', { headers }),
    { status: /40[13]/ },
    'the session loses its rights',
  );

  const metrics = await web.get('/metrics');
  t.match(metrics, /^holdfast_failover_obstacle\{code="constraint"/m);
  t.notMatch(metrics, new RegExp(`confidential|${PASSWORD}`), 'metrics have no parameters');
});
