/** Queries and faults for a pair with real DRBD. */
import { pduPowerCutOrders } from '@holdfast/lab';
import {
  type SystemdHost,
  type SystemdHosts,
  untilPairOnline,
} from '@holdfast/harness/systemd-hosts.js';

export const IN_SYNC = /cs:Connected .* ds:UpToDate\/UpToDate [^]* oos:0\b/;
export const CONSTRAINTS = 'cibadmin --query --scope constraints';
export const MEND_NETWORK = 'nft delete table inet cut';
/** Drops all traffic on DRBD's port, until the host reboots. */
export const CUT_REPLICATION = `nft -f - <<'END'
table inet cut {
  chain in { type filter hook input priority 0; tcp dport 7788 drop; tcp sport 7788 drop; }
  chain out { type filter hook output priority 0; tcp dport 7788 drop; tcp sport 7788 drop; }
}
END`;

export function log(progress: string): void {
  process.stderr.write(`      ${new Date().toTimeString().slice(0, 8)}  ${progress.trimEnd()}\n`);
}

/** Like `must`, but without the final newline. */
export async function query(host: SystemdHost, script: string): Promise<string> {
  return (await host.must(script)).trim();
}

export function untilDrbd(host: SystemdHost, state: RegExp): Promise<string> {
  return host.until('cat /proc/drbd', state);
}

/** Waits for a primary, and returns it. */
export async function findPrimary({ one, two }: SystemdHosts): Promise<SystemdHost> {
  return (await untilDrbd(one, / ro:\S*Primary/)).includes(' ro:Primary/') ? one : two;
}

export async function countFencings(hosts: SystemdHosts, host: SystemdHost): Promise<number> {
  return pduPowerCutOrders(await hosts.events(), host.outlet).length;
}

/** Switches both hosts on, and waits until both are members, the copies are equal and the cluster is idle. */
export async function untilInSync(hosts: SystemdHosts): Promise<void> {
  await hosts.each((host) => host.powerOn());
  await untilPairOnline(hosts);
  for (const host of hosts.all) await untilDrbd(host, IN_SYNC);
  await hosts.one.must('crm_resource --wait');
}

/** Runs `act` while the host has no power and cannot boot, and then boots it. */
export async function whileBroken(host: SystemdHost, act: () => Promise<unknown>): Promise<void> {
  log(`${host.name} loses power, and does not boot again`);
  host.holdBoot();
  await host.powerOff();
  await act();
  log(`${host.name} returns`);
  await host.powerOn();
}
