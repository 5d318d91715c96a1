/** Connects the watch for hanging disks to a running node. */
import type { Instant } from '@holdfast/base';
import { clusterOption } from '@holdfast/cib';
import { mayFenceUnfitMember } from '@holdfast/controller';
import { findingBlocks } from '@holdfast/findings';
import type { DaemonLog } from '../process/log.ts';
import type { NodeReadinessWatch } from '../readiness/open.ts';
import type { StateDisk } from '../storage/state-disk.ts';
import { peersWithHungDisk } from './disk-reports.ts';
import { HUNG_DISK_CHECK_MS, HungDiskWatch } from './hung-disks.ts';
import type { MemberReportPublisher } from './reports.ts';

type Driver = MemberReportPublisher & {
  readonly parts: { readonly disk: StateDisk; readonly log: DaemonLog };
  readonly readiness: NodeReadinessWatch;
  readonly now: () => Instant;
};

export function watchHungDisks(driver: Driver): void {
  const { node: machine, disk, log } = driver.parts;
  const watch = new HungDiskWatch({
    hungMembers: () => peersWithHungDisk(machine),
    probeOwnDisk: () => disk.probe(),
    canTakeOver: async (name) => {
      if (!mayFenceUnfitMember(machine.controller, name, driver.now())) return false;
      const { state, causes, isCurrent } = await driver.readiness.current();
      const { configuration } = machine.controller.store;
      const isManaged =
        clusterOption(configuration, 'stonith-enabled') &&
        !clusterOption(configuration, 'maintenance-mode');
      const isBlocked = causes.some(
        (each) => each.nodes.includes(name) && findingBlocks(each, 'takeover'),
      );
      return isManaged && isCurrent && state !== 'unknown' && !isBlocked;
    },
    requestFencing: (node, isWanted) => {
      const attribute = { node, name: 'terminate', value: isWanted ? 'true' : null };
      void driver.request({
        kind: 'set-attribute',
        ...attribute,
        lifetime: 'reboot',
        user: 'holdfast',
      });
    },
    log: log.write,
  });
  setInterval(() => void watch.check(), HUNG_DISK_CHECK_MS).unref();
}
