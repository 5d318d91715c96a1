/** The pair that `crm setup service` creates, on disks that can fail, and the checks that its scenarios share. */
import assert from 'node:assert/strict';
import { eventually } from '@holdfast/base/test/eventually.js';
import {
  KERNEL_WAIT,
  type SystemdHost,
  type SystemdHosts,
} from '@holdfast/harness/systemd-hosts.js';
import type { Finding } from '@holdfast/ipc';
import { Customer } from './customer.ts';
import { CONSTRAINTS, countFencings, findPrimary, IN_SYNC, log, query, untilDrbd } from './drbd.ts';

type DiskCondition = 'healthy' | 'failing' | 'failing-writes' | 'hanging' | 'slow';

export type ScenarioContext = {
  readonly hosts: SystemdHosts;
  readonly customer: Customer;
  /** The roles at the start of the scenario. */
  readonly primary: SystemdHost;
  readonly standby: SystemdHost;
};

export type ExpectedEffects = {
  readonly service: 'uninterrupted' | 'restarted' | 'moved' | 'anywhere';
  readonly mayBeFenced?: readonly SystemdHost[];
};

export type Scenario = (context: ScenarioContext) => Promise<ExpectedEffects>;

/** Runs a scenario while a customer buys. It must lose no receipt, and leave the pair able to fail over. */
export async function underCustomer(hosts: SystemdHosts, scenario: Scenario): Promise<void> {
  const customer = new Customer(hosts);
  await customer.untilServed();
  await untilRedundant(hosts);
  const primary = await findPrimary(hosts);
  const standby = hosts.peerOf(primary);
  const fencings = await hosts.each((host) => countFencings(hosts, host));
  const invocation = await tillInvocation(primary);

  const { service, mayBeFenced = [] } = await scenario({ hosts, customer, primary, standby });
  await untilRedundant(hosts);
  await customer.untilServed();
  customer.stop();
  const active = await findPrimary(hosts);
  if (service !== 'anywhere')
    assert.equal(active.name, (service === 'moved' ? standby : primary).name);
  log(await customer.audit(active));
  if (service === 'uninterrupted')
    assert.equal(await tillInvocation(primary), invocation, 'the till was restarted');
  for (const [index, host] of hosts.all.entries()) {
    if (!mayBeFenced.includes(host))
      assert.equal(await countFencings(hosts, host), fencings[index], `${host.name} was fenced`);
  }
}

/** Returns an ID that changes whenever the till starts. */
export function tillInvocation(host: SystemdHost): Promise<string> {
  return query(host, 'systemctl show --property InvocationID --value till');
}

/** Runs `crm`, checks its exit code, and returns its output. */
export async function crm(host: SystemdHost, words: string, expectedCode = 0): Promise<string> {
  const { code, out } = await host.run(`crm ${words} 2>&1`);
  log(`${host.name}# crm ${words}\n${out}`);
  assert.equal(code, expectedCode, `crm ${words}: exit code ${String(code)}: ${out}`);
  return out.trim();
}

/** Returns the backing disk that the host's resource file names. */
export async function diskOf(
  host: SystemdHost,
): Promise<{ readonly path: string; readonly number: number; readonly mib: number }> {
  const path = await query(host, 'drbdadm sh-ll-dev shop');
  const bytes = await query(host, `blockdev --getsize64 ${path}`);
  return { path, number: Number(path.at(-1)), mib: Number(bytes) / 2 ** 20 };
}

export async function setDisk(host: SystemdHost, condition: DiskCondition): Promise<void> {
  const { number } = await diskOf(host);
  await host.must(`lab-disk set ${number} ${condition}`);
  log(`the disk of ${host.name} is ${condition}`);
}

/** Returns the findings about the volume, each as `NODE CODE: TEXT`. */
export async function volumeFindings(host: SystemdHost): Promise<string> {
  const status = await host.must('crm status --json');
  const { findings } = JSON.parse(status) as { readonly findings: readonly Finding[] };
  return findings
    .filter(({ subject, impact }) => subject.startsWith('shop-volume') && impact !== 'unproven')
    .map(({ node, code, agentCode, text }) => `${node ?? 'cluster'} ${agentCode ?? code}: ${text}`)
    .join('\n');
}

/** Waits until the other host reports a finding about this one. `pattern` starts with the code. */
export function untilFinding(
  hosts: SystemdHosts,
  about: SystemdHost,
  pattern: string,
): Promise<void> {
  const hasFinding = async (): Promise<true | string> => {
    const findings = await volumeFindings(hosts.peerOf(about));
    if (!new RegExp(`^${about.name} ${pattern}`, 'm').test(findings)) return findings;
    log(findings);
    return true;
  };
  return eventually(`${about.name} has the finding ${pattern}`, hasFinding, KERNEL_WAIT);
}

export async function untilRedundant({ all, one, two }: SystemdHosts): Promise<void> {
  for (const host of all) await untilDrbd(host, IN_SYNC);
  const isClear = async (): Promise<true | string> => {
    const [findings, constraints] = await Promise.all([volumeFindings(one), two.must(CONSTRAINTS)]);
    return (
      (findings === '' && !constraints.includes('<rsc_location')) || `${findings}\n${constraints}`
    );
  };
  await eventually('the volume has no findings and no location constraint', isClear, KERNEL_WAIT);
}

/** Waits until the host has booted, and the cluster has started its copy of the volume. */
export async function untilStarted(hosts: SystemdHosts, host: SystemdHost): Promise<void> {
  const peer = hosts.peerOf(host);
  await host.untilBooted();
  await peer.until(
    'crm_resource --locate --resource shop-volumes',
    new RegExp(`running on: ${host.name}`),
  );
  await peer.must('crm_resource --wait');
}
