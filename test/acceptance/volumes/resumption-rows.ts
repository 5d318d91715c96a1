/** Scenarios in which a node boots without its peer, and resumes under `resume-policy`. */
import assert from 'node:assert/strict';
import type { SystemdHost } from '@holdfast/harness/systemd-hosts.js';
import { CONSTRAINTS, log, query, untilInSync, whileBroken } from './drbd.ts';
import { TILL_DIRECTORY } from './setup/templates.ts';
import { type Scenario, type ScenarioContext, tillInvocation } from './till-pair.ts';

const SAVED = '/var/lib/holdfast-volumes/shop.saved';

export const survivorResumes: Scenario = async (context) => {
  const { customer, primary, standby } = context;
  await setPolicy(primary, 'safe');
  await resumeAlone(context, async () => {
    await customer.untilServed();
    await powerCycle(standby);
    await customer.untilServed();
    assert.equal(await diskAtBoot(standby), 'UpToDate');
  });
  return { service: 'moved', mayBeFenced: [primary] };
};

export const survivorResumesBeforePromotion: Scenario = async (context) => {
  const { customer, primary, standby } = context;
  await setPolicy(primary, 'safe');
  // The ban extends the short time between the fencing and the promotion.
  await primary.must(
    `crm configure location hold shop-volumes role=Promoted -inf: ${standby.name}`,
  );
  await resumeAlone(context, async () => {
    await untilOffline(primary, standby);
    await standby.must('crm_resource --wait');
    await powerCycle(standby);
    assert.equal(await diskAtBoot(standby), 'Consistent');
    await standby.must('crm configure delete hold');
    await customer.untilServed();
    assert.match(await standby.must(CONSTRAINTS), /drbd-fence-by-handler/);
  });
  return { service: 'moved', mayBeFenced: [primary] };
};

/** This policy gives up writes, so the customer stays away. */
export const staleCopyIsForced: Scenario = async (context) => {
  const { hosts, customer, primary, standby } = context;
  const file = `${TILL_DIRECTORY}/diverged`;
  const write = `mountpoint -q ${TILL_DIRECTORY} && hostname >>${file} && sync ${file}`;
  await setPolicy(primary, 'always');
  customer.stop();
  standby.holdBoot();
  await standby.powerOff();
  await untilOffline(standby, primary);
  await primary.must(write);
  await resumeAlone(context, async () => {
    await powerCycle(standby);
    await standby.until(`systemctl is-active till && ${write}`);
    assert.equal(await diskAtBoot(standby), 'Consistent');
  });
  assert.equal(await query(standby, `cat ${file}`), standby.name);
  await standby.until('crm status', /shop\.saved\s+contains\s+writes/);
  const read = `mount -o loop ${SAVED}/*.img /media; cat /media/diverged; umount /media`;
  assert.equal(await query(primary, read), primary.name, 'the image has the discarded write');
  await primary.must(`rm -r ${SAVED}`);
  return { service: 'moved', mayBeFenced: hosts.all };
};

/** Runs `act` while the primary is broken. Its return must not restart the service. */
async function resumeAlone(
  { hosts, primary, standby }: ScenarioContext,
  act: () => Promise<void>,
): Promise<void> {
  let invocation = '';
  await whileBroken(primary, async () => {
    await act();
    invocation = await tillInvocation(standby);
  });
  await untilInSync(hosts);
  assert.equal(await tillInvocation(standby), invocation, 'the till was restarted');
}

function setPolicy(host: SystemdHost, policy: 'safe' | 'always'): Promise<string> {
  return host.must(`crm --wait configure property resume-policy=${policy} resume-delay=20s`);
}

async function powerCycle(host: SystemdHost): Promise<void> {
  log(`booting ${host.name} alone after a power cut`);
  await host.powerOff();
  await host.powerOn();
}

/** Waits until DRBD has attached the disk, and returns the state in which it did so. */
async function diskAtBoot(host: SystemdHost): Promise<string | undefined> {
  const attached = /disk\( Attaching -> (\w+)/;
  return attached.exec(await host.until('dmesg | grep Attaching', attached))?.[1];
}

function untilOffline(host: SystemdHost, peer: SystemdHost): Promise<string> {
  return peer.until('crm_mon -1', new RegExp(`OFFLINE: \\[ ${host.name}`));
}
