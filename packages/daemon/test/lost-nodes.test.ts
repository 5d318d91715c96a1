/** The advice for an absent node depends on how it was lost. */
import { type LogEvent, type LogFields, nodeName, note } from '@holdfast/base';
import { offlineFinding } from '@holdfast/findings/producers';
import { settledCluster } from '@holdfast/readiness/test/support/settled.js';
import { readClusterStatus } from '@holdfast/status';
import t from 'tap';
import { LostNodes } from '#src/members/lost-nodes.js';

const node = nodeName('haone');
const { cib, now } = settledCluster(
  ['haone', 'hatwo'],
  ['property stonith-enabled=false'],
  [{ kind: 'node', node, to: 'down' }],
);

function adviceAfter(...events: readonly (readonly [LogEvent, LogFields])[]): unknown {
  const lost = new LostNodes();
  for (const [event, fields] of events) lost.onNote(note('info', event, '', fields));
  lost.onEvent({ kind: 'node', node, nodeId: '1', state: 'lost' }, 0);
  const absent = readClusterStatus(cib, now).nodeByName.get(node);
  return absent && offlineFinding(absent, lost.list()).fix;
}

void t.test('only a node that was shut down is told to start its daemon', (t) => {
  const [cut, silent] = [['power-lost', { node }] as const, ['node-lost', { node }] as const];
  t.equal(adviceAfter(cut, silent), 'restore the power of haone');
  t.match(adviceAfter(silent), /^if haone is off, restore its power/);
  t.equal(
    adviceAfter(cut, silent, ['membership', { members: [node] }]),
    'crm cluster start (on haone)',
  );
  t.end();
});
