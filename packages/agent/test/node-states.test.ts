import t from 'tap';
import { readNodeStates } from '#src/index.js';
import { createAgentTestHost } from '#src/test-host.js';

const ROWS = [
  ['in_ccm="true" crmd="online" join="member" expected="member"', 'member'],
  ['in_ccm="1701000000" crmd="1701000000" expected="member"', 'member'],
  ['in_ccm="false" crmd="offline" join="down" expected="member"', 'unclean'],
  ['in_ccm="0" crmd="0" expected="member"', 'unclean'],
  ['in_ccm="false" crmd="offline" join="down" expected="down"', 'down'],
  ['in_ccm="true" crmd="offline" expected="member"', 'unclean'],
  ['', 'unclean'],
] as const;
const TAGS = ROWS.map(([words], index) => `<node_state uname="n${index}" ${words}/>`);
const STATUS = `<xpath-query>${TAGS.join('\n')}<!-- <node_state uname="n0"/> --></xpath-query>`;

void t.test('an absent node counts as down only when that is confirmed', async (t) => {
  const nodes = await readNodeStates(createAgentTestHost({ run: () => STATUS }));
  for (const [index, [words, expected]] of ROWS.entries())
    t.equal(nodes.get(`n${index}`), expected, words);
});

void t.test('without fencing, every absent node counts as down', async (t) => {
  const host = createAgentTestHost({ run: () => STATUS });
  host.nodeAttributes.set('stonith-enabled', new Map([['haone', 'false']]));
  t.same(new Set((await readNodeStates(host)).values()), new Set(['member', 'down']));
});

void t.test('a failed query is not mistaken for a cluster without absent nodes', async (t) => {
  const host = createAgentTestHost({ run: () => ({ code: 102, stderr: 'not connected' }) });
  await t.rejects(readNodeStates(host), /cannot query the cluster: not connected/);
});
