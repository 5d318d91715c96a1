import { cibOf } from '@holdfast/analysis/test/support/designs.js';
import { epochMs } from '@holdfast/base';
import { readCibElement } from '@holdfast/cib';
import { readClusterStatus } from '@holdfast/status';
import { Holds } from '@holdfast/recovery';
import t from 'tap';

type Situation = Parameters<Holds['review']>[0];

const CONFIGURATION = `primitive mirror ocf:linbit:drbd params drbd_resource=r0
ms mirrors mirror
primitive db ocf:holdfast:postgres
ms databases db
`;

/** The volume and the database replicate over eth0. */
function situation(deadNic: string, now: number): Situation {
  const attachment = { nic: 'eth0', ports: ['eth0'], isBonded: false };
  return {
    cluster: readClusterStatus(readCibElement(cibOf(CONFIGURATION)).cib, epochMs(0)),
    warnings: new Map(),
    replicas: ['mirror', 'db'].map((resource) => ({ resource, attachment, services: [] })),
    interfaces: ['eth0', 'eth1'].map((ifname) => ({
      ifname,
      flags: [ifname === deadNic ? 'NO-CARRIER' : 'LOWER_UP'],
    })),
    now,
  };
}

void t.test('a volume is held for 20 s after each loss of its replication link', (t) => {
  const holds = new Holds();
  const review = (deadNic: string, now: number) => [...holds.review(situation(deadNic, now))];
  const held = [['#hold-mirror', 'replication-down']];
  t.same(review('eth1', 0), []);
  t.same(review('eth0', 1000), held);
  t.same(review('eth0', 20_999), held);
  t.same(review('eth0', 21_000), []);
  t.same(review('', 22_000), []);
  t.same(review('eth0', 23_000), held);
  t.end();
});

void t.test('an address is held while its agent reports a conflict', (t) => {
  const warning = (code: string) => ({ active: [{ code }] });
  const warnings = new Map([
    ['ip', warning('address-conflict')],
    ['other', warning('link-down')],
  ]) as unknown as Situation['warnings'];
  t.same(
    [...new Holds().review({ ...situation('', 0), warnings })],
    [['#hold-ip', 'address-conflict']],
  );
  t.end();
});
