/** Calls that succeeded in 0.2.0 keep working, unless that release did something other than what was requested. */
import t from 'tap';
import { busyCluster } from './busy-cluster.js';
import { callTool } from './call.js';
import { CibFile } from './cib-file.js';

const call = (line: string) => callTool(line, busyCluster().answers);

const SAME: readonly (readonly [line: string, plain: string, warning?: RegExp])[] = [
  ['crm_master -r db -n master-db -l reboot -v 5', 'crm_master -r db -l reboot -v 5'],
  ['crm_master -r db -l reboot -v 5 -p', 'crm_master -r db -l reboot -v 5'],
  ['crm_master -p db -l reboot -v 5', 'crm_master -r db -l reboot -v 5'],
  ['crm_master -r db -P ^master- -l reboot -D', 'crm_attribute -P ^master- -l reboot -D'],
  ['crm_standby -n standby -v on', 'crm_standby -v on'],
  ['crm_resource -r web -p a -v 1 --recursive', 'crm_resource -r web -p a -v 1'],
  ['corosync-quorumtool -l -n 1', 'corosync-quorumtool -l', /-n applies only to -v/],
  ['stonith_admin -F node2 -v pdu -i 1', 'stonith_admin -F node2', /--device .*\n.*--index /],
  ['stonith_admin -F node2 -c', 'stonith_admin -F node2', /--cleanup applies only to --history/],
];

void t.test('a redundant option does not change the result', (t) => {
  for (const [line, plain, warning = /^$/] of SAME) {
    const { stderr, ...result } = call(line);
    t.same({ ...result, stderr: '' }, { ...call(plain), code: 0 }, line);
    t.match(stderr, warning, line);
  }
  t.end();
});

void t.test('a call that would change something else is refused', (t) => {
  for (const line of [
    'crm_master -r db -n other -v 5',
    'crm_standby -n other -v on',
    'crm_standby -p db -v 5',
    'crm_resource -r web --restart port=81',
  ])
    t.match(call(line), { code: /^(3|64)$/, asked: { length: 0 } }, line);
  t.end();
});

void t.test('NAME=VALUE overrides a parameter for one call of the agent', (t) => {
  const { asked, stdout } = call('crm_resource -r web --force-stop url=a=b --output-as=xml');
  t.match(asked.at(-1), { name: 'resource.run', params: { overrides: { url: 'a=b' } } });
  t.match(stdout, '<override rsc="web" name="url" value="a=b"/>');
  t.end();
});

const primitive = (id: string): string =>
  `<primitive id="${id}" class="ocf" provider="heartbeat" type="Dummy"/>`;
const CHAIN = `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/>
<resources>${['a', 'b', 'c', 'apart', 'below', 'later'].map(primitive).join('')}</resources><constraints>
<rsc_colocation id="c1" rsc="b" with-rsc="a" score="INFINITY"/>
<rsc_colocation id="c2" rsc="c" with-rsc="b" score="10"/>
<rsc_colocation id="c3" rsc="apart" with-rsc="a" score="-INFINITY"/>
<rsc_colocation id="c4" rsc="a" with-rsc="below" score="INFINITY"/>
<rsc_colocation id="c5" score="INFINITY"><resource_set id="s"><resource_ref id="a"/><resource_ref id="later"/></resource_set></rsc_colocation>
</constraints></configuration><status/></cib>`;

void t.test('--recursive sets a meta-attribute on the colocated resources', (t) => {
  const file = new CibFile();
  file.text = CHAIN;
  file.run('crm_resource -r a -m -p is-managed -v false --recursive');
  const unmanaged = ['a', 'b', 'c', 'apart', 'below', 'later'].filter(
    (id) => file.run(`crm_resource -r ${id} -m -g is-managed`).stdout === 'false\n',
  );
  t.same(unmanaged, ['a', 'b', 'c', 'later']);
  t.end();
});
