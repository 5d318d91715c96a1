import { emptyCib, firstChild } from '@holdfast/cib';
import { cibSectionElements, findCrmObject } from '@holdfast/crm-language';
import t from 'tap';
import { crm, shellFor } from '../../support/crm.js';
import { fakeDaemon, withNodes, withStatus } from '../../support/fake-daemon.js';
import { FIRST, RUNNING } from '../../support/guide.js';

void t.test('invalid input is rejected with a fix and changes nothing', async (t) => {
  const rows = [
    { line: 'primitve a Dummy', says: 'no command "primitve". Did you mean primitive?' },
    {
      line: 'primitive a ocf:heartbeat:Dumy',
      says: 'there is no agent ocf:heartbeat:Dumy on this node. Did you mean ocf:heartbeat:Dummy?',
    },
    {
      line: 'primitive f stonith:fence_mute',
      says: 'is installed, but did not provide metadata',
    },
    {
      line: 'primitive vip IPaddr2 params ip=192.0.2.7 cidr_netmsk=24',
      says: 'ocf:heartbeat:IPaddr2 has no parameter cidr_netmsk. Did you mean cidr_netmask?',
    },
    { line: 'primitive vip IPaddr2', says: 'ocf:heartbeat:IPaddr2 requires the parameter ip' },
    {
      line: 'primitive a Dummy op monitor intervl=10s',
      says: 'unknown operation attribute "intervl". Did you mean interval?',
    },
    {
      line: 'primitive a Dummy op monitor interval=often',
      says: 'interval="often": expected a duration',
    },
    {
      line: 'primitive a Dummy meta target-rol=Started',
      says: 'unknown meta-attribute target-rol. Did you mean target-role?',
    },
    {
      line: 'primitive a Dummy meta is-managed=perhaps',
      says: 'is-managed="perhaps": expected true or false',
    },
    {
      line: 'property stonith-enabld=true',
      says: 'unknown option stonith-enabld. Did you mean stonith-enabled?',
    },
    { line: 'property no-quorum-policy=carry-on', says: 'expected one of stop, freeze' },
    { line: 'group g a', says: 'there is no resource a' },
    { line: 'location l web 100: hatoo', says: 'there is no node hatoo. Did you mean hatwo?' },
    { line: 'order o webb vip', says: 'there is no resource with this id; did you mean web?' },
    { line: 'primitive web Dummy', says: 'web already exists' },
    { line: 'primitive a Dummy params "x', says: 'unclosed quote' },
    { line: 'delete webb', says: 'object webb does not exist. Did you mean web?' },
    {
      line: 'primitive f stonith:fence_apc_snmp params ip=1 pcmk_host_lst=a',
      says: 'has no parameter pcmk_host_lst. Did you mean pcmk_host_list?',
    },
    {
      line: 'primitive f stonith:fence_apc_snmp params ip=1 community=******',
      says: 'contains the placeholder that "show" prints',
    },
  ];
  const daemon = await fakeDaemon(t);
  const shell = await shellFor(daemon);
  t.equal(await shell.run('configure primitive web Dummy'), 0, shell.said.err);
  for (const { line, says } of rows) {
    const before = JSON.stringify(daemon.cib);
    shell.said.err = '';
    t.not(await shell.run(`configure ${line}`), 0, line);
    t.match(shell.said.err, says, line);
    t.equal(JSON.stringify(daemon.cib), before, `${line}: nothing changed`);
    await shell.run('configure refresh');
  }
  shell.place.shell.client?.close();
});

void t.test('concurrent changes are merged unless they conflict', async (t) => {
  const daemon = await fakeDaemon(t);
  const shell = await shellFor(daemon);
  const other = await shellFor(daemon);
  for (const line of ['configure', 'primitive a Dummy', 'property no-quorum-policy=freeze'])
    await shell.run(line);
  for (const line of ['primitive b Dummy', 'property maintenance-mode=true'])
    await other.run(`configure ${line}`);
  t.equal(await shell.run('commit'), 0, shell.said.err);
  const kept = JSON.stringify(daemon.cib);
  for (const each of ['"a"', '"b"', 'no-quorum-policy', 'maintenance-mode']) t.match(kept, each);

  for (const line of ['primitive c Dummy params fake=1', 'commit', 'set c.fake 2'])
    await shell.run(line);
  await other.run('configure set c.fake 3');
  t.equal(await shell.run('commit'), 103, 'conflicting changes to one value are rejected');
  t.match(shell.said.err, 'c-instance_attributes-fake was also changed by another client');
  t.match(JSON.stringify(findCrmObject(daemon.cib, 'c')), '"value":"3"');
  shell.place.shell.client?.close();
  other.place.shell.client?.close();
});

void t.test('unchanged parts of a draft follow the live configuration', async (t) => {
  const daemon = await fakeDaemon(t);
  await crm(daemon, ['configure', 'primitive', 'a', 'Dummy']);
  const script = 'configure show a\nresource stop a\nconfigure property no-quorum-policy=freeze\n';
  const { code, err } = await crm(daemon, [], script);
  t.equal(code, 0, err);
  const shell = await shellFor(daemon);
  for (const line of ['configure', 'show a']) await shell.run(line);
  await crm(daemon, ['resource', 'start', 'a']);
  await shell.run('show a');
  t.match(shell.said.out, 'target-role=Started');
  shell.place.shell.client?.close();
});

void t.test('node entries added by a new cluster do not conflict with a commit', async (t) => {
  const daemon = await fakeDaemon(t, emptyCib());
  daemon.beforeReplace = () => {
    daemon.cib = withNodes(daemon.cib, 'haone', 'hatwo');
    daemon.epoch += 1;
  };
  const { code, err } = await crm(daemon, ['configure'], 'primitive a Dummy\ncommit\n');
  t.equal(code, 0, err);
  t.ok(findCrmObject(daemon.cib, 'a'));
  t.equal(cibSectionElements(daemon.cib, 'nodes').length, 2);
});

void t.test('a change that is not durable causes a warning', async (t) => {
  const daemon = await fakeDaemon(t);
  daemon.isDurable = false;
  const changed = await crm(daemon, ['configure', 'primitive', 'a', 'Dummy']);
  t.equal(changed.code, 0);
  t.match(
    changed.err,
    'the change is stored on haone but could still be lost: a node that is not confirmed off',
  );
  t.match((await crm(daemon, ['node', 'standby', 'hatwo'])).err, 'could still be lost');
});

void t.test('secrets are masked in all output', async (t) => {
  const daemon = await fakeDaemon(t);
  const shell = await shellFor(daemon);
  await shell.run(
    'configure primitive i stonith:fence_ipmilan params ip=10.0.9.1 password=s3cret pcmk_host_list=haone',
  );
  await shell.run(
    'configure primitive p stonith:fence_apc_snmp params ip=10.0.9.2 community=pr1vate',
  );
  await shell.run(
    'configure primitive b stonith:fence-ipmi params ip=10.0.9.3 password=s3cret kg=gr0up pcmk_host_list=haone',
  );
  await shell.run(
    'configure primitive c stonith:fence_ipmilan params ip=10.0.9.4 hexadecimal_kg=6772 pcmk_host_list=haone',
  );
  for (const line of [
    'configure show',
    'configure show xml',
    'configure save -',
    'resource param i show password',
    'resource param b show kg',
    'status full',
    'status --json',
  ])
    await shell.run(line);
  t.match(shell.said.out, 'password="******"');
  t.notMatch(shell.said.out, /s3cret|pr1vate|gr0up|6772/);
  t.notMatch(shell.said.err, /s3cret|pr1vate|gr0up|6772/);
  t.match(JSON.stringify(findCrmObject(daemon.cib, 'i')), 's3cret', 'secrets are stored unmasked');
  shell.place.shell.client?.close();
});

void t.test('dangerous commands require confirmation or force', async (t) => {
  const daemon = await fakeDaemon(t);
  await crm(daemon, ['configure'], FIRST);
  daemon.cib = withStatus(daemon.cib, RUNNING);
  const lines = [
    'node fence hatwo',
    'fence confirm hatwo',
    'node clearstate hatwo',
    'configure erase',
    'configure delete fs_res',
    'node delete hatwo',
  ];
  const careful = await shellFor(daemon);
  const before = JSON.stringify(daemon.cib);
  for (const line of lines) t.equal(await careful.run(line), 107, line);
  t.equal(JSON.stringify(daemon.cib), before);
  t.notOk(daemon.asked.some(({ method }) => /^fence\.(request|confirm)$/.test(method)));
  const forced = await shellFor(daemon, true);
  t.equal(await forced.run('node fence hatwo'), 0);
  t.match(forced.said.out, 'reboot of hatwo succeeded');
  t.equal(await forced.run('fence confirm hatwo'), 0);
  t.equal(await forced.run('configure delete fs_res'), 0);
  t.notOk(findCrmObject(daemon.cib, 'fs_res'));
  t.match(forced.said.err, 'constraint fs_drbd_colo was deleted along with fs_res');
  careful.place.shell.client?.close();
  forced.place.shell.client?.close();
});

void t.test('only fence confirm clears a node that left with active resources', async (t) => {
  const daemon = await fakeDaemon(t);
  await crm(daemon, ['configure'], FIRST);
  const online = 'uname="hatwo" in_ccm="true" crmd="online" join="member" expected="member"';
  const left = 'uname="hatwo" in_ccm="false" crmd="offline" join="down" expected="down"';
  daemon.cib = withStatus(daemon.cib, RUNNING.replace(online, left));
  const forced = await shellFor(daemon, true);
  t.equal(await forced.run('node clearstate hatwo'), 107);
  t.match(forced.said.err, /hatwo left the cluster with active resources.*crm fence confirm hatwo/);
  t.notOk(daemon.asked.some(({ method }) => method === 'fence.confirm'));
  t.equal(await forced.run('fence confirm hatwo'), 0);
  forced.place.shell.client?.close();
});

void t.test('if no daemon is running, the error names the socket', async (t) => {
  const daemon = await fakeDaemon(t, withNodes(emptyCib(), 'haone'));
  const { code, err } = await crm({ ...daemon, path: `${daemon.path}.none` }, ['status']);
  t.equal(code, 102);
  t.match(err, /Cannot connect to the daemon at .*a\.sock\.none: is holdfastd running\?/);
});

void t.test('values with special characters survive save and load', async (t) => {
  const daemon = await fakeDaemon(t);
  const lines = [
    'primitive a Dummy params fake="1\\\\',
    '2 it\'s \\"x\\" #" \\',
    'meta priority=1',
  ];
  const given = `${lines.join('\n')}\n`;
  t.match(await crm(daemon, ['configure', 'load', 'update', '-'], given), { code: 0 });
  t.match(JSON.stringify(daemon.cib), JSON.stringify('1\\\n2 it\'s "x" #'));
  const saved = (await crm(daemon, ['configure', 'save', '-'])).out;
  t.match(await crm(daemon, ['configure', 'load', 'replace', '-'], saved), { code: 0 });
  t.equal((await crm(daemon, ['configure', 'save', '-'])).out, saved);
  const nowhere = await crm(daemon, ['configure', 'save', 'xml']);
  t.match(nowhere, { code: 1, out: '', err: /expected save \[xml\] \[ID …\] FILE/ });
});

void t.test('metadata is requested only once for each agent in a file', async (t) => {
  const daemon = await fakeDaemon(t);
  const many = Array.from(
    { length: 20 },
    (_, index) => `primitive d${index} ocf:heartbeat:Dummy\n`,
  );
  const text = `${many.join('')}primitive s ocf:pacemaker:Stateful\n`;
  t.match(await crm(daemon, ['configure', 'load', 'update', '-'], text), { code: 0 });
  const asked = daemon.asked.filter(({ method }) => method === 'agent.metadata');
  t.same(
    asked.map(({ params }) => params),
    [{ agent: 'ocf:heartbeat:Dummy' }, { agent: 'ocf:pacemaker:Stateful' }],
  );
});

void t.test('load is atomic', async (t) => {
  const daemon = await fakeDaemon(t);
  const bad = await crm(
    daemon,
    ['configure', 'load', 'update', '-'],
    'primitive a Dummy\nprimitive b Dumy\n',
  );
  t.equal(bad.code, 1);
  t.match(bad.err, /^ERROR: line 1: -: line 2: |^ERROR: -: line 2: .*\n.*nothing was loaded/m);
  t.notOk(findCrmObject(daemon.cib, 'a'));
  t.equal(
    (await crm(daemon, ['configure', 'load', 'update', '-'], 'primitive a Dummy params fake=1\n'))
      .code,
    0,
  );
  t.equal(
    (await crm(daemon, ['configure', 'load', 'update', '-'], 'primitive a Dummy params fake=2\n'))
      .code,
    0,
  );
  t.match(
    (await crm(daemon, ['configure', 'show', 'a'])).out,
    'primitive a Dummy \\\n\tparams fake=2\n',
  );
  t.equal(
    (await crm(daemon, ['configure', 'load', 'replace', '-'], 'primitive b Dummy\n')).code,
    0,
  );
  t.equal(
    (await crm(daemon, ['configure', 'show'])).out.replace(/^node.*\n/gm, ''),
    'primitive b Dummy\n',
  );
  const xml = (await crm(daemon, ['configure', 'save', 'xml', '-'])).out;
  t.equal(
    (await crm(daemon, ['configure', 'load', 'xml', 'replace', '-'], xml.replaceAll('"b"', '"z"')))
      .code,
    0,
  );
  t.equal(
    firstChild(firstChild(firstChild(daemon.cib, 'configuration'), 'resources'), 'primitive')
      ?.attributes['id'],
    'z',
  );
});
