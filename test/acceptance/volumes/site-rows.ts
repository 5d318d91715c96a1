/** Scenarios in which a node is replaced, or the pair moves to another network. */
import assert from 'node:assert/strict';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { Customer } from './customer.ts';
import { findPrimary, log, untilInSync } from './drbd.ts';
import { installTill } from './setup/templates.ts';
import { crm, type Scenario, untilRedundant } from './till-pair.ts';

/** Follows docs/guide/replace.md. The move at the end shows that the new disk has the data. */
export const standbyIsReplaced: Scenario = async ({ hosts, customer, primary, standby }) => {
  await standby.must(`crm --wait node standby ${standby.name}; crm cluster stop`);
  await standby.wipe();
  await installTill(hosts, standby);
  await standby.authorizeOn(primary);
  await crm(standby, `cluster join ${primary.name} --replace ${standby.name}`);
  await crm(primary, `setup node ${standby.name} --yes`);
  await customer.untilServed();
  await crm(primary, `--wait node online ${standby.name}`);
  await untilRedundant(hosts);
  await primary.must(`crm --wait resource move shop ${standby.name}; crm resource clear shop`);
  return { service: 'moved' };
};

export async function pairIsRenumbered(hosts: SystemdHosts): Promise<void> {
  const customer = new Customer(hosts);
  await customer.untilServed();
  await untilRedundant(hosts);
  // Only the clients' network moves, and the replication is to move with it.
  await crm(hosts.one, 'setup update shop --replication-network 10.78.0.0/24 --yes');
  await untilInSync(hosts);
  customer.stop();
  await hosts.moveToSubnet('10.80.0');
  await crm(hosts.one, 'cluster renumber 10.78.0.0/24=10.80.0.0/24 --yes');
  await untilInSync(hosts);
  const primary = await findPrimary(hosts);
  assert.match(await primary.must('ss -Htn dst 10.80.0.0/24'), /^ESTAB.*:7788/m);
  await primary.until('systemctl is-active till && ip -brief address', /10\.80\.0\.100/);
  log(await customer.audit(primary));
}
