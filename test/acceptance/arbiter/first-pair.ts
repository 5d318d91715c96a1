/**
 * Sets up a two-node cluster with heuristics, using the commands in docs/operate/racks-and-sites.md, and then partitions it.
 */
import assert from 'node:assert/strict';
import { eventually } from '@holdfast/base/test/eventually.js';
import { HOST_WAIT, type SystemdHosts, withHosts } from '@holdfast/harness/systemd-hosts.js';
import { startQnetd } from '../../system/arbiter-debian/holdfast-pair.ts';
import type { ArbiterVerdict } from './rows.ts';

const FIRST_PAIR = "init and join; cut while haone's heuristics fail";

/**
 * Runs the scenario with TLS and the default timeouts. If `isQnetd` is set, uses Debian's corosync-qnetd instead of
 * `holdfast arbiter`.
 */
export async function judgeFirstPair(isQnetd: boolean): Promise<ArbiterVerdict> {
  try {
    await withHosts({ count: 3 }, async (hosts) => {
      if (isQnetd) await startQnetd(hosts.three, 'req');
      else {
        await hosts.three.must('systemctl enable --now holdfast-arbiter');
        await hosts.three.until('holdfast arbiter status');
      }
      await setUpAndCut(hosts);
    });
    return { name: FIRST_PAIR, survivors: [2], faults: [] };
  } catch (cause) {
    return { name: FIRST_PAIR, survivors: [], faults: [String(cause)] };
  }
}

async function setUpAndCut(hosts: SystemdHosts): Promise<void> {
  const { one, two, three } = hosts;
  await one.authorizeOn(three);
  await two.authorizeOn(one, three);
  const arbitrator = `--qnetd-hostname ${three.address} --qdevice-heuristics "/usr/bin/test ! -e /unwell"`;
  await one.must(`crm cluster init --fence watchdog --watchdog stand-in ${arbitrator}`);
  await one.must('crm configure primitive shop ocf:holdfast:dummy');
  // Wait for the start, because stickiness only applies to a running resource.
  await one.until('crm explain shop', /shop runs on haone/);
  await two.must('crm cluster join haone --watchdog stand-in');
  await two.until('crm corosync status qdevice', /Response: +yes/);
  await two.until('crm explain shop', /shop runs on haone/);
  await one.must('crm verify; touch /unwell');
  await hosts.partition(['haone', 'hatwo']);
  await eventually('haone is reset', () => one.hasWatchdogFired(), HOST_WAIT);
  const { out } = await two.crm('explain shop');
  assert.doesNotMatch(out, /shop runs on hatwo/, 'shop moved before the reset');
  await two.until('crm explain shop', /shop runs on hatwo/);
}
