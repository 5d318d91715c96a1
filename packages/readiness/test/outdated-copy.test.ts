/** Tests the fix that the forecast gives while DRBD's fence constraint prevents a failover. */
import t from 'tap';
import { forecastFailover } from '#src/forecast.js';
import { settledCluster } from './support/settled.ts';

void t.test('the fix is the resynchronization, whichever attribute the handler uses', (t) => {
  for (const test of ['#uname ne a', 'site ne east']) {
    const input = settledCluster(
      [],
      [
        'node 1: a attributes site=east master-disk=10',
        'node 2: b attributes site=west master-disk=10',
        'primitive kill stonith:fence-pdu',
        'primitive disk ocf:linbit:drbd',
        'clone disks disk meta promotable=true',
        `location drbd-fence-by-handler-r0-disks disks rule $role=Promoted -inf: ${test}`,
      ],
      ['a', 'b'].map((node) => ({ kind: 'node', node, to: 'up' })),
    );
    const { facts } = settledCluster(['a', 'b'], []);
    const { causes } = forecastFailover({ ...input, facts });
    t.match(
      causes.find(({ code }) => code === 'constraint')?.fix,
      /^restore the replication link/,
      test,
    );
  }
  t.end();
});
