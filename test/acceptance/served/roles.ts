/** Finds the node that has the floating address, or the guest's interface. */
import type { SystemdHost, SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { ADDRESS } from './setup/application.ts';

export type Roles = { readonly active: SystemdHost; readonly standby: SystemdHost };

export async function rolesOf({ one, two }: SystemdHosts, address = ADDRESS): Promise<Roles> {
  const interfaces = await one.must('ip address');
  const isOnFirst = [` ${address}/`, ': vnet'].some((each) => interfaces.includes(each));
  return isOnFirst ? { active: one, standby: two } : { active: two, standby: one };
}
