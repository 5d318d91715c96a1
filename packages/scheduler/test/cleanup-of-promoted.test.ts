/** A cleanup erases the history of a promoted instance on one node, and must not restart what depends on it. */
import t from 'tap';
import { meta, primitive, RUNS, say, STOPPED } from './support/cluster.js';

void t.test('the stop of a dependent waits for the probe that finds the instance promoted', (t) => {
  const decided = say({
    resources: `<clone id="dbs">${meta('dbs', { promotable: 'true' })}${primitive('db')}</clone>${primitive('web')}`,
    constraints: `<rsc_colocation id="with" rsc="web" with-rsc="dbs" with-rsc-role="Promoted" score="INFINITY"/>
      <rsc_order id="after" first="dbs" first-action="promote" then="web" then-action="start"/>`,
    nodes: {
      haone: { is: 'online', has: { web: RUNS }, attributes: { 'master-db': '10' } },
      hatwo: { is: 'online', has: { db: RUNS, web: STOPPED }, attributes: { 'master-db': '5' } },
    },
  });
  t.ok(decided.includes('stop web on haone after probe db on haone'), decided.join('\n'));
  t.end();
});
