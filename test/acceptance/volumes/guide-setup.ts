/** The files and commands that set up a DRBD pair with Debian's resource agents. */
import { type DrbdGuide, readDrbdGuide } from '@holdfast/base/test/drbd-guide.js';
import { missing } from '@holdfast/base/test/needs.js';
import { corosyncConf } from '@holdfast/harness/corosync-conf.js';

export const FAILOVER_UNIT = 'two-node-ha-k8s-failover';
export const MOUNT_POINT = '/mnt/drbd0';

export type DrbdSetup = Pick<
  DrbdGuide,
  'configure' | 'corosyncConf' | 'resource' | 'failoverUnit'
> & {
  readonly source: string;
  readonly filesystemId: string;
};

const NAMES = ['haone', 'hatwo'];
const addressOf = (number: number): string => `10.78.0.${number}`;
const HOSTS = NAMES.map(
  (name, index) => `  on ${name} { address ${addressOf(index + 1)}:7788; }\n`,
);

const BUILT_IN: DrbdSetup = {
  source: 'the built-in configuration, because HOLDFAST_DRBD_GUIDE is not set',
  filesystemId: 'data',
  corosyncConf: corosyncConf(NAMES, addressOf, { tokenMs: 3000 }),
  configure: [
    `crm configure <<END
property stonith-enabled=false no-quorum-policy=ignore
primitive disk ocf:linbit:drbd params drbd_resource=r0 op monitor interval=30s role=Promoted op monitor interval=40s role=Unpromoted
clone disks disk meta promotable=true notify=true promoted-max=1 promoted-node-max=1 clone-max=2 clone-node-max=1
primitive data ocf:heartbeat:Filesystem params device=/dev/drbd0 directory=${MOUNT_POINT} fstype=ext4
primitive app systemd:${FAILOVER_UNIT}
colocation data-with-disk inf: data disks:Promoted
colocation app-with-data inf: app data
order disk-before-data Mandatory: disks:promote data:start
order data-before-app Mandatory: data app
commit
END`,
  ],
  resource: `resource r0 {\n  device /dev/drbd0;\n  disk /dev/lodrbd;\n  meta-disk internal;\n${HOSTS.join('')}}\n`,
  failoverUnit:
    '[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/systemctl restart two-node-ha-k8s.service\n',
};

/** Returns the setup from the third-party guide if the user has provided it, or else an equivalent one. */
export function drbdSetup(): DrbdSetup {
  if (missing({ cases: ['guide'] }) !== false) return BUILT_IN;
  const guide = readDrbdGuide({
    HAONE_ADDR: addressOf(1),
    HATWO_ADDR: addressOf(2),
    netaddr: addressOf(0),
  });
  return { ...guide, source: "the guide's configuration", filesystemId: 'fs_res' };
}
