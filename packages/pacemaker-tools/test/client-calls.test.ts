/** The calls that pcs, crmsh, exporters and agents make. The expected output is that of Pacemaker 2.1.5 and Corosync. */
import { formatXml } from '@holdfast/cib';
import t from 'tap';
import { planToolCall } from '#src/index.js';
import { busyCluster } from './busy-cluster.js';
import { callTool, toolCallOf } from './call.js';

const MON = 'crm_mon -1 -Q -r --include none';
const ZONED = 'iso8601 -d 2020-01-01T10:00:00+02:00';

/** A string must equal the whole output. */
const ROWS: readonly (readonly [line: string, code: number, stdout: string | RegExp])[] = [
  [`${MON},nodes --node node2`, 0, 'Node List:\n  * Online: [ node2 ]\n'],
  [`${MON},nodes --node node9`, 0, ''],
  [`${MON},counts --node node2`, 0, /2 nodes configured/],
  [`${MON},resources --resource data`, 0, /^.*\n {2}\* db\t.*Started node2\n$/],
  [`${MON},resources --resource second`, 0, /^.*\n.*Group: pair:\n {4}\* second\t.*\n$/],
  [
    `${MON},resources --resource ping --node node2`,
    0,
    /pings \[ping\]:\n.*Started: \[ node2 \]\n$/,
  ],
  [`${MON},resources --resource web --node node2`, 0, /No resources/],
  [`${MON},resources --resource idle --node node2`, 0, /idle\t.*Stopped/],
  [`${MON},failures,fencing --node node1`, 0, ''],
  [
    `${MON},failures,bans --resource bad`,
    0,
    /^Failed Resource Actions:\n {2}\* bad start on node2.*\n$/,
  ],
  ['crm_mon --output-as=xml --resource second', 0, /id="pair" number_resources="2"/],
  ['crm_mon --output-as=none', 0, ''],
  ['crm_mon --output-as=json', 64, ''],
  ['crm_diff -o cib.xml -n -', 0, ''],
  ['crm_verify -x - -q', 0, ''],
  ['crm_simulate -x -', 0, /Current cluster status/],
  [
    'crm_simulate -p -S -d node2',
    0,
    /Taking node node2 offline[^]*Revised.*[^]*db\t.*Started node1/,
  ],
  ['crm_simulate -L -S -g site', 0, /^Revised cluster status:\n web\t\(.*\):\t Started node1$/m],
  ['crm_simulate -L -i nonsense', 64, ''],
  ['crm_attribute -t nodes -l reboot -N node1 -n a -d unset', 0, /^scope=status .*=unset/],
  ['crm_attribute -l reboot -t nodes -N node1 -n a', 0, 'scope=nodes  name=a value=2\n'],
  ['crm_attribute -p db -l forever -d 0', 0, /^scope=nodes /],
  ['crm_attribute -n none --output-as=xml', 105, /<status code="105"[^]*<error>/],
  ['crm_attribute -n a -v 2 --output-as=xml', 0, /<status code="0"/],
  ['crm_attribute --list-options cluster --output-as=xml', 0, /name="fencing-enabled"/],
  ['crm_resource --list-options cluster', 64, ''],
  ['cibadmin -Q -A //op -o tags', 0, /^<tags>/],
  ['cibadmin -Q -N node9', 68, ''],
  ['crm_resource -r web -q', 0, /<primitive id="web" class="ocf"[^]*name="fake"/],
  ['crm_resource -r web -w', 0, /<primitive id="web" template="base">/],
  ['crm_resource -r web --force-check fake=1', 64, ''],
  ['crm_resource --clear --expired', 0, ''],
  [
    'crm_resource --validate --class ocf --provider p --agent A --output-as xml',
    6,
    /<agent-status code="6" message="not configured"[^]*<output source="stderr">ip is required/,
  ],
  ['crm_resource --validate --class ocf --agent A', 64, ''],
  [
    'stonith_admin -K -a fence_dummy --output-as xml',
    1,
    /<validate agent="fence_dummy" valid="false">/,
  ],
  ['stonith_admin -H * -V --output-as xml', 0, /count="2">\n.*<fence_event.*status="success"/],
  ['stonith_admin -F node2 --delay -2', 64, ''],
  [
    'pacemaker-schedulerd metadata',
    0,
    /"no-quorum-policy">[^]*?"select"[^]*?<option value="suicide"/,
  ],
  ['pacemaker-fenced metadata', 0, /"pcmk_delay_max">[^]*?type="time"/],
  ['pacemaker-controld', 3, ''],
  ['pacemaker-controld version', 0, /^CRM Version: 3\./],
  ['crm_rule -c -r until-2020 -X -', 110, 'Rule until-2020 is expired\n'],
  ['crm_rule -c -r until-2020 -d 2019-06-01', 0, 'Rule until-2020 is still in effect\n'],
  ['crm_rule -c -r none', 105, ''],
  [ZONED, 0, 'Date: 2020-01-01 08:00:00Z\n'],
  [`${ZONED} -s`, 0, 'Date: 63713462400\n'],
  [`${ZONED} -O -L`, 0, 'Date: 2020-001 10:00:00 +02:00\n'],
  [`${ZONED} -W`, 0, 'Date: 2020-W01-3 08:00:00Z\n'],
  [
    'iso8601 -D P1Y2M3DT4H5M6S',
    0,
    'Duration:    1 year  2 months  3 days 14706 seconds (4 hours 5 minutes 6 seconds)\n',
  ],
  ['iso8601 -d 2020-01-31 -D P1M', 0, /Duration ends at: 2020-02-29 00:00:00Z\n$/],
  ['iso8601 -p P1D/2020-03-01', 0, 'Period: 2020-02-29 00:00:00Z to 2020-03-01 00:00:00Z\n'],
  ['iso8601 -d 2020-02-30', 2, ''],
  ['iso8601 -D 5m', 2, ''],
  [
    'corosync-cfgtool -s -i 1',
    0,
    'Local node ID 1, transport knet\nLINK ID 1 udp\n\taddr\t= 10.0.1.9\n\tstatus:\n\t\tnodeid:          1:\tlocalhost\n\t\tnodeid:          2:\tdisconnected\n',
  ],
  ['corosync-cfgtool -s -b', 0, /status\t= n3\n[^]*status\t= n1\n$/],
  ['corosync-cmapctl -m stats -q -g stats.knet.node2.link1.down_count', 0, '3\n'],
  ['corosync-cmapctl -s quorum.cancel_wait_for_all u8 1', 0, ''],
  ['corosync-cmapctl -s totem.token u32 1', 1, ''],
  ['corosync-cmapctl -q -g runtime.votequorum.wait_for_all_status', 0, '0\n'],
  ['stonith_admin -F node2 --delay 9999999', 64, ''],
  ['corosync-cmapctl -m stats stats.srp', 0, 'stats.srp.mcast_retx (u64) = 7\n'],
];

void t.test('each call has the exit code and the output that its client expects', (t) => {
  for (const [line, code, stdout] of ROWS) {
    const ended = callTool(line, busyCluster().answers);
    t.equal(ended.code, code, `${line}: ${ended.stderr}`);
    if (typeof stdout === 'string') t.equal(ended.stdout, stdout, line);
    else t.match(ended.stdout, stdout, line);
  }
  t.end();
});

void t.test('crm_simulate saves the resulting CIB and the transition', (t) => {
  const { answers, files } = busyCluster();
  callTool('crm_simulate -S -p -d node2 --save-output out --save-graph graph', answers);
  t.match(files.get('graph'), /<rsc_op .*operation_key="db_start_0" on_node="node1"/);
  const located = callTool('crm_resource -r db -W -Q', answers, { CIB_file: 'out' });
  t.equal(located.stdout, 'node1\n');
  t.end();
});

void t.test('cibadmin --upgrade raises an old schema and keeps a newer one', (t) => {
  for (const [before, after] of [
    ['3.0', '3.9'],
    ['3.10', '3.10'],
  ]) {
    const { answers, files, cib } = busyCluster();
    files.set('f', formatXml(cib).replace('pacemaker-3.0', `pacemaker-${before ?? ''}`));
    callTool('cibadmin --upgrade --force', answers, { CIB_file: 'f' });
    t.match(files.get('f'), `validate-with="pacemaker-${after ?? ''}"`);
  }
  const { asked } = callTool('cibadmin --upgrade --force', busyCluster().answers);
  t.match(asked.at(-1), { name: 'cib.replace', params: { schema: 'pacemaker-3.9' } });
  t.end();
});

void t.test('a restart on one node bans only that instance, and always lifts the ban', (t) => {
  const cluster = busyCluster();
  const { code, asked } = callTool('crm_resource --restart -r pings -N node2', cluster.answers);
  const changes = asked.flatMap((each) => (each.name === 'cib.change' ? each.params.after : []));
  t.match(changes[0], /rsc="pings" node="node2" score="-INFINITY"/);
  t.notMatch(changes.join(), /pings-meta/);
  t.equal(code, 124, 'nothing stops in this cluster');
  t.notMatch(formatXml(cluster.cib), /for-restart/);
  t.end();
});

void t.test("an agent runs with the caller's parameters only in the caller's process", (t) => {
  const isLocal = (line: string): boolean => planToolCall(toolCallOf(line)).isLocal;
  t.ok(isLocal('crm_resource --validate --class ocf --provider p --agent A'));
  t.ok(isLocal('stonith_admin --validate -a fence_dummy'));
  t.notOk(isLocal('crm_resource --validate -r web'));
  t.end();
});

void t.test('a cleanup applies to the whole group, unless it is forced', (t) => {
  const cleaned = (line: string): readonly (string | undefined)[] =>
    callTool(line, busyCluster().answers).asked.flatMap((each) =>
      each.name === 'resource.cleanup' ? [each.params.resource] : [],
    );
  t.same(cleaned('crm_resource -C -r second'), ['first', 'second']);
  t.same(cleaned('crm_resource -C -r second --force'), ['second']);
  t.end();
});

void t.test("only the rules of a file are evaluated in the caller's time zone", (t) => {
  const { answers } = busyCluster();
  const check = 'crm_rule -c -r until-2020 -d 2019-12-31T20:00Z';
  t.equal(callTool(`${check} -X -`, answers, { TZ: 'JST-9' }).code, 110);
  t.equal(callTool(check, answers, { TZ: 'JST-9' }).code, 0);
  const scores = (source: string, TZ: string): string =>
    callTool(`crm_simulate ${source} -s -Q -t 2019-12-31T20:00Z`, answers, { TZ }).stdout;
  t.not(scores('-p', 'JST-9'), scores('-p', 'UTC'));
  t.equal(scores('-L', 'JST-9'), scores('-L', 'UTC'));
  t.end();
});
