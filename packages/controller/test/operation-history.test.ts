/** Tests the history entry that is recorded when an operation finishes. */
import { epochMs, milliseconds, nodeName, OCF } from '@holdfast/base';
import type { HistoryEntry, ResourceHistory } from '@holdfast/cib';
import t from 'tap';
import { addHistoryEntry, finishedHistoryEntry } from '#src/operations/operation-history.js';

const AGENT = { class: 'ocf', provider: 'holdfast', type: 'postgres' } as const;

type Ran = {
  readonly task: string;
  readonly rc?: number;
  readonly intervalMs?: number;
  readonly callId?: number;
  readonly before?: ResourceHistory | undefined;
};

function ended({ task, rc = OCF.ok, intervalMs = 0, callId = 1, before }: Ran): HistoryEntry {
  const order = { resource: 'db', node: nodeName('haone'), task, opDigest: undefined };
  const targetRc = rc === OCF.promoted ? rc : OCF.ok;
  const times = { startedAt: epochMs(0), execMs: milliseconds(0) };
  return finishedHistoryEntry(
    { ...order, intervalMs: milliseconds(intervalMs), targetRc, parameters: {} },
    {
      result: { rc, status: 'done', reason: 'a reason', output: '', ...times },
      ...{ callId, queueMs: 0, transitionKey: '1:1:0:x', before },
    },
  );
}

function historyOf(...operations: readonly Ran[]): ResourceHistory | undefined {
  let history: readonly ResourceHistory[] = [];
  for (const [callId, each] of operations.entries())
    history = addHistoryEntry(history, 'db', AGENT, ended({ ...each, callId }));
  return history[0];
}

void t.test('an instance keeps its role when it reloads its parameters', (t) => {
  const promoted = { rc: OCF.promoted, intervalMs: 2000 };
  const asPrimary = [{ task: 'promote' }, { task: 'monitor', ...promoted }];
  const rows: readonly (readonly [string, readonly Ran[], string])[] = [
    ['it was promoted', [{ task: 'start' }, { task: 'promote' }], 'promote'],
    [
      'a monitor found it promoted',
      [{ task: 'start' }, { task: 'monitor', ...promoted }],
      'promote',
    ],
    ['it was started', [{ task: 'start' }, { task: 'monitor', intervalMs: 3000 }], 'start'],
    ['it was demoted', [{ task: 'promote' }, { task: 'demote' }], 'start'],
    ['a probe found it promoted', [{ task: 'monitor', rc: OCF.promoted }], 'promote'],
    ['it was demoted after a monitor', [...asPrimary, { task: 'demote' }], 'start'],
    [
      'it was restarted after a monitor',
      [...asPrimary, { task: 'stop' }, { task: 'start' }],
      'start',
    ],
    ['its promotion failed', [{ task: 'start' }, { task: 'promote', rc: 1 }], 'start'],
    ['nothing is known', [], 'start'],
  ];
  for (const [why, before, expected] of rows)
    t.equal(ended({ task: 'reload-agent', before: historyOf(...before) }).task, expected, why);
  t.end();
});

void t.test('an exit reason is kept only for a failed or degraded result', (t) => {
  t.equal(ended({ task: 'monitor' }).exitReason, '');
  t.equal(ended({ task: 'monitor', rc: OCF.degraded }).exitReason, 'a reason');
  t.equal(ended({ task: 'monitor', rc: OCF.error }).exitReason, 'a reason');
  t.end();
});
