/** Tests the limits for warnings about etcd and for its defragmentation. */
import t from 'tap';
import type { EtcdStatus } from '#src/etcd/client.js';
import {
  findDefragmentationObstacle,
  MIB,
  needsDefragmentation,
  spaceWarnings,
} from '#src/etcd/space.js';

function status(fileMib: number, usedMib: number, version = '3.5.16'): EtcdStatus {
  return {
    version,
    revision: 1n,
    quotaBytes: 2000 * MIB,
    fileBytes: fileMib * MIB,
    usedBytes: usedMib * MIB,
    isSendingSnapshot: false,
    fullMembers: [],
  };
}

void t.test('only a full etcd counts against a failover', (t) => {
  t.same(spaceWarnings(status(1599, 1599), undefined), []);
  t.match(spaceWarnings(status(1600, 1600), undefined), [{ code: 'etcd-space', harmless: true }]);
  t.match(spaceWarnings(status(500, 500), 65), [{ harmless: true, message: /about 65 days/ }]);
  t.matchOnly(spaceWarnings({ ...status(2000, 10), fullMembers: [1n] }, undefined), [
    { code: 'etcd-full', message: /rejects writes/ },
  ]);
  t.end();
});

void t.test('a defragmentation must be useful, short and safe', (t) => {
  t.same([status(1000, 10), status(1600, 10), status(1600, 1500)].map(needsDefragmentation), [
    false,
    true,
    false,
  ]);
  t.equal(findDefragmentationObstacle(status(1600, 100), 400 * MIB), undefined);
  t.match(findDefragmentationObstacle(status(1600, 100), 300 * MIB), /enlarge the volume/);
  t.match(findDefragmentationObstacle(status(1600, 300), 3000 * MIB), /too long/);
  t.match(findDefragmentationObstacle(status(1600, 10, '3.5.5'), 3000 * MIB), /unsafe/);
  t.end();
});
