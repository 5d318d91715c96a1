/** Connects the survey and the guard of the DRBD volumes to the node. */
import { readFile } from 'node:fs/promises';
import { readDrbdGuardRecord } from '@holdfast/drbd';
import type { Runners } from '@holdfast/runners';
import { localDrbdHost } from '../api/status/drbd-facts.ts';
import {
  listReport,
  type MemberReportPublisher,
  readMemberEntries,
  updateMemberReport,
} from './reports.ts';
import { type GuardSources, VolumeGuard } from './volume-guard.ts';
import { VolumeWatch } from './volume-warnings.ts';

type Driver = MemberReportPublisher & {
  readonly parts: { readonly root: string; readonly runners: Pick<Runners, 'runDirectly'> };
};

export type Volumes = { readonly guard: VolumeGuard; readonly watch: VolumeWatch };

export function openVolumes(driver: Driver): Volumes {
  const { node, root, runners } = driver.parts;
  const { controller } = node;
  const self = (): string => controller.config.names.get(controller.config.self) ?? '';
  const read = (): ReturnType<GuardSources['read']> => ({
    node: self(),
    configuration: controller.store.configuration,
  });
  const guard = new VolumeGuard({
    runDirectly: (op) => runners.runDirectly(op),
    read,
    readPeers: () => {
      const { view, config } = controller;
      const ids = view.kind === 'agreed' ? view.members.filter((id) => id !== config.self) : [];
      const names = ids.flatMap((id) => config.names.get(id) ?? []);
      return { names, warnings: readMemberEntries(node, 'warnings', names) };
    },
  });
  const watch = new VolumeWatch({
    ...{ host: localDrbdHost, guard },
    read: () => ({ ...read(), history: controller.local.own.history }),
    readRecord: (name) => readDrbdGuardRecord((path) => readFile(path, 'latin1'), name, root),
    onAdditions: (entries) => void updateMemberReport(driver, 'additions', listReport(entries)),
  });
  return { guard, watch };
}
