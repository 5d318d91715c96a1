/** Which databases make the failover "NOT ready", because their data would not follow them. */
import t from 'tap';
import { forecastFailover } from '#src/forecast.js';
import { settledCluster } from './support/settled.ts';

const REDIS = 'primitive db systemd:redis-server';
const FILESYSTEM = 'primitive fs ocf:heartbeat:Filesystem params directory=/var/lib/redis';

function fixesFor(...lines: readonly string[]): readonly (string | null)[] {
  return forecastFailover(settledCluster(['a', 'b'], ['property stonith-enabled=false', ...lines]))
    .causes.filter(({ code }) => code === 'local-data')
    .map(({ fix }) => fix);
}

t.matchOnly(fixesFor(REDIS), [/crm resource meta db set harmless-warnings local-data$/]);
t.matchOnly(fixesFor(`${REDIS} meta harmless-warnings=no-monitor`), [/ no-monitor,local-data$/]);
t.equal(fixesFor('primitive db ocf:holdfast:service params command=/usr/bin/mongod').length, 1);
t.equal(fixesFor(REDIS, FILESYSTEM).length, 1, 'an unrelated filesystem does not count');

for (const lines of [
  ['primitive web systemd:nginx'],
  [`${REDIS} meta harmless-warnings=local-data`],
  [REDIS, FILESYSTEM, 'group shop fs db'],
  [REDIS, 'clone dbs db meta promotable=true'],
])
  t.same(fixesFor(...lines), [], lines.join('; '));
