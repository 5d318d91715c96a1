/** Commands that agents and DRBD's handlers run: rows 67 to 70. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import type { Row } from '../row.ts';
import { type OneNode, primitive, withNode } from './node.ts';

const RECORDED = 'packages/pacemaker-tools/recorded';
const BIN = fileURLToPath(new URL('../../../../libexec', import.meta.url));

export const ROWS: readonly Row[] = [
  {
    number: 67,
    name: 'the promoted instance can be found in the output',
    run: () => withNode(promoted),
  },
  { number: 68, name: 'a DRBD handler changes the configuration', run: () => withNode(handler) },
  {
    number: 69,
    name: 'the members and the version are reported',
    carriedBy: [
      [RECORDED, '## names'],
      [RECORDED, '## N by id'],
      [
        'packages/pacemaker-tools/frame',
        'every command shows the version of Pacemaker that it emulates',
      ],
    ],
  },
  {
    number: 70,
    name: 'the controller responds or is unreachable',
    carriedBy: [
      ['packages/pacemaker-tools/crmadmin', 'an unreachable controller is reported as a timeout'],
    ],
  },
];

/** Runs a script in bash, as agents do, so that it can pass a pipe instead of a file. */
function script({ root }: OneNode, text: string): string {
  const env = { PATH: `${BIN}:${process.env['PATH'] ?? ''}`, HOLDFAST_ROOT: root };
  const cwd = join(root, 'rec');
  const done = spawnSync('bash', ['-euo', 'pipefail', '-c', text], { cwd, env, encoding: 'utf8' });
  assert.equal(done.status, 0, `${done.stdout}${done.stderr}`);
  return done.stdout;
}

function clone(id: string, inside: string): string {
  const meta = `<nvpair id="${id}-p" name="promotable" value="true"/>`;
  return `<clone id="${id}"><meta_attributes id="${id}-m">${meta}</meta_attributes>${inside}</clone>`;
}

async function promoted(node: OneNode): Promise<void> {
  const parameters = { on_start: '$HA_SBIN_DIR/crm_attribute --promotion -v 5' };
  await node.configure('queen', clone('queens', primitive('queen', parameters)));
  await node.result('queen', 'last_0', 'promote');
  const line =
    '<resource id="queen" resource_agent="ocf:test:rec" role="Promoted" .*active="true" orphaned="false" .*failed="false"';
  for (const ask of [
    'crm_mon -1 --output-as=xml',
    'CIB_file=<(cibadmin -Q) crm_mon --output-as=xml -1',
    'CIB_file=<(cibadmin -Q) crm_mon --as-xml',
  ])
    assert.match(script(node, `${ask} | grep '${line}'`), /queen/, ask);
  const peer = '<node name="haone" id="1" online="true" .*unclean="false" .*type="member"';
  script(node, `crm_mon -1 --output-as=xml | grep '${peer}'`);
}

/** A concurrent change wins the first attempt, so the handler must read the CIB again. */
async function handler(node: OneNode): Promise<void> {
  const meta = { 'target-role': 'Stopped' };
  await node.configure('disk', clone('disks', primitive('disk', {}, { meta })));
  await eventuallyValue(
    'it was looked for',
    () => node.calls('disk', 'monitor'),
    (seen) => seen.length > 0,
  );
  const id = 'drbd-fence-by-handler-r0-disks';
  const other = `<expression attribute="#uname" operation="ne" value="haone" id="${id}-e"/>`;
  const rule = `<rule role="Promoted" score="-INFINITY" id="${id}-rule">${other}</rule>`;
  writeFileSync(
    join(node.root, 'rec', 'fence.xml'),
    `<rsc_location rsc="disks" id="${id}">${rule}</rsc_location>`,
  );
  const codes = script(
    node,
    `for try in $(seq 20); do
  cibadmin -Ql > old.xml
  cp old.xml new.xml
  CIB_file=new.xml cibadmin -C -o constraints -x fence.xml
  crm_diff -o old.xml -n new.xml > patch.xml || [ $? = 1 ]
  [ $try != 1 ] || crm_attribute -N haone -n meanwhile -v 1
  code=0; cibadmin --patch -x patch.xml 2> said || code=$?
  echo $code
  [ $code = 103 ] || break
done`,
  );
  assert.match(codes, /^(103\n)+0\n$/);
  const found = script(node, `cibadmin -Ql | grep -A1 '<rsc_location .*id="${id}"'`);
  assert.match(found, /\n {8}<rule .*role="Promoted"/, 'one tag a line');
  const state = script(node, `cibadmin -Ql | grep '<node_state .*uname="haone"'`);
  for (const pair of ['in_ccm="true"', 'crmd="online"', 'join="member"', 'expected="member"'])
    assert.ok(state.includes(pair), `${pair}: ${state}`);
  script(node, `DRBD_RESOURCE=r0 cibadmin -D -X '<rsc_location rsc="disks" id="${id}"/>'`);
}
