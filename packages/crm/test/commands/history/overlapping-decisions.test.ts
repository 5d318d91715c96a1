/** Tests the history of a decision that was made while an earlier transition was still running. */
import t from 'tap';
import { tellDecision } from '#src/commands/history/causes.js';
import type { ClusterDecision, ClusterEvent } from '#src/commands/history/merge.js';

function decisionAt(number: number, atMs: number, endMs: number): ClusterDecision {
  const end = { atMs: endMs, outcome: 'complete' };
  const reasons = { why: 'a test', summary: [], version: '0.1' };
  return { number, name: `${number}`, node: 'haone', transition: number, atMs, end, ...reasons };
}

function resultAt(atMs: number, resource: string, task: string, rc: number): ClusterEvent {
  const fields = { node: 'haone', operation: { resource, task, intervalMs: 0, rc } };
  const line = { atMs, node: 'haone', severity: 'info', event: 'op-done', text: '', fields };
  return { ...line, nodes: ['haone'] };
}

void t.test('overlapping decisions keep their causes and their results', (t) => {
  const [long, short] = [decisionAt(1, 1000, 46_000), decisionAt(2, 7000, 7200)];
  const failure = resultAt(6990, 'web', 'monitor', 7);
  const started = resultAt(46_000, 'archive', 'start', 0);
  const history = { decisions: [long, short], events: [failure, started] };
  t.equal(tellDecision(history, long, ['archive start on haone']).effects[0]?.event, started);
  t.same(tellDecision(history, short, []).before, [failure]);
  t.end();
});
