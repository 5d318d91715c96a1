/** Upgrades pairs with `ocf:linbit:drbd` on real DRBD from 0.6.0, under a writing client. */
import assert from 'node:assert/strict';
import {
  formPair,
  type SystemdHost,
  type SystemdHosts,
  withHosts,
} from '@holdfast/harness/systemd-hosts.js';
import {
  CONSTRAINTS,
  CUT_REPLICATION,
  findPrimary,
  IN_SYNC,
  log,
  MEND_NETWORK,
  untilDrbd,
} from '../volumes/drbd.ts';
import { installRelease, upgradeInTurn, Writer } from './upgrade-steps.ts';

const HANDLER = '/usr/lib/holdfast/bin/holdfast-exec /usr/lib/drbd';
const FENCING = `disk { fencing resource-and-stonith; }
  handlers {
    fence-peer "${HANDLER}/crm-fence-peer.sh";
    after-resync-target "${HANDLER}/crm-unfence-peer.sh";
  }`;
const RECORD = 'drbd-fence-by-handler-r0-disks';

const drbdFile = (fencing: string): string => `resource r0 {
  ${fencing}
  protocol C;
  device /dev/drbd0;
  disk /dev/disk/by-id/test-disk;
  meta-disk internal;
  on haone { address 10.78.0.1:7788; }
  on hatwo { address 10.78.0.2:7788; }
}
`;

const CLASSIC_PAIR = `op_defaults timeout=240s
primitive disk ocf:linbit:drbd params drbd_resource=r0 op monitor interval=29s role=Promoted op monitor interval=31s role=Unpromoted
clone disks disk meta promotable=true notify=true promoted-max=1 clone-max=2
primitive data ocf:heartbeat:Filesystem params device=/dev/drbd0 directory=/srv/data fstype=ext4 op monitor interval=60s
colocation data-with-disk inf: data disks:Promoted
order disk-before-data Mandatory: disks:promote data:start
commit
`;

async function configureClassicPair(hosts: SystemdHosts, fencing: string): Promise<void> {
  await installRelease(hosts);
  await formPair(hosts);
  await hosts.each((host) =>
    host.must(
      'cat >/etc/drbd.d/r0.res; mkdir /srv/data; modprobe drbd; drbdadm create-md --force r0; drbdadm up r0',
      drbdFile(fencing),
    ),
  );
  await untilDrbd(hosts.one, /cs:Connected/);
  await hosts.one.must(`drbdadm -- --clear-bitmap new-current-uuid r0; drbdadm primary r0
    mkfs.ext4 -q -E nodiscard /dev/drbd0 16M; drbdadm secondary r0`);
  await hosts.each((host) => host.must('drbdadm down r0; sync'));
  await hosts.one.must('crm configure', CLASSIC_PAIR);
}

/** The test's commands use a hidden link, so this also reaches a host whose cable is cut. */
const appendOrder = (order: number): string => `cd /srv/data && mountpoint -q . &&
  echo ${order} | timeout 20 dd of=orders oflag=append,sync conv=notrunc status=none`;

function withClassicPair(
  fencing: string,
  act: (hosts: SystemdHosts, writer: Writer) => Promise<void>,
): Promise<void> {
  return withHosts({ isInstalled: false, hasOwnKernel: true, diskMiB: 256 }, async (hosts) => {
    await configureClassicPair(hosts, fencing);
    let active = hosts.one;
    const writer = new Writer(async (order) => {
      const result = await active.run(appendOrder(order));
      if (result.code !== 0) active = hosts.peerOf(active);
      return result;
    });
    await act(hosts, writer).finally(() => writer.stop());
  });
}

async function assertTakesOver(survivor: SystemdHost, writer: Writer): Promise<void> {
  await survivor.until('mountpoint /srv/data');
  await writer.untilServed();
  await writer.stop();
  writer.assertStored(await survivor.read('/srv/data/orders'));
}

/** DRBD's file has no fencing policy. */
export function upgradeClassicPair(): Promise<void> {
  return withClassicPair('', async (hosts, writer) => {
    await upgradeInTurn(hosts, async () => {
      await writer.untilServed();
      await hosts.each((host) => untilDrbd(host, IN_SYNC));
    });
    await hosts.each((host) => host.until('drbdsetup show r0', /resource-and-stonith/));
    await writer.untilServed();
    const active = await findPrimary(hosts);
    log(`cutting the cable of ${active.name}`);
    await active.cut();
    await assertTakesOver(hosts.peerOf(active), writer);
  });
}

async function assertRecordStays(host: SystemdHost): Promise<void> {
  const remove = `crm configure delete ${RECORD}`;
  for (const script of [remove, `cibadmin --delete --xml-text '<rsc_location id="${RECORD}"/>'`])
    assert.equal((await host.run(script)).code, 107, script);
  const unanswered = await host.run(
    `timeout 100 script -qec '${remove}' /dev/null < <(sleep 110 2>&-)`,
  );
  assert.equal(unanswered.code, 107, unanswered.out);
  assert.ok((await host.must(CONSTRAINTS)).includes(RECORD), 'the record is gone');
}

/** DRBD's handler has stored its constraint, and the standby's copy stays outdated throughout the upgrade. */
export function upgradeOutdatedPair(): Promise<void> {
  return withClassicPair(FENCING, async (hosts, writer) => {
    await writer.untilServed();
    await hosts.each((host) => untilDrbd(host, IN_SYNC));
    const active = await findPrimary(hosts);
    const standby = hosts.peerOf(active);
    await standby.must(CUT_REPLICATION);
    await active.until(CONSTRAINTS, new RegExp(RECORD));
    await upgradeInTurn(hosts, () => writer.untilServed(), { isInMaintenance: true });
    await active.until('crm status', /Failover: NOT ready.*fix: restore the replication link/);
    await hosts.each(assertRecordStays);

    log('restoring the replication link');
    await standby.must(MEND_NETWORK);
    await hosts.each((host) => untilDrbd(host, IN_SYNC));
    await active.until(`! ${CONSTRAINTS} | grep ${RECORD}`);
    await active.must('crm node standby');
    await assertTakesOver(standby, writer);
  });
}
