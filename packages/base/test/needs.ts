/**
 * What some tests need beside Node: programs of others, root, and recorded cases that are no part of
 * the project. A test that misses something is skipped by name: `t.test(name, { skip: missing(…) }, …)`.
 */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';

const ROOT = join(import.meta.dirname, '../../..');

/** The recorded cases of others, read where they stand beside the checkout. */
export const SHARED = join(ROOT, '../shared');
/** The project's own, made by the reference (test/golden/README.md). */
export const GOLDEN = join(ROOT, 'test/golden');

/** Where `npm run setup:peers` unpacks packages that are not to be installed. */
export const PEERS = join(ROOT, '.peers');

/** A Debian package, and a file that is there where it is installed. */
const PACKAGES = {
  corosync: '/usr/sbin/corosync',
  'corosync-qdevice': join(PEERS, 'usr/sbin/corosync-qdevice'),
  'corosync-qnetd': join(PEERS, 'usr/bin/corosync-qnetd'),
  'etcd-server': '/usr/bin/etcd',
  'fence-agents': '/usr/sbin/fence_apc_snmp',
  'freeipmi-tools': '/usr/sbin/ipmipower',
  crmsh: '/usr/sbin/crm',
  curl: '/usr/bin/curl',
  dpkg: '/usr/bin/dpkg-deb',
  gcc: '/usr/bin/cc',
  iproute2: '/usr/bin/ip',
  'iputils-ping': '/usr/bin/ping',
  ipmitool: '/usr/bin/ipmitool',
  kmod: '/usr/sbin/modprobe',
  'libxml2-utils': '/usr/bin/xmllint',
  'man-db': '/usr/bin/man',
  nftables: '/usr/sbin/nft',
  openipmi: '/usr/bin/ipmi_sim',
  openssl: '/usr/bin/openssl',
  'openssh-client': '/usr/bin/ssh',
  pacemaker: '/usr/sbin/pacemakerd',
  'pacemaker-cli-utils': '/usr/sbin/cibadmin',
  'pacemaker-common': '/usr/share/pacemaker/pacemaker-3.9.rng',
  'pacemaker-resource-agents': '/usr/lib/ocf/resource.d/pacemaker/Stateful',
  postgresql: '/usr/lib/postgresql',
  python3: '/usr/bin/python3',
  'python3-pyghmi': '/usr/lib/python3/dist-packages/pyghmi',
  'resource-agents': '/usr/lib/ocf/resource.d/heartbeat/IPaddr2',
  'resource-agents-paf': '/usr/lib/ocf/resource.d/heartbeat/pgsqlms',
  sbd: '/usr/sbin/sbd',
  snmp: '/usr/bin/snmpset',
  snmpd: '/usr/sbin/snmpd',
  systemd: '/usr/bin/systemctl',
  tmux: '/usr/bin/tmux',
  zsh: '/usr/bin/zsh',
} as const;

export type Needs = {
  readonly packages?: readonly (keyof typeof PACKAGES)[];
  /** Paths below `SHARED`. */
  readonly shared?: readonly string[];
  readonly root?: boolean;
  readonly loopDevices?: boolean;
};

/** Why a test with these needs is skipped; false where everything is there. */
export function missing(needs: Needs): string | false {
  const { packages = [], shared = [], root = false, loopDevices = false } = needs;
  const names = packages.filter((name) => !existsSync(PACKAGES[name]));
  const paths = shared.filter((path) => !existsSync(join(SHARED, path)));
  const reasons = [
    ...(names.length > 0 ? [`Debian packages (npm run setup:peers): ${names.join(', ')}`] : []),
    ...paths.map((path) => `../shared/${path} beside the checkout`),
    ...(root && process.getuid?.() !== 0 ? ['root'] : []),
    ...(loopDevices && !hasLoopDevices() ? ['loop devices'] : []),
  ];
  return reasons.length > 0 && `needs ${reasons.join('; ')}`;
}

function hasLoopDevices(): boolean {
  return spawnSync('losetup', ['--find']).status === 0;
}
