/** Updates a running volume of 0.5.0 on real DRBD, and tests the new timers and rates. */
import { setTimeout as sleep } from 'node:timers/promises';
import { missingKernelHosts } from '@holdfast/harness/systemd-hosts.js';
import t from 'tap';
import { CUT_REPLICATION, findPrimary, IN_SYNC, MEND_NETWORK, untilDrbd } from '../volumes/drbd.ts';
import { bootWritingPair, RESOURCE_FILE, useReleasedFile } from './pair.ts';

const INTERRUPTION_MS = 3000;
/** The pauses differ, so that the interruptions meet DRBD's pings in different phases. */
const PAUSES_MS = [1500, 1830, 2160];
const PROGRESS = /\(\d+% done, [\d.]+ [KM]iB\/s, about \w+ remaining\)/;
const DISCONNECTIONS = `dmesg | grep -E 'conn[(] (Connected|Sync\\w+) -> (Net|Tim|Bro|Dis|Tea|Pro)' || true`;
/** Direct and cached writes, and a busy processor. */
const LOAD = `for flags in oflag=direct conv=fsync; do
    while :; do dd if=/dev/zero of=/srv/till/$flags bs=1M count=32 $flags status=none; done &
  done
  sha256sum /dev/zero`;

const options = { skip: missingKernelHosts(), timeout: 900_000 };

void t.test('a running volume of 0.5.0 gets the new settings', options, async (t) => {
  const hosts = await bootWritingPair(128);
  t.teardown(() => hosts.close());
  const primary = await findPrimary(hosts);
  const standby = hosts.peerOf(primary);
  await hosts.each(useReleasedFile);
  await hosts.each((host) => host.must('dmesg --clear'));
  const disconnections = async (): Promise<string> =>
    (await hosts.each((host) => host.must(DISCONNECTIONS))).join('');
  const interrupt = async (): Promise<void> => {
    for (const pauseMs of PAUSES_MS) {
      // Both commands take effect with the same delay, which must not lengthen the interruption.
      await Promise.all([standby.cut(), sleep(INTERRUPTION_MS)]);
      await standby.mend();
      await sleep(INTERRUPTION_MS + pauseMs);
    }
  };

  await t.test('the status names the command, and is not an alarm', async (t) => {
    await primary.until('crm status', /run crm setup update till/);
    t.match(await primary.until('crm status simple', /CLUSTER OK/), /CLUSTER OK/);
  });

  await t.test('a copy shows its rate and its end', async (t) => {
    await primary.must('drbdadm invalidate-remote till');
    await primary.until('crm status', PROGRESS);
    t.match((await primary.crm('volume status')).out, PROGRESS);
    t.match(JSON.parse((await standby.crm('volume status --json')).out), {
      volumes: [{ problems: [{ progress: { bytesPerSecond: Number, remainingSeconds: Number } }] }],
    });
  });

  await t.test('one command changes both nodes during the copy', async (t) => {
    await standby.must('crm setup update --yes');
    for (const host of hosts.all)
      t.match(await host.must('drbdsetup show till'), /ping-int\s+1;[^]*c-min-rate\s+20480k;/);
    t.equal(await primary.read(RESOURCE_FILE), await standby.read(RESOURCE_FILE));
    t.match(await primary.must('crm setup update'), /Nothing needs to be updated/);
    await untilDrbd(primary, IN_SYNC);
    t.equal(await disconnections(), '');
  });

  await t.test('interruptions of 3 s and a heavy load close no connection', async (t) => {
    await interrupt();
    t.equal(await disconnections(), '', 'five writes a second');
    await primary.must('systemctl kill --signal STOP till; sync');
    await interrupt();
    await primary.must('systemctl kill --signal CONT till');
    t.equal(await disconnections(), '', 'an idle link');
    await primary.write('/opt/load.sh', LOAD);
    await primary.must('systemd-run --unit load bash /opt/load.sh');
    await standby.must('systemd-run --unit load sha256sum /dev/zero');
    await sleep(10_000);
    await interrupt();
    await hosts.each((host) => host.must('systemctl stop load'));
    t.equal(await disconnections(), '', 'a heavy load');
  });

  await t.test('an update takes effect on a link that is never idle', async (t) => {
    await hosts.each(useReleasedFile);
    await primary.must('crm setup update --yes');
    const seconds = await primary.must(`${CUT_REPLICATION}
      SECONDS=0; while grep -q cs:Connected /proc/drbd; do sleep 0.2; done; echo $SECONDS`);
    t.ok(Number(seconds) < 10, `the primary has disconnected after ${seconds.trim()} s`);
  });

  await t.test('a node with the file of 0.5.0 connects to an updated one', async (t) => {
    await useReleasedFile(standby);
    await primary.must(MEND_NETWORK);
    await untilDrbd(primary, IN_SYNC);
    t.same(await hosts.fencings(), []);
  });
});
