/** Tests that the guide contains everything that `npm run accept -- drbd-guide` extracts from it. */
import t from 'tap';
import { missing } from '@holdfast/base/test/needs.js';
import { readDrbdGuide } from '@holdfast/base/test/drbd-guide.js';

const ADDRESSES = { HAONE_ADDR: '10.0.0.1', HATWO_ADDR: '10.0.0.2', netaddr: '10.0.0.0' };

void t.test(
  'all parts of the guide are extracted',
  { skip: missing({ cases: ['guide'] }) },
  (t) => {
    const { configure, corosyncConf, resource, failoverUnit } = readDrbdGuide(ADDRESSES);
    t.equal(configure.length, 2);
    t.match(configure[0], /^ms drbd_master_slave drbd_res .*^quit\nEOF$/ms);
    t.match(configure[1], /^primitive ha_k8s_failover_service systemd:two-node-ha-k8s-failover /m);
    t.match(corosyncConf, /^totem \{.*ring0_addr: 10\.0\.0\.1\n.*two_node: 1\n.*\}\n$/s);
    t.match(resource, /^resource r0 \{.*address 10\.0\.0\.2:7788;.*\}\n$/s);
    t.match(failoverUnit, /^ExecStart=systemctl restart two-node-ha-k8s\n/m);
    t.end();
  },
);
