/** The scheduler decides which constraints prevented a promotion with the scores of 0.4.0, and no longer do. */
import { type Cluster, primitivesOf, readClusterStatus } from '@holdfast/status';
import t from 'tap';
import { standingFindings } from '#src/findings/standing.js';
import { after, settledCluster } from './support/settled.ts';

/** Only the node b is left, where the agent has set the score of a standby. */
function survivor(score: number, line: string, agent = 'holdfast:postgres'): Cluster {
  const { cib, now } = settledCluster(
    ['b'],
    [
      'property stonith-enabled=false',
      `node 1: b attributes master-db=${score} limit=-500`,
      `primitive db ocf:${agent}`,
      'clone dbs db meta promotable=true',
      'primitive reports ocf:holdfast:dummy',
      line,
    ],
  );
  return readClusterStatus(after(cib, []), now);
}

const isPromoted = ({ resources }: Cluster): boolean =>
  resources.flatMap(primitivesOf).some(({ role }) => role === 'Promoted');

const findingsOf = (found: Cluster) =>
  standingFindings({ found, warnings: [], hasArbitrator: false }).filter(
    ({ code }) => code === 'finite-ban',
  );

for (const line of [
  'location l dbs role=Promoted -100: b',
  'location l dbs role=Promoted -101: b',
  'location l dbs role=Master -5000: b',
  'location l db role=Promoted -5000: b',
  'location l /^db/ role=Promoted -5000: b',
  'location l { dbs reports } role=Promoted -5000: b',
  'location l dbs role=Promoted -200000: b',
  'location l dbs role=Promoted -inf: b',
  'location l dbs role=Promoted 5000: b',
  'location l dbs role=Unpromoted -5000: b',
  'location l dbs rule $role=Promoted -5000: #uname eq b',
  'location l dbs rule $role=Promoted limit: #uname eq b',
  'location l dbs -50: b',
  'location l dbs -5000: b',
  'location l reports -5000: b',
  'colocation l -5000: dbs:Promoted reports',
  'colocation l -5000: dbs reports',
  'colocation l -5000: reports dbs:Promoted',
]) {
  const found = survivor(100_100, line);
  const hasChanged = isPromoted(found) && !isPromoted(survivor(100, line));
  t.equal(findingsOf(found).length, Number(hasChanged), line);
}

const BAN = 'location l dbs role=Promoted -5000: b';
t.match(findingsOf(survivor(100_100, BAN)), [{ subject: 'db', fix: /crm configure edit l\b/ }]);
t.same(findingsOf(survivor(100_100, BAN, 'heartbeat:pgsql')), [], 'other agents are unchanged');
