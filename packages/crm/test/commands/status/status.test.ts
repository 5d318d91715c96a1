/** Tests the output of `crm status` with crmsh keywords and `crm_mon` options. */
import { milliseconds } from '@holdfast/base';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { emptyCib, formatXml } from '@holdfast/cib';
import { crmStatusView, fitStatusText } from '@holdfast/crm-status';
import t, { type Test } from 'tap';
import { crm, CRM_MAIN, type InProcess, shellFor } from '../../support/crm.js';
import { fakeDaemon, withNodes, withStatus } from '../../support/fake-daemon.js';

const STARTED = (id: string): string =>
  `<lrm_resource id="${id}" class="ocf" provider="heartbeat" type="Dummy"><lrm_rsc_op id="${id}_last_0" operation_key="${id}_start_0" operation="start" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1790000000" exec-time="20" queue-time="0" transition-key="1:1:0:a" transition-magic="0:0;1:1:0:a"/></lrm_resource>`;
const NODE = (id: number, name: string, resources: string): string =>
  `<node_state id="${id}" uname="${name}" in_ccm="true" crmd="online" join="member" expected="member"><transient_attributes id="${id}"><instance_attributes id="status-${id}"><nvpair id="status-${id}-ping" name="pingd" value="100"/></instance_attributes></transient_attributes><lrm id="${id}"><lrm_resources>${resources}</lrm_resources></lrm></node_state>`;

async function given(
  t: Test,
): Promise<{ shell: InProcess; shown: (line: string) => Promise<string> }> {
  const daemon = await fakeDaemon(t, withNodes(emptyCib(), 'haone', 'hatwo'));
  const shell = await shellFor(daemon, true);
  t.teardown(() => shell.place.shell.client?.close());
  for (const line of [
    'primitive web Dummy',
    'primitive shop Dummy',
    'primitive old Dummy meta target-role=Stopped',
  ])
    t.equal(await shell.run(`configure ${line}`), 0, shell.said.err);
  const nodes = NODE(1, 'haone', STARTED('web')) + NODE(2, 'hatwo', STARTED('shop'));
  daemon.cib = withStatus(daemon.cib, `<status>${nodes}</status>`);
  const shown = async (line: string): Promise<string> => {
    shell.said.out = '';
    t.equal(await shell.run(line), 0, `${line}: ${shell.said.err}`);
    return shell.said.out;
  };
  return { shell, shown };
}

void t.test('crm_mon options have the same effect as in crm_mon', async (t) => {
  const { shell, shown } = await given(t);
  for (const [line, text] of [
    ['status', 'Active Resources:\n  * web\t(ocf:heartbeat:Dummy):\t Started haone\n'],
    ['status -1r', '  * old\t(ocf:heartbeat:Dummy):\t Stopped (disabled)\n'],
    ['status bynode', '  * Node haone: online:\n    * Resources:\n      * web\t'],
    ['status -n', '  * Node haone: online:\n    * Resources:\n      * web\t'],
    ['status -A', 'Node Attributes:\n  * Node: haone:\n    * pingd '],
    ['status detail', '  * Node haone (1): online'],
    ['status -b', '  * 1\t(ocf:heartbeat:Dummy):\tActive haone\n'],
    ['status -rb', '  * 1/3\t(ocf:heartbeat:Dummy):\tActive hatwo\n'],
    ['status xml', '<node name="haone" id="1" online="true"'],
    ['status --output-as=html', '<h2>Active Resources</h2>'],
  ] as const)
    t.match(await shown(line), text, line);
  t.notMatch(await shown('status noheaders'), 'Cluster Summary');
  t.equal(await shell.run('status -1rz'), 64);
  t.match(shell.said.err, 'unknown option -z');
});

void t.test(
  'a node that lacks an agent is reported, unless the resource is banned from it',
  async (t) => {
    const daemon = await fakeDaemon(t, withNodes(emptyCib(), 'haone', 'hatwo'));
    const shell = await shellFor(daemon, true);
    t.teardown(() => shell.place.shell.client?.close());
    for (const id of ['web', 'shop']) await shell.run(`configure primitive ${id} Dummy`);
    await shell.run('configure location away shop -inf: hatwo');
    const missing = (id: string): string =>
      STARTED(id)
        .replaceAll('start', 'monitor')
        .replace('rc-code="0"', 'rc-code="5" exit-reason="there is no Dummy"')
        .replace('0:0;1:1:0', '0:5;1:1:7');
    const nodes =
      NODE(1, 'haone', STARTED('web') + STARTED('shop')) +
      NODE(2, 'hatwo', missing('web') + missing('shop'));
    daemon.cib = withStatus(daemon.cib, `<status>${nodes}</status>`);
    t.equal(await shell.run('status'), 0);
    t.match(
      shell.said.out,
      '  * web cannot run on hatwo: there is no Dummy. After fixing this, run: crm resource cleanup web\n',
    );
    t.notMatch(shell.said.out, 'shop cannot run');
  },
);

void t.test('moves and bans are shown until they are cleared, with their age', async (t) => {
  const { shell, shown } = await given(t);
  t.notMatch(await shown('status'), 'Moves and Bans');
  await shell.run('resource move web hatwo');
  await shell.run('resource ban shop haone 1h');
  await shell.run('resource move old hatwo --until-done');
  const text = await shown('status');
  t.match(text, '  * web: moved to hatwo by root just now\n');
  t.match(text, /shop: banned from haone by root just now, until \w+ Nov 25 /);
  t.match(text, '  * old: moved to hatwo by root just now, until done\n');
  t.match(await shown('configure show cli-prefer-web'), /^# by root at 2026-11-25T00:00:00Z\n/);
  await shell.run('resource clear web');
  t.notMatch(await shown('status'), 'web: moved');
});

void t.test('status output is fitted to the terminal width', (t) => {
  const text = [
    'Active Resources:',
    '  * Resource Group: app:',
    '    * ip\t(ocf:heartbeat:IPaddr2):\t Started haone',
    '    * database\t(ocf:heartbeat:pgsql):\t Started haone',
    'Warnings:',
    '  * two_node, and no fence device is in use: both may start the same',
  ].join('\n');
  t.equal(
    fitStatusText(text, 60),
    [
      'Active Resources:',
      '  * Resource Group: app:',
      '    * ip        (ocf:heartbeat:IPaddr2):  Started haone',
      '    * database  (ocf:heartbeat:pgsql):    Started haone',
      'Warnings:',
      '  * two_node, and no fence device is in use: both may start',
      '    the same',
    ].join('\n'),
  );
  t.match(fitStatusText(text, 50), '    * ip (ocf:heartbeat:IPaddr2): Started haone\n');
  t.end();
});

void t.test(
  'live status has a minimum refresh interval, and exits when its pipe is closed',
  async (t) => {
    t.equal(crmStatusView({ interval: milliseconds(0) }).everyMs, 200);
    t.equal(crmStatusView({ what: ['live'], interval: milliseconds(1000) }).everyMs, 1000);
    const daemon = await fakeDaemon(t);
    const env = { ...process.env, HOLDFAST_SOCKET: daemon.path };
    const command = `"${process.execPath}" "${CRM_MAIN}" status live -i 1 | head -n 1`;
    const ended = await runProgram(['sh', '-c', command], { env });
    t.match(ended, { code: 0, out: 'Cluster Summary:\n', err: '' });
  },
);

void t.test('an interrupted restart restores the configuration', async (t) => {
  const daemon = await fakeDaemon(t, withNodes(emptyCib(), 'haone', 'hatwo'));
  const seen: string[] = [];
  const onInterrupt = (run: () => void): (() => void) => {
    const timer = setTimeout(run, 300);
    return () => {
      clearTimeout(timer);
    };
  };
  const shell = await shellFor(daemon, true, '/', { onInterrupt });
  t.teardown(() => shell.place.shell.client?.close());
  await shell.run('configure primitive web Dummy meta target-role=Started');
  const status = `<status>${NODE(1, 'haone', STARTED('web'))}</status>`;
  daemon.cib = withStatus(daemon.cib, status);
  const before = formatXml(daemon.cib);
  daemon.beforeReplace = () => seen.push(formatXml(daemon.cib));
  t.equal(await shell.run('resource restart web'), 130);
  t.match(seen.at(-1), /<date_expression[^>]*operation="lt"[^]*"target-role" value="Stopped"/);
  t.equal(formatXml(daemon.cib), before);
});

void t.test(
  'a restart waits until all resources that stopped with it are running again',
  async (t) => {
    const daemon = await fakeDaemon(t, withNodes(emptyCib(), 'haone', 'hatwo'));
    const shell = await shellFor(daemon, true);
    t.teardown(() => shell.place.shell.client?.close());
    await shell.run('configure primitive web Dummy');
    await shell.run('configure primitive page Dummy');
    const run = (...ids: readonly string[]): void => {
      const status = `<status>${NODE(1, 'haone', ids.map(STARTED).join(''))}</status>`;
      daemon.cib = withStatus(daemon.cib, status);
    };
    run('web', 'page');
    let isWhole = false;
    const changes = [
      () => {
        run();
      },
      () => {
        run('web');
        setTimeout(() => {
          run('web', 'page');
          isWhole = true;
        }, 600);
      },
    ];
    daemon.beforeReplace = () => changes.shift()?.();
    t.equal(await shell.run('resource restart web'), 0, shell.said.err);
    t.ok(isWhole);
    shell.said.err = '';
    const careful = await shellFor(daemon);
    t.teardown(() => careful.place.shell.client?.close());
    t.equal(await careful.run('configure delete web'), 107);
    await careful.run('resource stop web');
    t.equal(await careful.run('configure delete web'), 107);
    t.match(
      careful.said.err,
      'web is still stopping; run "crm -w resource stop web" to wait for the stop',
    );
  },
);

void t.test('crm -w reports new failures', async (t) => {
  const daemon = await fakeDaemon(t, withNodes(emptyCib(), 'haone', 'hatwo'));
  await crm(daemon, ['configure'], 'primitive web Dummy\n');
  const failed = STARTED('web').replace('rc-code="0"', 'rc-code="1" exit-reason="no disk"');
  daemon.beforeReplace = () => {
    daemon.cib = withStatus(daemon.cib, `<status>${NODE(1, 'haone', failed)}</status>`);
  };
  const first = await crm(daemon, ['-w', 'resource', 'start', 'web']);
  t.equal(first.code, 1);
  t.match(first.err, "ERROR: web start on haone returned 'error' (no disk)");
  const second = await crm(daemon, ['-w', 'resource', 'stop', 'web']);
  t.equal(second.code, 0, 'an earlier failure is not reported again');
});

void t.test('status ends with a list of problems and their fixes', async (t) => {
  const { shell, shown } = await given(t);
  t.notMatch(await shown('status'), 'What Is Wrong', 'a healthy cluster has no problem list');
  const { place } = shell;
  const daemon = await fakeDaemon(t, withNodes(emptyCib(), 'haone', 'hatwo'));
  const broken = await shellFor(daemon, true);
  t.teardown(() => broken.place.shell.client?.close());
  await broken.run('configure primitive web Dummy');
  const gone = NODE(2, 'hatwo', '').replace('in_ccm="true" crmd="online"', 'in_ccm="false"');
  daemon.cib = withStatus(
    daemon.cib,
    `<status>${NODE(1, 'haone', STARTED('web'))}${gone}</status>`,
  );
  daemon.status = { ...daemon.status, lost: [{ node: 'hatwo', sinceMs: 1_790_000_000_000 }] };
  t.equal(await broken.run('status'), 0, broken.said.err);
  t.match(broken.said.out, /What Is Wrong:\n {2}\* hatwo is .* \(since \w+ Sep 21 [^)]*\)\n/);
  place.shell.client?.close();
});

void t.test('with both nodes in standby, only the services have a fix', async (t) => {
  const daemon = await fakeDaemon(t, withNodes(emptyCib(), 'haone', 'hatwo'));
  const shell = await shellFor(daemon, true);
  t.teardown(() => shell.place.shell.client?.close());
  for (const line of [
    'configure property no-quorum-policy=ignore',
    'configure primitive bmc stonith:fence_ipmilan params ip=10.0.9.2 pcmk_host_list=hatwo',
    'configure primitive web Dummy',
    'configure location only-hatwo web -inf: haone',
    'node standby haone',
    'node standby hatwo',
  ])
    t.equal(await shell.run(line), 0, line);
  daemon.cib = withStatus(
    daemon.cib,
    `<status>${NODE(1, 'haone', '')}${NODE(2, 'hatwo', '')}</status>`,
  );
  await shell.run('status');
  const [, problems] = shell.said.out.split('What Is Wrong');
  t.match(problems, /web is not running: .*\n.*Fix: crm node online hatwo/);
  t.notMatch(problems, /bmc|online haone/);
});
