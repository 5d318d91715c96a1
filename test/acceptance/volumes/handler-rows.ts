/** Scenarios in which DRBD's handlers are interrupted or fail. The primary must write again, and later fail over. */
import assert from 'node:assert/strict';
import { eventually } from '@holdfast/base/test/eventually.js';
import {
  KERNEL_WAIT,
  type SystemdHost,
  type SystemdHosts,
} from '@holdfast/harness/systemd-hosts.js';
import {
  CONSTRAINTS,
  countFencings,
  CUT_REPLICATION,
  MEND_NETWORK,
  untilInSync,
  whileBroken,
} from './drbd.ts';
import { type Scenario, type ScenarioContext, untilRedundant } from './till-pair.ts';

const HANDLERS = '/usr/lib/drbd/crm-fence-peer.sh /usr/lib/drbd/crm-unfence-peer.sh';
/** Long enough for DRBD to notice a failure, and for its handler to request a change, before the cluster reacts. */
const LONG_TOKEN_MS = 30_000;

export const membershipChanges: Scenario = async (context) => {
  const { hosts, primary, standby } = context;
  await hosts.each((host) => host.must(`crm corosync set totem.token ${LONG_TOKEN_MS}; sync`));
  await primary.must('crm corosync reload');
  await loseStandby(context);
  // This exit code means that the handler has seen the peer as a member.
  await untilLogged(primary, 'fence-peer helper returned 4');
  assert.match((await primary.crm('explain commit')).out, /membership changed/);
  return { service: 'uninterrupted', mayBeFenced: [standby] };
};

export const standbyFailsWithoutHandlers: Scenario = async (context) => {
  await setHandlers(context.hosts, '-x');
  await loseStandby(context);
  await untilRedundant(context.hosts);
  await setHandlers(context.hosts, '+x');
  return { service: 'uninterrupted', mayBeFenced: [context.standby] };
};

export const linkFailsWithoutHandlers: Scenario = async (context) => {
  const { hosts, customer, primary, standby } = context;
  await setHandlers(hosts, '-x');
  await primary.must('dmesg --clear');
  await standby.must(CUT_REPLICATION);
  await untilLogged(primary, 'fence-peer helper broken');
  await untilWritesContinue(context);
  await standby.must(MEND_NETWORK);
  await untilRedundant(hosts);
  // The standby needs its handler to be promoted without its peer.
  await setHandlers(hosts, '+x');
  await primary.powerOff();
  await customer.untilServed();
  await untilInSync(hosts);
  return { service: 'moved', mayBeFenced: [primary] };
};

async function loseStandby(context: ScenarioContext): Promise<void> {
  const { hosts, customer, primary, standby } = context;
  const fencings = await countFencings(hosts, standby);
  await primary.must('dmesg --clear');
  await whileBroken(standby, async () => {
    const suspendedAt = customer.receiptCount;
    let beforeFencing = suspendedAt;
    const isFenced = async (): Promise<boolean> => {
      const count = customer.receiptCount;
      if ((await countFencings(hosts, standby)) > fencings) return true;
      beforeFencing = count;
      return false;
    };
    await eventually(`${standby.name} is fenced`, isFenced, KERNEL_WAIT);
    // One receipt may have been on its way at the power cut.
    assert.ok(beforeFencing <= suspendedAt + 1, 'a write was acknowledged before the fencing');
    await untilWritesContinue(context);
  });
  await untilInSync(hosts);
}

function setHandlers(hosts: SystemdHosts, mode: '+x' | '-x'): Promise<unknown> {
  return hosts.each((host) => host.must(`chmod a${mode} ${HANDLERS}; sync -f /`));
}

function untilLogged(host: SystemdHost, text: string): Promise<string> {
  return host.until(`dmesg | grep -F '${text}'`);
}

async function untilWritesContinue({ customer, primary }: ScenarioContext): Promise<void> {
  await customer.untilServed();
  const constraint = new RegExp(`drbd-fence-by-handler-shop-[^]*value="${primary.name}"`);
  assert.match(await primary.must(CONSTRAINTS), constraint);
}
