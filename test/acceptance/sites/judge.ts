/** Takes a site from new hosts to a proven failover, and then through the power loss of each node. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicNow } from '@holdfast/base';
import type { SystemdHost, SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { Client } from '../served/client.ts';
import { rolesOf } from '../served/roles.ts';
import { NGINX } from '../served/setup/nginx.ts';
import { lengthOf } from '../served/verdict.ts';
import type { Site } from './site.ts';

const STEADY_MS = 5000;

export async function judgeSite(
  site: Site,
  hosts: SystemdHosts,
  report: (step: string) => void,
): Promise<void> {
  const nodes = [hosts.one, hosts.two];
  await Promise.all(nodes.map(installService));
  await site.form(hosts);
  await NGINX.configure(hosts.one);
  await site.complete?.(hosts);
  report('set up');
  await rehearse(hosts);
  await untilGreen(hosts);
  report('ready and proven');

  const { losePower = (node) => node.powerOff(), restorePower = (node) => node.powerOn() } = site;
  const client = new Client(hosts);
  const { active, standby } = await rolesOf(hosts);
  for (const node of [active, standby]) {
    await client.untilServedFor(STEADY_MS);
    assert.equal((await rolesOf(hosts)).active.name, node.name);
    const fromMs = monotonicNow();
    await losePower(node, hosts);
    await sleep(STEADY_MS);
    await client.untilServedFor(STEADY_MS);
    const outageMs = client.outagesSince(fromMs).reduce((sum, each) => sum + lengthOf(each), 0);
    report(`the power loss of ${node.name} caused an outage of ${(outageMs / 1000).toFixed(1)} s`);
    await restorePower(node, hosts);
    await untilGreen(hosts);
  }
  assert.deepEqual(await client.lostOrders(), []);
}

async function installService(node: SystemdHost): Promise<void> {
  await node.install(...NGINX.packages);
  await NGINX.install?.(node);
}

/** The rehearsal outlives its command, whose host loses power. */
async function rehearse(hosts: SystemdHosts): Promise<void> {
  const { active, standby } = await rolesOf(hosts);
  await standby.until('crm status', /Failover: ready/);
  await standby.reboot(() => standby.must('crm cluster rehearse --power-cycle --yes'));
  const status = await active.until('crm status --json', /"rehearsal": ?\{/);
  const { failover } = JSON.parse(status) as {
    failover: { rehearsal: { isGood: boolean; text: string } };
  };
  assert.ok(failover.rehearsal.isGood, failover.rehearsal.text);
}

async function untilGreen({ one, two }: SystemdHosts): Promise<void> {
  for (const node of [one, two]) {
    // The pause leaves the CPU to the cluster.
    await node.until('sleep 1; crm status', /Failover: ready and proven/);
  }
  await one.until('sleep 1; crm cluster health');
  assert.doesNotMatch(await one.must('crm status'), /NEVER TESTED/);
  assert.doesNotMatch(await one.must('crm configure show'), /harmless-warnings/);
}
