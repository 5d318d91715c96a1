/**
 * Tests Debian's corosync-qdevice against the Holdfast arbitrator, following the recorded session and quorum rows
 * S116 to S121.
 */
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { makeDebianPair } from './nodes.ts';

const skip = missing({
  packages: ['corosync', 'corosync-qdevice', 'iproute2', 'openssl'],
  root: true,
});

const QUORATE_ALONE = { isQuorate: true, total: 2, expected: 3 };
const ALL = { isQuorate: true, total: 3, expected: 3 };

for (const tls of ['off', 'required'] as const) {
  void t.test(`with TLS ${tls}`, { skip, timeout: 300_000 }, async (t) => {
    const pair = makeDebianPair(tls);
    t.teardown(pair.close);

    await pair.startCorosync(1);
    const lonely = { isQuorate: false, total: 1, expected: 2 };
    t.match(await pair.waitForCount(1, lonely), lonely, 'S116: node 1 alone');
    pair.startDevice(1);
    const first = { isQuorate: true, total: 2, expected: 2 };
    t.match(await pair.waitForCount(1, first), first, 'S117: with the quorum device vote');

    await pair.startCorosync(2);
    t.match(await pair.waitForCount(1, ALL), ALL, 'S118: node 2 without corosync-qdevice');
    pair.startDevice(2);
    t.match(await pair.waitForCount(2, ALL), ALL, 'S119: both vote');
    const secured = tls === 'off' ? /TLS: +no/ : /TLS: +yes, with a cluster certificate/;
    t.match(pair.arbiterStatus(), secured, 'the status shows whether TLS is used');

    pair.cutNodes(true);
    const loser = { isQuorate: false, total: 1, expected: 3 };
    t.match(await pair.waitForCount(2, loser), loser, 'S120: split, node 2 has no vote');
    t.match(await pair.waitForCount(1, QUORATE_ALONE), QUORATE_ALONE, 'S120: node 1 has the vote');
    pair.cutNodes(false);
    t.match(await pair.waitForCount(2, ALL), ALL, 'S121: healed');

    const withoutArbiter = { isQuorate: true, total: 2, expected: 3 };
    pair.killArbiter();
    t.match(
      await pair.waitForCount(1, withoutArbiter),
      withoutArbiter,
      'S122: the arbitrator is down',
    );
    pair.restartArbiter();
    t.match(await pair.waitForCount(1, ALL), ALL, 'the arbitrator is back');

    pair.kill(1);
    t.match(
      await pair.waitForCount(2, QUORATE_ALONE),
      QUORATE_ALONE,
      'node 1 dies and node 2 stays quorate',
    );
  });
}
