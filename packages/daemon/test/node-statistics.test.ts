import { parseXml, readConfiguration } from '@holdfast/cib';
import t from 'tap';
import type { ApiAccess } from '#src/api/access/access.js';
import { apiNodeStatistics } from '#src/api/status/node-statistics.js';
import type { NodeDriver } from '#src/node/driver.js';

function lagsOf(published: string, access: ApiAccess): unknown {
  const root = parseXml(`<cib><configuration><resources>
    <primitive id="db" class="ocf" provider="t" type="db"/></resources></configuration></cib>`);
  if (!root.ok) throw new Error(root.fault.what);
  const haone = { transientAttributes: {}, unpublishedAttributes: { 'replica-lag-db': published } };
  const controller = {
    view: { kind: 'none' },
    store: readConfiguration(root.value),
    replica: { nodes: new Map([['haone', haone]]) },
    local: { accepted: [] },
  };
  const parts = {
    node: { controller },
    confFile: { running: { nodes: [] } },
    decisions: { counter: { counts: {} } },
    log: { failovers: { lines: [] } },
  };
  return apiNodeStatistics({ parts } as unknown as NodeDriver, access).replicaLags;
}

void t.test('replica lags are read from the attribute, without malformed entries', (t) => {
  t.strictSame(lagsOf('hatwo=4096 junk hafour=-1 hafive=1234567890123456', { kind: 'full' }), [
    { resource: 'db', source: 'haone', node: 'hatwo', bytes: 4096 },
  ]);
  t.end();
});

void t.test('a user with a deny rule gets no lags, because they name resources', (t) => {
  const accessWith = (right: string): ApiAccess =>
    ({ kind: 'rules', permissions: [{ right }] }) as unknown as ApiAccess;
  t.match(lagsOf('hatwo=1', accessWith('read')), [{ bytes: 1 }]);
  t.strictSame(lagsOf('hatwo=1', accessWith('deny')), []);
  t.end();
});
