/** Compares the output with that of `stonith_admin` from Pacemaker 2.1.5 with the same devices. */
import t from 'tap';
import { fail, ok } from '@holdfast/base';
import type { FenceRecord } from '@holdfast/ipc';
import { type Answers, callTool } from './call.js';
import { oneCluster, xmlOf } from './one-cluster.js';

const device = (id: string, hosts: string): string =>
  `<primitive id="${id}" class="stonith" type="fence_dummy"><instance_attributes id="${id}-ia"><nvpair id="${id}-h" name="pcmk_host_list" value="${hosts}"/></instance_attributes></primitive>`;

const CIB = xmlOf(
  `<cib epoch="1"><configuration><crm_config/><nodes><node id="1" uname="node1"/><node id="2" uname="node2"/></nodes><resources>${device('f1', 'node1,node2')}${device('f2', 'node2')}</resources><constraints/></configuration><status/></cib>`,
);

const ENDED_AT = Date.UTC(2026, 10, 23, 22, 17, 20);

const record = (target: string, state: FenceRecord['state']): FenceRecord => ({
  id: `${target}-${state}`,
  target,
  action: 'off',
  state,
  origin: 'node1',
  tried: [],
  detail: '',
  progress: null,
  devices: ['f1'],
  startedAtMs: ENDED_AT - 2000,
  endedAtMs: ENDED_AT,
});

const ANSWERS: Answers = {
  ...oneCluster(CIB).answers,
  'fence.history': () => ok({ entries: [record('node2', 'done'), record('node2', 'failed')] }),
  'fence.request': ({ node }) =>
    node === 'node1' ? fail({ code: 'failed', message: 'f1: no answer' }) : ok({ outcome: 'off' }),
  'fence.confirm': () => ok({ outcome: 'confirmed' }),
  'time.wait': () => ({ nowMs: ENDED_AT + 4000 }),
};

const LINE = "off of node2 successful: delegate=node1, completed='2026-11-23 22:17:20Z'";

const ROWS: readonly (readonly [line: string, code: number, text: string])[] = [
  ['-L', 0, 'f1\nf2\n2 fence devices found\n'],
  ['-l node1', 0, 'f1\n1 fence device found\n'],
  ['-l node9', 0, '0 fence devices found\n'],
  ['-H *', 0, `${LINE}\n1 event found\n`],
  ['-H node1', 0, '0 events found\n'],
  ['-H node2 -q', 0, `${ENDED_AT / 1000}\n`],
  ['-h node1', 0, 'Node node1 has never been fenced\n'],
  ['-F node2 -t 20', 0, ''],
  ['-C node2', 0, ''],
  [
    '-F nosuch',
    105,
    "stonith_admin: Couldn't fence nosuch: No such device (no fence device can fence it)\n",
  ],
  ['-B node1', 1, "stonith_admin: Couldn't fence node1: f1: no answer\n"],
  ['-Q f9', 105, 'stonith_admin: unknown fence device f9\n'],
];

void t.test('answers', (t) => {
  for (const [line, code, text] of ROWS) {
    const ended = callTool(`stonith_admin ${line}`, ANSWERS);
    t.same([ended.code, ended.stdout + ended.stderr], [code, text], line);
  }
  t.end();
});

void t.test('fencing is skipped if the node was fenced within the tolerance', (t) => {
  const asked = (tolerance: string): readonly string[] =>
    callTool(`stonith_admin --tolerance ${tolerance} --tag drbd --fence node2`, ANSWERS).asked.map(
      ({ name }) => name,
    );
  t.notOk(asked('5s').includes('fence.request'), '4 s ago');
  t.ok(asked('3s').includes('fence.request'));
  t.end();
});
