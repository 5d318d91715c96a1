/** The Debian packages that the comparisons need, each mapped to a file that exists if it is installed. */
import { existsSync } from 'node:fs';

export const FOR_EVERY_PAIR = {
  iproute2: '/usr/bin/ip',
  'pacemaker-resource-agents': '/usr/lib/ocf/resource.d/pacemaker/Dummy',
  snmp: '/usr/bin/snmpset',
};
/** These packages are not needed if only Holdfast is measured. */
export const FOR_PACEMAKER = {
  corosync: '/usr/sbin/corosync',
  crmsh: '/usr/sbin/crm',
  pacemaker: '/usr/sbin/pacemakerd',
  'pacemaker-cli-utils': '/usr/sbin/crm_mon',
};
export const FOR_CIB_WRITER = {
  gcc: '/usr/bin/gcc',
  'pkg-config': '/usr/bin/pkg-config',
  'pacemaker-dev': '/usr/include/pacemaker/crm/cib.h',
};
export const FOR_FAILOVER = { 'resource-agents': '/usr/lib/ocf/resource.d/heartbeat/anything' };

/** Returns the reason why the comparison cannot run here, or undefined if all prerequisites are met. */
export function missingPeers(peers: Readonly<Record<string, string>>): string | undefined {
  if (process.getuid?.() !== 0) return 'simulated machines require root privileges';
  const missing = Object.entries(peers).flatMap(([name, path]) => (existsSync(path) ? [] : [name]));
  if (missing.length === 0) return undefined;
  return `Debian packages are missing: apt-get install -y ${missing.join(' ')}`;
}
