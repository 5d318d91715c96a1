/** Scenarios in which a node or the replication link fails. */
import assert from 'node:assert/strict';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { KERNEL_WAIT, untilPairOnline } from '@holdfast/harness/systemd-hosts.js';
import {
  CONSTRAINTS,
  CUT_REPLICATION,
  log,
  MEND_NETWORK,
  query,
  untilDrbd,
  untilInSync,
} from './drbd.ts';
import { TILL_DIRECTORY } from './setup/templates.ts';
import { crm, type Scenario } from './till-pair.ts';

const FENCE_CONSTRAINT = 'drbd-fence-by-handler-shop-shop-volumes';

export const primaryLosesPower: Scenario = async ({ hosts, customer, primary, standby }) => {
  const settings = await standby.must('drbdsetup show shop');
  await primary.powerOff();
  await customer.untilServed();
  assert.equal(
    await standby.must('drbdsetup show shop'),
    settings,
    'the promotion changed settings',
  );
  await untilInSync(hosts);
  return { service: 'moved', mayBeFenced: [primary] };
};

/** Fencing switches the primary on again. Until it has booted, the service must stay down. */
export const outdatedCopyWaits: Scenario = async ({ customer, primary, standby }) => {
  await standby.must(`dmesg --clear; ${CUT_REPLICATION}`);
  await untilDrbd(primary, / ro:Primary\/Unknown \S+ C r/);
  await customer.untilServed();
  const { out } = await standby.crm('analyze');
  assert.doesNotMatch(out, new RegExp(`delete ${FENCE_CONSTRAINT}`));
  await primary.powerOff();
  await customer.untilServed();
  assert.doesNotMatch(await standby.must('dmesg'), /role\( Secondary -> Primary/);
  await standby.must(MEND_NETWORK);
  return { service: 'restarted', mayBeFenced: [primary] };
};

/** The customer stays away, because the administrator gives up the primary's last writes. */
export const constraintIsOverridden: Scenario = async ({ hosts, customer, primary, standby }) => {
  const remove = `crm --force configure delete ${FENCE_CONSTRAINT}`;
  const file = `${TILL_DIRECTORY}/written-alone`;
  customer.stop();
  await standby.must(CUT_REPLICATION);
  await untilDrbd(primary, / ro:Primary\/Unknown \S+ C r/);
  await primary.must(`hostname >${file}; sync ${file}; ${remove}`);
  await primary.until(CONSTRAINTS, new RegExp(`${FENCE_CONSTRAINT}[^]*value="${primary.name}"`));
  log(await primary.until(`journalctl -u holdfast | grep 'node standby ${primary.name} before'`));

  await primary.must(`crm --wait maintenance on; ${remove}`);
  // This is longer than the interval of the monitor.
  assert.doesNotMatch(await primary.must(`sleep 15; ${CONSTRAINTS}`), /drbd-fence/);
  await primary.must('crm --wait maintenance off');
  await primary.until(CONSTRAINTS, /drbd-fence/);
  log('the constraint has returned after the maintenance');

  await primary.must(`crm --force --wait node standby ${primary.name}; ${remove}`);
  await standby.until(`mountpoint ${TILL_DIRECTORY}`);
  assert.match(await standby.must(CONSTRAINTS), new RegExp(`value="${standby.name}"`));
  log(`${standby.name} has been promoted`);
  await standby.must(`test ! -e ${file}; ${MEND_NETWORK}`);
  await standby.must(`crm --wait node online ${primary.name}`);
  await standby.until('crm volume status shop || :', /SPLIT BRAIN/);
  await crm(standby, `volume resolve shop --keep ${standby.name} --yes`);
  await untilInSync(hosts);
  return { service: 'moved' };
};

/** Without any fencing, a partition produces two primaries. The customer could reach either, so it stays away. */
export const splitBrainIsResolved: Scenario = async ({ hosts, customer, standby }) => {
  customer.stop();
  await hosts.each((host) =>
    host.must("sed -i 's/resource-and-stonith/dont-care/' /etc/drbd.d/shop.res"),
  );
  await standby.must(`crm configure property stonith-enabled=false
    crm --wait resource param shop-volume set allow_data_loss true`);
  await hosts.each((host) => host.must('drbdadm adjust shop'));
  await untilInSync(hosts);
  await hosts.partition(['haone', 'hatwo']);
  const file = `${TILL_DIRECTORY}/written-alone`;
  await hosts.each(async (host) => {
    await untilDrbd(host, / ro:Primary\/Unknown /);
    await host.until(`mountpoint -q ${TILL_DIRECTORY} && hostname >${file} && sync ${file}`);
  });
  await hosts.partition();
  await untilPairOnline(hosts);
  const primaries = async (): Promise<typeof hosts.all> => {
    await hosts.one.must('crm_resource --wait');
    const states = await hosts.each((host) => host.read('/proc/drbd'));
    return hosts.all.filter((_, index) => states[index]?.includes(' ro:Primary/'));
  };
  const [kept = hosts.one] = await eventuallyValue(
    'one copy is primary',
    primaries,
    ({ length }) => length === 1,
    KERNEL_WAIT,
  );
  log(`${kept.name} has remained primary`);

  const status = await crm(kept, 'volume status shop', 1);
  assert.match(status, /^shop: SPLIT BRAIN/m);
  const history = ': .* out of sync\\n +(has been|was) primary without a peer (since|from) 20';
  for (const { name } of hosts.all) assert.match(status, new RegExp(name + history));
  await crm(kept, `volume resolve shop --keep ${kept.name}`, 107);
  await crm(kept, `volume resolve shop --keep ${kept.name} --yes`);
  await untilInSync(hosts);
  assert.equal(await query(kept, `cat ${file}`), kept.name);
  const dropped = hosts.peerOf(kept);
  const read = "debugfs -R 'cat /written-alone' /var/lib/holdfast-volumes/shop-*.img";
  assert.equal(await query(dropped, read), dropped.name, 'the image has the discarded write');
  await hosts.each((host) =>
    host.must(
      "sed -i 's/dont-care/resource-and-stonith/' /etc/drbd.d/shop.res; drbdadm adjust shop",
    ),
  );
  await kept.must('crm configure property stonith-enabled=true; crm --wait resource cleanup');
  return { service: 'anywhere' };
};
