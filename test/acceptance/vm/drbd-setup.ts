/** The files and commands that set up a DRBD pair with Debian's resource agents. */
import { type DrbdGuide, readDrbdGuide } from '@holdfast/base/test/drbd-guide.js';
import { missing } from '@holdfast/base/test/needs.js';
import { MACHINE_NAMES } from '@holdfast/harness/machines.js';
import { LAB_NETWORK, labAddress } from './lab.ts';

export const FAILOVER_UNIT = 'two-node-ha-k8s-failover';
export const MOUNT_POINT = '/mnt/drbd0';

export type DrbdSetup = Pick<DrbdGuide, 'configure' | 'resource' | 'failoverUnit'> & {
  readonly source: string;
  readonly filesystemId: string;
  /** Replaces the lab's usual corosync.conf. */
  readonly corosyncConf?: string;
};

const HOSTS = MACHINE_NAMES.map((name) => `  on ${name} { address ${labAddress(name)}:7788; }\n`);

const BUILT_IN: DrbdSetup = {
  source: 'the built-in configuration, because HOLDFAST_DRBD_GUIDE is not set',
  filesystemId: 'data',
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
    HAONE_ADDR: labAddress('haone'),
    HATWO_ADDR: labAddress('hatwo'),
    netaddr: LAB_NETWORK,
  });
  return { ...guide, source: "the guide's configuration", filesystemId: 'fs_res' };
}
