/** Tests that a member's report is either valid and exactly of its type, or ignored. */
import { parseReport } from '@holdfast/ipc/reports';
import t from 'tap';

const WARNING = { resource: 'db', code: 'lag', message: 'it lags', sinceMs: 5 };

void t.test('the fields that a later release has added are dropped', (t) => {
  const text = JSON.stringify({ entries: [{ ...WARNING, node: 'forged', later: 1 }], later: {} });
  t.strictSame(parseReport('warnings', text), { entries: [WARNING] });
  t.end();
});

void t.test('a report that does not match its schema is ignored', (t) => {
  const wrong = [null, [], { entries: 7 }, { entries: [{ ...WARNING, sinceMs: -1 }] }];
  for (const text of ['', '{"entr', ...wrong.map((each) => JSON.stringify(each))])
    t.equal(parseReport('warnings', text), undefined, text);
  t.end();
});
