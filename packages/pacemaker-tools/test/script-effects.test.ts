/** A call that exits with code 0 has the effect that it has on Pacemaker, or prints a warning. */
import { formatXml, parseXml } from '@holdfast/cib';
import t from 'tap';
import { targetRoleEdits, withPairs } from '#src/resource/pairs.js';
import { busyCluster } from './busy-cluster.js';
import { callTool, toolCallOf } from './call.js';
import { CIB, CibFile } from './cib-file.js';

const AGENT = 'class="ocf" provider="heartbeat" type="Dummy"';
const role = (id: string, value: string): string =>
  `<meta_attributes id="${id}-meta"><nvpair id="${id}-role" name="target-role" value="${value}"/></meta_attributes>`;
const SHOP = `<template id="base" ${AGENT}>${role('base', 'Started')}</template><group id="shop">
<primitive id="till" ${AGENT}>${role('till', 'Started')}</primitive><primitive id="cart" template="base"/>
<primitive id="spare" ${AGENT}>${role('spare', 'Stopped')}</primitive></group>`;
const ACLS = `<acls><acl_role id="own"><acl_permission id="all" kind="read" xpath="/cib"/>
<acl_permission id="mine" kind="write" reference="web"/><acl_permission id="hidden" kind="deny" reference="shop"/>
</acl_role><acl_target id="deployer"><role id="own"/></acl_target></acls>`;

function fileAfter(...lines: readonly string[]): CibFile {
  const file = new CibFile();
  file.text = CIB.replace('</resources>', `${SHOP}</resources>${ACLS}`);
  for (const line of lines) if (file.run(line).code !== 0) throw new Error(`${line} failed`);
  return file;
}

const STOP = 'crm_resource -r shop -m -p target-role -v Stopped';
const EFFECTS: readonly (readonly [changes: readonly string[], query: string, value: string])[] = [
  [[STOP], 'crm_resource -r till -m -g target-role', 'Stopped'],
  [[STOP], 'crm_resource -r cart -m -g target-role', 'Stopped'],
  [[`${STOP} --force`], 'crm_resource -r till -m -g target-role', 'Started'],
  [['crm_resource -r shop -m -d target-role'], 'crm_resource -r spare -m -g target-role', ''],
  [
    ['crm_resource -r ping -m -p priority -v 1 -f', 'crm_resource -r ping -m -p priority -v 2'],
    'crm_resource -r ping -m -g priority',
    '2',
  ],
  [
    ['crm_resource -r web -p port -v 1 -s later', 'crm_resource -r web -p port -v 2'],
    'crm_resource -r web -g port',
    '2',
  ],
  [['crm_resource -r web -p port -v value+=3'], 'crm_resource -r web -g port', '83'],
  [
    ['crm_attribute -N node1 -n a -v value++', 'crm_attribute -N node1 -n a -v value++'],
    'crm_attribute -N node1 -n a -q',
    '2',
  ],
  [
    ['crm_standby -N node1 -l reboot -v on', 'crm_standby -N node1 -D'],
    'crm_standby -N node1 -Gq',
    'off',
  ],
  [['crm_standby -N node1 -l REBOOT -v on'], 'crm_standby -N node1 -l reboot -Gq', 'on'],
];

void t.test('a change takes effect', (t) => {
  for (const [changes, query, value] of EFFECTS)
    t.equal(
      fileAfter(...changes)
        .run(query)
        .stdout.trim(),
      value,
      changes.join('; '),
    );
  t.match(
    fileAfter('crm_resource -r web -M -N node2 --promoted -u P2M').constraints(),
    /role="Started"[^]*end="2027-01-23 22:17:30Z"/,
  );
  t.end();
});

void t.test('a restart stops the members and restores their own target roles', (t) => {
  const root = parseXml(fileAfter().text);
  if (!root.ok) throw new Error('invalid XML');
  const [call, edits] = [toolCallOf('crm_resource'), targetRoleEdits(root.value, 'shop')];
  const held = withPairs(
    call,
    root.value,
    edits.map(([place, pair]) => [place, { ...pair, value: 'Stopped' }] as const),
  );
  if (!held.ok) throw new Error(held.fault.stderr);
  t.match(formatXml(held.value[0]), 'id="till-role" name="target-role" value="Stopped"');
  const restored = withPairs(call, held.value[0], edits);
  t.equal(restored.ok && formatXml(restored.value[0]), formatXml(root.value));
  t.end();
});

const MISTAKES: readonly (readonly [line: string | readonly string[], code: number, RegExp])[] = [
  ['crm_resource -r web --ban node2', 64, /unexpected argument "node2"/],
  ['crm_resource -r ping:0 --ban -N node2', 2, /instance of a clone/],
  ['crm_resource -r shop -z -p cpu -v 1', 78, /one of its primitives/],
  ['crm_resource -r web -p user -v www -i web-port', 78, /already in use/],
  ['crm_attribute -N node1 -l reboot -v 1', 64, /--name/],
  ['crm_standby -N node1 -l rebot -v on', 64, /reboot or forever/],
  ['cibadmin -D -o nodes -X <cib/>', 105, /<nodes> in the data/],
  [['cibadmin', '-R', '-X', '<cib admin_epoch="1"/>'], 78, /<configuration> is missing/],
  ['crm_failcount -r web -N node1 -D', 3, /live cluster/],
  [['cibadmin', '-Mc', '-X', `<primitive id="new" ${AGENT}/>`], 78, /--scope/],
  ['crm_resource -r web -p port -v 81 now', 0, /warning: .*"now"/],
  ['crm_resource -r web --ban -u 2h', 0, /warning: .*PT7200S/],
  ['crm_resource -r till -p target-role -v Stopped', 0, /warning: .*--meta/],
  [['cibadmin', '-M', '-X', '<primitive id="web" typ="apache"/>'], 0, /did you mean type/],
  [['cibadmin', '-M', '-X', '<primitive id="web" class="ofc"/>'], 0, /one of ocf/],
];

void t.test('a mistake is refused or applied with a warning', (t) => {
  for (const [line, code, stderr] of MISTAKES) {
    const file = fileAfter();
    t.match(file.run(line), { code, stderr }, String(line));
    t.equal(file.text !== fileAfter().text, code === 0);
  }
  t.match(
    fileAfter().run('crm_attribute -N node1 -l reboot -P ^x -v 1').stderr,
    /no attribute matches/,
  );
  t.end();
});

void t.test('CIB_user has the permissions of that user in a file', (t) => {
  const user = { CIB_user: 'deployer' };
  t.equal(fileAfter().run(STOP, user).code, 0, 'ACLs are disabled');
  const file = fileAfter('crm_attribute -n enable-acl -v true');
  t.equal(file.run('crm_standby -N node1 -v on', user).code, 4);
  t.equal(file.run('cibadmin -Q', { CIB_user: 'stranger' }).code, 4);
  t.notMatch(file.run('cibadmin -Q', user).stdout, /till/);
  t.equal(file.run(['cibadmin', '-M', '-X', '<nvpair id="web-port" value="81"/>'], user).code, 0);
  t.match(file.text, /value="81"[^]*id="till"/, 'the hidden part is kept');
  t.end();
});

void t.test('--validate passes OCF_RESKEY variables to the agent', (t) => {
  const environment = { OCF_RESKEY_a: '1', OCF_RESKEY_b: '2' };
  const { asked } = callTool(
    'crm_resource --validate --class ocf --provider heartbeat --agent Dummy --option b=3',
    { 'agent.validate': () => ({ rc: 0, reason: '', output: '' }) },
    environment,
  );
  t.match(asked, [{ params: { parameters: { a: '1', b: '3' } } }]);
  const live = callTool('crm_resource -r web --validate', busyCluster().answers, environment);
  t.match(JSON.stringify(live.asked.at(-1)), /"overrides":\{"b":"2"\}/, 'a is configured');
  t.end();
});
