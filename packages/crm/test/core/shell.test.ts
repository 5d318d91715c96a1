import { newXmlElement } from '@holdfast/cib';
import { cibSectionElements, findCrmObject } from '@holdfast/crm-language';
import t from 'tap';
import { SHELL_LEVELS } from '#src/commands/levels.js';
import { crm, shellFor } from '../support/crm.js';
import { fakeDaemon, withStatus } from '../support/fake-daemon.js';
import { FIRST, OP, RUNNING, SECOND } from '../support/guide.js';

void t.test("the guide's two blocks are accepted on standard input", async (t) => {
  const daemon = await fakeDaemon(t);
  const first = await crm(daemon, ['configure'], FIRST);
  t.equal(first.code, 0, first.err);
  t.match(
    first.out,
    'primitive fs_res Filesystem \\\n\tparams device="/dev/drbd0" directory="/mnt/drbd0" fstype=ext4\n',
  );
  t.match(first.out, 'order fs_after_drbd Mandatory: drbd_master_slave:promote fs_res:start\n');
  t.match(first.out, 'colocation fs_drbd_colo inf: fs_res drbd_master_slave:Master\n');
  t.equal(
    daemon.asked.filter(({ method }) => method === 'cib.change').length,
    1,
    'one commit sends one change',
  );
  const second = await crm(daemon, ['configure'], SECOND);
  t.equal(second.code, 0, second.err);
  t.equal(cibSectionElements(daemon.cib, 'constraints').length, 4);

  const copy = await fakeDaemon(t);
  const reloaded = await crm(copy, ['configure'], second.out);
  t.equal(reloaded.code, 0, reloaded.err);
  t.equal(
    (await crm(copy, ['configure', 'show'])).out,
    second.out,
    'the output of show can be loaded again',
  );
});

void t.test('every level prints help for --help and -h', async (t) => {
  const shell = await shellFor(await fakeDaemon(t));
  for (const level of Object.keys(SHELL_LEVELS)) {
    for (const word of ['--help', '-h']) {
      shell.said.out = '';
      t.equal(await shell.run(`${level} ${word}`), 0, `${level} ${word}: ${shell.said.err}`);
      t.match(shell.said.out, new RegExp(`^${level}: .*\\n\\nCommands:\\n`));
    }
  }
  shell.place.shell.client?.close();
});

void t.test('move followed by clear leaves no constraints', async (t) => {
  const daemon = await fakeDaemon(t);
  await crm(daemon, ['configure'], FIRST);
  daemon.cib = withStatus(daemon.cib, RUNNING);
  const moved = await crm(daemon, ['resource', 'move', 'fs_res', 'hatwo']);
  t.equal(moved.code, 0, moved.err);
  t.match(findCrmObject(daemon.cib, 'cli-prefer-fs_res')?.attributes, {
    rsc: 'fs_res',
    node: 'hatwo',
    score: 'INFINITY',
  });
  t.equal((await crm(daemon, ['resource', 'clear', 'fs_res'])).code, 0);
  t.notMatch(JSON.stringify(daemon.cib), 'cli-');

  const shell = await shellFor(daemon);
  t.equal(await shell.run('resource move fs_res'), 0, 'move without a node bans the current node');
  t.ok(findCrmObject(daemon.cib, 'cli-ban-fs_res-on-haone'));
  t.equal(await shell.run('resource clear fs_res'), 0);
  t.equal(await shell.run('resource move fs_res hatwo 10m'), 0);
  t.match(JSON.stringify(findCrmObject(daemon.cib, 'cli-prefer-fs_res')), '2026-11-25T00:10:00Z');
  t.equal(await shell.run('resource move fs_res hatwoo'), 105);
  t.match(shell.said.err, 'there is no node hatwoo. Did you mean hatwo?');
  shell.place.shell.client?.close();
});

void t.test("the commands in the guide's failover script work", async (t) => {
  const daemon = await fakeDaemon(t);
  await crm(daemon, ['configure'], FIRST);
  await crm(daemon, ['configure'], SECOND);
  daemon.cib = withStatus(daemon.cib, RUNNING);
  const status = await crm(daemon, ['resource', 'status', 'drbd_master_slave']);
  t.equal(
    status.out,
    'resource drbd_master_slave is running on: haone Promoted\nresource drbd_master_slave is running on: hatwo \n',
  );
  t.equal(
    (await crm(daemon, ['resource', 'status', 'ha_k8s_failover_service'])).out,
    'resource ha_k8s_failover_service is NOT running\n',
  );
  const standby = await crm(daemon, ['node', 'standby']);
  t.equal(standby.code, 0, standby.err);
  t.match(JSON.stringify(cibSectionElements(daemon.cib, 'nodes')[0]), /standby.*on/);
  t.equal((await crm(daemon, ['node', 'online'])).code, 0);
  for (const id of ['ha_k8s_failover_service', 'fs_res', 'drbd_master_slave']) {
    t.equal((await crm(daemon, ['resource', 'clear', id])).code, 0, `clear ${id}`);
    t.equal((await crm(daemon, ['resource', 'cleanup', id])).code, 0, `cleanup ${id}`);
  }
  t.same(
    daemon.asked
      .filter(({ method }) => method === 'resource.cleanup')
      .map(({ params }) => (params as { resource: string }).resource),
    ['ha_k8s_failover_service', 'fs_res', 'drbd_res'],
  );
  const forgotten = (): unknown =>
    daemon.asked.findLast(({ method }) => method === 'resource.cleanup');
  t.match(forgotten(), { params: { onlyFailed: true } });
  t.equal((await crm(daemon, ['resource', 'refresh', 'fs_res'])).code, 0);
  t.notMatch(forgotten(), { params: { onlyFailed: true } });
});

void t.test('fail counts are shown, set and deleted', async (t) => {
  const daemon = await fakeDaemon(t);
  await crm(daemon, ['configure'], FIRST);
  const failed = `<transient_attributes id="2"><instance_attributes id="status-2">
    <nvpair id="f1" name="fail-count-fs_res#start_0" value="2"/>
    <nvpair id="f2" name="fail-count-fs_res#monitor_10000" value="1"/>
  </instance_attributes></transient_attributes></node_state></status>`;
  daemon.cib = withStatus(daemon.cib, RUNNING.replace('</node_state>\n</status>', failed));
  const failcount = (...words: readonly string[]): ReturnType<typeof crm> =>
    crm(daemon, ['resource', 'failcount', 'fs_res', ...words]);
  t.equal((await failcount('show', 'hatwo')).out, 'scope=status  name=fail-count-fs_res value=3\n');
  t.equal((await failcount('show', 'haone')).out, 'scope=status  name=fail-count-fs_res value=0\n');
  t.equal((await failcount('set', 'haone', 'INFINITY', 'start')).code, 0);
  t.match(daemon.asked.at(-1), {
    method: 'node.attribute',
    params: { node: 'haone', name: 'fail-count-fs_res#start_0', value: 'INFINITY' },
  });
  t.equal((await failcount('delete', 'hatwo')).code, 0);
  const cleanup = daemon.asked.findLast(({ method }) => method === 'resource.cleanup');
  t.match(cleanup?.params, { resource: 'fs_res', node: 'hatwo' });
  t.match((await failcount('set', 'haone', 'often')).err, 'expected a count or INFINITY');
  t.match((await failcount('show', 'hatow')).err, 'there is no node hatow. Did you mean hatwo?');
});

void t.test('status shows nodes, resource locations and failures', async (t) => {
  const daemon = await fakeDaemon(t);
  await crm(daemon, ['configure'], FIRST);
  daemon.cib = withStatus(daemon.cib, RUNNING.replace(OP('start', 5, 0), OP('start', 5, 1, 0)));
  daemon.fences = [
    {
      id: 'f',
      target: 'hatwo',
      action: 'reboot',
      state: 'failed',
      origin: 'haone',
      tried: [],
      detail: 'pdu1 does not answer',
      progress: null,
      devices: ['pdu1'],
      startedAtMs: 0,
      endedAtMs: 4000,
    },
  ];
  daemon.status = { ...daemon.status, warnings: ['datagrams are not encrypted'] };
  const shell = await shellFor(daemon);
  t.equal(await shell.run('status'), 0);
  const text = shell.said.out;
  t.match(text, '  * Current DC: haone (version 0.1.0) - partition with quorum\n');
  t.match(text, '  * 2 nodes configured\n');
  t.match(text, '  * Online: [ haone hatwo ]\n');
  t.match(
    text,
    '  * Clone Set: drbd_master_slave [drbd_res] (promotable):\n    * Promoted: [ haone ]\n    * Unpromoted: [ hatwo ]\n',
  );
  t.match(text, 'start on haone could not be executed (Error: disk is gone) after 33ms');
  t.match(text, 'reboot of hatwo by haone FAILED using pdu1 in 4s: pdu1 does not answer');
  t.match(text, '  * datagrams are not encrypted');
  shell.said.out = '';
  await shell.run('status simple');
  t.match(
    shell.said.out,
    /^CLUSTER WARN: failed resource: fs_res on haone, resource down: fs_res, .*certificate on haone.*\n$/,
  );
  shell.said.out = '';
  await shell.run('status --json');
  const asProcess = await crm(daemon, ['status', '--json']);
  t.equal(asProcess.code, 0, asProcess.err);
  t.match(
    JSON.parse(asProcess.out),
    { cluster: { node: 'haone' } },
    'the command line prints the same JSON',
  );
  t.match(JSON.parse(shell.said.out), {
    cluster: { dc: 'haone' },
    view: { failures: [{ resource: 'fs_res', rc: 1 }] },
  });
  shell.place.shell.client?.close();
});

void t.test('a lost node is shown as unclean, and one that left cleanly as offline', async (t) => {
  const daemon = await fakeDaemon(t);
  daemon.cib = withStatus(
    daemon.cib,
    '<status><node_state id="1" uname="haone" in_ccm="false" crmd="offline" join="down" expected="member"/><node_state id="2" uname="hatwo" in_ccm="false" crmd="offline" join="down" expected="down"/></status>',
  );
  const shell = await shellFor(daemon);
  await shell.run('status');
  t.match(shell.said.out, '  * Node haone: UNCLEAN (offline)\n  * OFFLINE: [ hatwo ]\n');
  shell.place.shell.client?.close();
});

void t.test('agents are listed and described', async (t) => {
  const daemon = await fakeDaemon(t);
  const shell = await shellFor(daemon);
  for (const line of [
    'ra classes',
    'ra list ocf pacemaker',
    'ra info IPaddr2',
    'ra info stonith:fence_apc_snmp',
    'ra providers Dummy',
    'explain haone',
    'cluster status',
    'corosync status',
  ]) {
    t.equal(await shell.run(line), 0, line);
  }
  t.match(shell.said.out, 'ocf / heartbeat linbit pacemaker\n');
  t.match(shell.said.out, 'Dummy\nStateful\nping\nremote\n');
  t.match(shell.said.out, 'ip* (string): about ip\n    All there is to say\n    about it.\n');
  t.match(shell.said.out, 'A fence agent (stonith:fence_apc_snmp)\n');
  t.match(shell.said.out, 'heartbeat pacemaker\n');
  t.match(shell.said.out, 'Expected votes:   2\n');
  shell.place.shell.client?.close();
});

void t.test('verify reports a service that systemd also starts at boot', async (t) => {
  const daemon = await fakeDaemon(t);
  const shell = await shellFor(daemon, true);
  t.teardown(() => shell.place.shell.client?.close());
  await shell.run('configure primitive k systemd:two-node-ha-k8s-failover');
  t.match(shell.said.err, 'k on hatwo: it starts at boot', 'the commit warns');
  shell.said.err = '';
  await shell.run('configure primitive other systemd:two-node-ha-k8s-failover');
  t.notMatch(shell.said.err, 'k on hatwo', 'a later commit does not repeat the warning');
  await shell.run('verify');
  t.match(shell.said.err, 'k on hatwo: it starts at boot');
});

void t.test('crm -w does not wait for absent nodes', async (t) => {
  const daemon = await fakeDaemon(t);
  daemon.status = { ...daemon.status, controller: 'waiting' };
  const change = ['-w', 'configure', 'property', 'maintenance-mode=true'];
  const { code, err } = await crm(daemon, change);
  t.equal(code, 0, err);
});

void t.test(
  'crm -w reports failures that follow a change, and checks only after changes',
  async (t) => {
    const daemon = await fakeDaemon(t);
    const shell = await shellFor(daemon, true);
    t.teardown(() => shell.place.shell.client?.close());
    await shell.run('configure primitive fs_res Dummy');
    await shell.run('configure primitive drbd_res Dummy');
    const failed = RUNNING.replace(OP('start', 5, 0), OP('start', 5, 1, 0));
    daemon.cib = withStatus(daemon.cib, failed);
    shell.place.shell.waits = true;
    daemon.asked.length = 0;
    t.equal(await shell.run('configure show'), 0, shell.said.err);
    t.same(
      daemon.asked.map(({ method }) => method),
      ['cib.query'],
    );
    t.equal(
      await shell.run('configure property maintenance-mode=true'),
      0,
      'an earlier failure is ignored',
    );
    daemon.beforeReplace = () => {
      daemon.cib = withStatus(
        daemon.cib,
        failed.replace(OP('promote', 4, 0), OP('promote', 4, 1, 0)),
      );
    };
    t.equal(await shell.run('configure property maintenance-mode=false'), 1);
    t.match(shell.said.err, /ERROR: x promote on haone could not be executed/);
  },
);

void t.test(
  'a configuration that is completely hidden from the user is shown as empty',
  async (t) => {
    const daemon = await fakeDaemon(t, newXmlElement('cib', { epoch: '1' }));
    const shell = await shellFor(daemon);
    t.teardown(() => shell.place.shell.client?.close());
    t.equal(await shell.runCommand('configure', 'show'), 0, shell.said.err);
    t.same(
      daemon.asked.map(({ method }) => method),
      ['cib.query'],
      'nothing is committed',
    );
  },
);
