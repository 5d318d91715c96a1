/** Entry point of `npm run accept -- drbd-guide`, which tests the two-node cluster from a DRBD guide. */
import assert from 'node:assert/strict';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { CONSTRAINTS, countFencings, CUT_REPLICATION, MEND_NETWORK, query } from './drbd.ts';
import {
  bootGuidePair,
  enableFencing,
  RESOURCE_FILE,
  SETUP,
  untilServing,
  untilSettled,
} from './guide-pair.ts';
import { MOUNT_POINT } from './guide-setup.ts';
import { writeSynced } from './guide-writer.ts';
import { runKernelRows } from './rows.ts';

const CONSTRAINT = 'drbd-fence-by-handler-r0';
/** Disables writeback, so that unsynced data stays in memory. */
const KEEP_IN_MEMORY = 'sysctl -qw vm.dirty_writeback_centisecs=0 vm.dirty_expire_centisecs=360000';

async function failsOverAndBack(hosts: SystemdHosts): Promise<void> {
  const first = await untilSettled(hosts);
  const second = hosts.peerOf(first);
  const assertAllOn = await writeSynced(first);
  await first.powerOff();
  await untilServing(second);
  await assertAllOn(second);

  const file = `${MOUNT_POINT}/written-meanwhile`;
  await second.must(`hostname >${file}; sync ${file}`);
  assert.equal((await untilSettled(hosts)).name, second.name, 'the service has moved back');
  await second.must(`crm resource move ${SETUP.filesystemId} ${first.name}`);
  await untilServing(first);
  assert.equal(await query(first, `cat ${file}`), second.name);
  await first.must(`crm resource clear ${SETUP.filesystemId}`);
  assert.equal((await untilSettled(hosts)).name, first.name, 'the end of the move has moved it');
}

/** The state of a pair that is upgraded: the volume runs without a policy. Node fencing is still disabled. */
async function runningVolumeIsGuarded(hosts: SystemdHosts): Promise<void> {
  const active = await untilSettled(hosts);
  const standby = hosts.peerOf(active);
  await hosts.each(async (host) => {
    const original = '/var/lib/holdfast-volumes/r0.original';
    assert.equal((await host.read(original)).trim(), SETUP.resource.trim());
    await host.must(`dmesg --clear; drbdsetup disk-options 0 --fencing=dont-care
      cp ${original} ${RESOURCE_FILE}`);
    await host.until('drbdsetup show r0', /fencing\s+resource-and-stonith/);
    assert.doesNotMatch(await host.must('dmesg'), /role\(|conn\(/);
  });
  await active.until(`crm explain ${standby.name}`, /the cluster has added "fencing/);

  await standby.powerOff();
  const assertAllOn = await writeSynced(active);
  await assertAllOn(active);
  assert.equal((await untilSettled(hosts)).name, active.name);
  await active.until(`! ${CONSTRAINTS} | grep ${CONSTRAINT}`);
}

async function outdatedCopyWaits(hosts: SystemdHosts): Promise<void> {
  await untilSettled(hosts);
  await enableFencing(hosts);
  const active = await untilSettled(hosts);
  const outdated = hosts.peerOf(active);
  await outdated.must(`dmesg --clear; ${CUT_REPLICATION}`);
  const assertAllOn = await writeSynced(active);
  assert.ok((await active.must(CONSTRAINTS)).includes(CONSTRAINT), 'the write did not wait');
  const [id = ''] = new RegExp(`${CONSTRAINT}-[\\w-]+`).exec(await active.must(CONSTRAINTS)) ?? [];
  for (const line of [`crm configure delete ${id}`, `cibadmin -D -X '<rsc_location id="${id}"/>'`])
    assert.equal((await active.run(`${line} </dev/null`)).code, 107, line);

  // The BMC is needed to fence the host, so only its kernel fails. It is then reset, and must resume the service.
  await active.reboot(() => active.hang());
  await untilServing(active);
  await assertAllOn(active);
  assert.doesNotMatch(await outdated.must('dmesg'), /role\( Secondary -> Primary/);

  const since = await query(outdated, 'date +@%s');
  await outdated.must(MEND_NETWORK);
  await outdated.until(`journalctl --since ${since} | grep 'unfence-peer.*Removed constraint'`);
  assert.equal((await untilSettled(hosts)).name, active.name);
  await active.until(`! ${CONSTRAINTS} | grep ${CONSTRAINT}`);
}

async function losesOnlyUnsyncedData(hosts: SystemdHosts): Promise<void> {
  await untilSettled(hosts);
  await enableFencing(hosts);
  const active = await untilSettled(hosts);
  const survivor = hosts.peerOf(active);
  await active.must(`cd /var/tmp; sync; ${KEEP_IN_MEMORY}
    echo there >synced; sync synced; echo there >unsynced`);
  const assertAllOn = await writeSynced(active);
  const fencings = await countFencings(hosts, active);
  await active.cut();
  await untilServing(survivor);
  assert.ok((await countFencings(hosts, active)) > fencings, `${active.name} was not fenced`);
  await assertAllOn(survivor);

  await active.mend();
  assert.equal((await untilSettled(hosts)).name, survivor.name);
  assert.equal(await query(active, 'cat /var/tmp/synced'), 'there');
  const { out } = await active.run('cat /var/tmp/unsynced');
  assert.equal(out, '', 'data that was only in memory has survived the power cut');
}

await runKernelRows({
  name: 'drbd-guide',
  boot: bootGuidePair,
  rows: [
    {
      name: 'the active host loses power; the other takes over with all synchronized data, and hands back',
      act: failsOverAndBack,
    },
    {
      name: 'a running volume gets its fencing settings, and continues without its standby',
      act: runningVolumeIsGuarded,
    },
    {
      name: "DRBD's link is cut, and crm-fence-peer prevents promotion of the outdated disk",
      act: outdatedCopyWaits,
    },
    {
      name: 'the active host is fenced and loses only unsynchronized data (row 82 of the fencing list)',
      act: losesOnlyUnsyncedData,
    },
  ],
});
