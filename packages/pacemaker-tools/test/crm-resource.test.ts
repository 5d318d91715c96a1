import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { ok } from '@holdfast/base';
import { missing } from '@holdfast/base/test/needs.js';
import { firstChild, formatXml, readCib } from '@holdfast/cib';
import t from 'tap';
import { type Answers, callTool } from './call.js';
import { CIB, CibFile } from './cib-file.js';
import { changedConfiguration, xmlOf } from './one-cluster.js';
import { recordedCib, recordedOutput } from './recorded.js';

const RESOURCES = /<resources>[^]*<.resources>/;

void t.test("the output that agents parse matches Pacemaker's for the same cluster", (t) => {
  const answers: Answers = { 'cib.read': () => ok(read(recordedCib())) };
  const recorded = recordedOutput('tools-attributes.out');
  for (const line of [
    '--locate -r sc',
    '--locate -r s',
    '--locate -r r1',
    '--list-raw',
    '--list-operations -N node1',
  ]) {
    const { code, stdout } = callTool(`crm_resource ${line}`, answers);
    t.equal(code, 0, line);
    t.not(stdout, '', line);
    t.ok(recorded.includes(stdout), `${line}: ${stdout}`);
  }
  t.end();
});

function read(text: string) {
  const document = readCib(text);
  if (!document.ok) throw new Error(JSON.stringify(document.fault));
  const { cib, root } = document.value;
  return { cib, root, configuration: firstChild(root, 'configuration') };
}

void t.test('a stopped resource and an unknown resource are reported', (t) => {
  const file = new CibFile();
  t.equal(file.run('crm_resource -W -r pings').stdout, 'resource pings is NOT running\n');
  const { code, stderr } = file.run('crm_resource -W -r nosuch');
  t.equal(code, 105);
  t.match(stderr, /^crm_resource: Resource 'nosuch' not found\n/);
  t.equal(file.run('crm_resource -W').code, 64);
  t.end();
});

void t.test('agents can read back the values that they set', (t) => {
  const file = new CibFile();
  const set = file.run('crm_resource -r web -z -p cpu -v 2');
  t.equal(
    set.stdout,
    "Set 'web' option: id=web-utilization-cpu set=web-utilization name=cpu value=2\n",
  );
  t.equal(file.run('crm_resource -Q -r web -z -g cpu').stdout, '2\n');
  const gone = file.run('crm_resource --resource=web --utilization --delete-parameter=cpu');
  t.equal(gone.stdout, "Deleted 'web' option: id=web-utilization-cpu name=cpu\n");
  const missing = file.run('crm_resource -Q -r web -z -g cpu');
  t.equal(missing.stdout, '');
  t.equal(missing.stderr, "Attribute 'cpu' not found for 'web'\n");
  t.equal(file.run('crm_resource -r web -g port').stdout, '80\n');
  t.end();
});

void t.test('a meta attribute set on an instance is set on its clone', (t) => {
  const file = new CibFile();
  file.run('crm_resource -r ping -m -p target-role -v Stopped');
  t.match(
    file.text,
    '<nvpair id="pings-meta_attributes-target-role" name="target-role" value="Stopped"/>',
  );
  t.end();
});

void t.test('a move is undone by --clear', (t) => {
  const file = new CibFile();
  t.equal(file.run('crm_resource --move -r web -N node2').stdout, '');
  t.match(
    file.constraints(),
    '<rsc_location id="cli-prefer-web" rsc="web" role="Started" node="node2" score="INFINITY"/>',
  );
  t.equal(file.run('crm_resource --move -r web -N node1').code, 108);
  t.match(
    file.run('crm_resource --ban -r web').stdout,
    /^WARNING: cli-ban-web-on-node1 keeps web /,
  );
  t.equal(
    file.run('crm_resource -U -r web').stdout,
    'Removing constraint: cli-ban-web-on-node1\nRemoving constraint: cli-prefer-web\n',
  );
  t.equal(file.constraints(), '<constraints/>\n');
  t.end();
});

void t.test('a ban with a lifetime expires automatically', (t) => {
  const file = new CibFile();
  file.run('crm_resource --ban -r web -N node1 --lifetime PT1H');
  t.match(file.constraints(), 'operation="lt" end="2026-11-23 23:17:30Z"/>');
  t.equal(file.run('crm_resource --clear --expired -r web').stdout, '');
  t.equal(file.run('crm_resource --ban -r pings').code, 64);
  t.end();
});

void t.test('a restart stops the resource, waits, and restores its target role', (t) => {
  const stopped = CIB.replace(
    'operation_key="web_start_0" operation="start"',
    'operation_key="web_stop_0" operation="stop"',
  );
  let looks = 0;
  let configuration = '';
  const roles: (string | undefined)[] = [];
  const answers: Answers = {
    'cib.read': () =>
      ok(
        read(
          (looks === 1 || looks === 2 ? stopped : CIB).replace(
            RESOURCES,
            (found) => configuration || found,
          ),
        ),
      ),
    'cib.change': (change) => {
      const current = CIB.replace(RESOURCES, (found) => configuration || found);
      const changed = changedConfiguration(xmlOf(current), change);
      if (!changed.ok) return changed;
      configuration = RESOURCES.exec(formatXml(changed.value))?.[0] ?? '';
      roles.push(/name="target-role" value="(\w+)"/.exec(configuration)?.[1]);
      return ok({ version: '0.1.0', storedOn: [], durable: true, warnings: [] });
    },
    'time.wait': () => ({ nowMs: (looks += 1) }),
  };
  const { code, stdout } = callTool('crm_resource --restart -r web', answers);
  t.equal(code, 0);
  t.match(stdout, /\nweb was restarted\n$/);
  t.same(roles, ['Stopped', undefined]);
  t.notMatch(configuration, 'meta_attributes', 'the configuration is as before');
  t.equal(looks, 3);
  t.end();
});

void t.test('a cleanup clears failures through the daemon and waits for the new probe', (t) => {
  const probed = CIB.replaceAll('"1:1:0:u"', '"1:2:7:u"').replace('web_start_0', 'web_monitor_0');
  const later = [CIB, CIB.replace(/<lrm_resource id="web"[^]*<.lrm_resource>/, ''), probed];
  let looks = 0;
  const answers: Answers = {
    'cib.read': () => ok(read(later[Math.min(looks, 2)] ?? CIB)),
    'cluster.status': () => ok({ controller: 'transition' } as never),
    'time.wait': () => ({ nowMs: (looks += 1) }),
    'resource.cleanup': () => {
      looks += 1;
      return ok({ version: '0.1.0', storedOn: [], durable: true, warnings: [] });
    },
    'resource.fail': () => ok({ outcome: 'done' }),
  };
  const { stdout, asked } = callTool('crm_resource --cleanup -r web', answers);
  const cleaned = 'Cleaned up web on node1\nCleaned up web on node2\n';
  t.equal(stdout, `${cleaned}Waiting for 1 reply from the controller\n... got reply (done)\n`);
  const params = { resource: 'web', user: 'root', onlyFailed: true };
  t.same(asked[1], { name: 'resource.cleanup', params });
  t.equal(looks, 2, 'the tool polls until the probe is recorded');
  const one = callTool('crm_resource -C -r pings -N node2 -n monitor -I 10s', answers);
  t.match(one.asked[1], { params: { resource: 'ping', node: 'node2', intervalMs: 10_000 } });
  const wrong = {
    '-C -r web -I 10s': 64,
    '-R -n monitor': 64,
    '-F -r web': 64,
    '-F -r pings -N node1': 64,
  };
  for (const [words, code] of Object.entries(wrong))
    t.equal(callTool(`crm_resource ${words}`, answers).code, code, words);
  t.equal(callTool('crm_resource -F -r web -N node1', answers).code, 0);
  for (const verb of ['-C', '-R', '-F'])
    t.equal(new CibFile().run(`crm_resource ${verb} -r web`).code, 3);
  t.end();
});

void t.test('the agents of the local node are listed by name', (t) => {
  const agents = ['ocf:heartbeat:IPaddr2', 'ocf:pacemaker:ping'];
  const answers: Answers = { 'agent.list': () => ok({ agents }) };
  t.equal(callTool('crm_resource --list-agents ocf', answers).stdout, 'IPaddr2\nping\n');
  t.equal(callTool('crm_resource --list-ocf-providers', answers).stdout, 'heartbeat\npacemaker\n');
  t.end();
});

void t.test('crm_simulate shows the planned actions', (t) => {
  const answers: Answers = { 'cib.read': () => ok(read(CIB)) };
  const { stdout } = callTool('crm_simulate -Ls', answers);
  t.match(stdout, /Current cluster status:[^]*Assignment Scores:[^]*\nTransition Summary:\n/);
  t.notMatch(stdout, 'Executing Cluster Transition:');
  t.match(callTool('crm_simulate -LS', answers).stdout, 'Revised Cluster Status:');
  t.notMatch(callTool('crm_simulate -L', answers).stdout, 'Transition Summary:');
  t.end();
});

void t.test('an operator can force an agent action on the local node', (t) => {
  const ended = { rc: 7, reason: '', output: 'no pid file' };
  const answers: Answers = {
    'cib.read': () => ok(read(CIB)),
    'resource.run': () => ok(ended),
  };
  const check = callTool('crm_resource -r web --force-check=10', answers);
  t.same(
    [check.code, check.stdout, check.stderr],
    [
      7,
      'Operation force-check for web (ocf:heartbeat:nginx) returned 7 (not running)\n',
      'no pid file\n',
    ],
  );
  const params = { resource: 'web', task: 'monitor', level: 10, user: 'root' };
  t.same(check.asked.at(-1), { name: 'resource.run', params });
  t.equal(callTool('crm_resource -r pings --force-check', answers).code, 3, 'a clone has no agent');
  const elsewhere = CIB.replace(/node[12]/g, (name) => (name === 'node1' ? 'node2' : 'node1'));
  const busy: Answers = { ...answers, 'cib.read': () => ok(read(elsewhere)) };
  const refused = callTool('crm_resource -r web --force-start', busy);
  t.match(refused.stderr, /web is active on node2: .* or use --force/);
  t.equal(refused.code, 107);
  t.equal(callTool('crm_resource -r web --force-start --force', busy).code, 7);
  t.equal(callTool('crm_resource -r web --force-stop', busy).code, 7);
  t.equal(new CibFile().run('crm_resource -r web --force-check').code, 3);
  t.end();
});

const COLOCATED = `<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/>
<nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes><resources>${[
  'r',
  'q',
  'w',
  'y',
  'x',
]
  .map((id) => `<primitive id="${id}" class="ocf" provider="heartbeat" type="Dummy"/>`)
  .join(
    '',
  )}<group id="g"><primitive id="g1" class="ocf" provider="heartbeat" type="Dummy"/></group></resources><constraints>
<rsc_colocation id="c1" rsc="r" with-rsc="q" score="INFINITY"/><rsc_colocation id="c2" rsc="q" with-rsc="w" score="1"/>
<rsc_colocation id="c3" rsc="y" with-rsc="r" score="2"/><rsc_colocation id="c4" rsc="g" with-rsc="q" score="-3"/>
<rsc_location id="l1" rsc="w" node="b" score="-INFINITY"/><rsc_location id="l2" rsc="w" node="a" score="5"/>
</constraints></configuration><status/></cib>`;

const PEER = '/usr/sbin/crm_resource';

void t.test(
  'constraints are printed as by the installed crm_resource',
  { skip: missing({ packages: ['pacemaker-cli-utils'] }) },
  (t) => {
    const CIB_file = join(t.testdir({ 'cib.xml': COLOCATED }), 'cib.xml');
    const file = new CibFile();
    file.text = COLOCATED;
    for (const id of ['r', 'q', 'w', 'y', 'x', 'g', 'g1'])
      for (const words of [
        ['-a', '-r', id],
        ['-A', '-r', id],
      ]) {
        const theirs = spawnSync(PEER, words, { env: { CIB_file }, encoding: 'utf8' });
        const ours = file.run(['crm_resource', ...words].join(' '));
        t.same([ours.code, ours.stdout], [theirs.status, theirs.stdout], words.join(' '));
      }
    t.end();
  },
);
