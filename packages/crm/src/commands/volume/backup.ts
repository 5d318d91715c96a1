/** The backup that `crm volume resolve` makes before it discards a copy. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  describeDrbdFailure,
  type DrbdBackup,
  drbdBackupCommands,
  type DrbdHost,
  planDrbdBackup,
} from '@holdfast/drbd';
import { formatVolumeBytes } from '../../workloads/volume/text.ts';

/** Plans the image files. If there is not enough free space, returns an error that suggests a fix. */
export async function planVolumeCopy(
  ...args: Parameters<typeof planDrbdBackup>
): Promise<Result<DrbdBackup, string>> {
  const plan = await planDrbdBackup(...args);
  if (!plan.ok || plan.value.hasSpace) return plan;
  const { directory, bytes, freeBytes } = plan.value;
  return fail(
    `not enough space in ${directory} for a copy of ${formatVolumeBytes(bytes)} (${formatVolumeBytes(freeBytes)} free): choose another directory with --copy-to DIR, or skip the copy with --no-copy`,
  );
}

export async function copyVolume(host: DrbdHost, plan: DrbdBackup): Promise<Result<void, string>> {
  for (const { disk, command } of drbdBackupCommands(plan)) {
    const end = await host.run(command);
    if (end.code !== 0) return fail(describeDrbdFailure(['copying', disk], end));
  }
  return ok(undefined);
}
