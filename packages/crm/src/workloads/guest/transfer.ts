/** Copies and compares the disks of a guest with qemu-img, and shows the progress. */
import { DIRECT_IO_COMMAND, fail, ok, type Result, shellLine } from '@holdfast/base';
import type { GuestLayout } from '@holdfast/guest';
import type { CrmShell } from '../../core/shell.ts';
import { type RecipeNode, runScript } from '../../change/nodes.ts';
import { followCopy } from '../../change/progress.ts';
import type { GuestImage } from './images.ts';
import type { StoppedVolume } from '../volume/synchronize.ts';

export type Transfer = {
  readonly shell: CrmShell;
  readonly node: RecipeNode;
  readonly volume: StoppedVolume;
  readonly layout: GuestLayout;
};

/** The script gets the path of the image, its format, and its slice of the volume as `$1` to `$3`. */
export type ImageJob = { readonly title: string; readonly script: string };

const TIMEOUT_MS = 7 * 24 * 60 * 60_000;
const CONVERT = 'qemu-img convert -p -n -W -t none -f "$2" -O raw';

export const COPY: ImageJob = { title: 'copying', script: `${CONVERT} "$1" "$3" >&3` };

/** The result is inconsistent, and only reduces the work of `COPY_CHANGES`. */
export const COPY_RUNNING: ImageJob = {
  title: 'while the guest runs, copying',
  script: `${CONVERT} -U "$1" "$3" >&3`,
};

/**
 * Rebasing an empty overlay from the image to the slice fills it with the blocks that differ, which are then committed.
 * The overlay may take half of the free space.
 */
export const COPY_CHANGES: ImageJob = {
  title: 'copying the changes of',
  script: `overlay=$(mktemp -p /var/tmp holdfast-changes.XXXXXX); trap 'rm -f "$overlay"' EXIT; trap 'exit 1' INT HUP TERM
qemu-img create -q -f qcow2 -F "$2" -b "$1" "$overlay"
prlimit --core=0 --fsize=$(($(df -B1 --output=avail /var/tmp | sed 1d) / 2)) qemu-img rebase -p -f qcow2 -F raw -b "$3" "$overlay" >&3
qemu-img commit -p -d -f qcow2 "$overlay" >&3`,
};

export const EXPORT: ImageJob = {
  title: 'copying',
  script: 'qemu-img convert -p -T none -t writeback -f raw -O "$2" "$3" "$1" >&3',
};

/** Direct I/O reads the disks instead of the cache, but some filesystems lack it. */
const COMPARE: ImageJob = {
  title: 'verifying',
  script: `cache=none; ${shellLine(...DIRECT_IO_COMMAND)} test "$1" 0 0 2>/dev/null || cache=writeback
if qemu-img compare -p -T $cache -f "$2" -F raw "$1" "$3" >&3; then echo equal; else [ $? = 1 ]; fi`,
};

export async function copyAndVerify(
  transfer: Transfer,
  image: GuestImage,
  job: ImageJob,
): Promise<Result<unknown, string>> {
  const copied = await runImageJob(transfer, image, job);
  const equal = copied.ok ? await isEqualToVolume(transfer, image) : copied;
  return !equal.ok || equal.value
    ? equal
    : fail(
        `${transfer.node.name}: ${image.path} and the volume differ after the copy; stop every program that writes to them, and see dmesg for disk errors`,
      );
}

export async function isEqualToVolume(
  transfer: Transfer,
  image: GuestImage,
): Promise<Result<boolean, string>> {
  const output = await runImageJob(transfer, image, COMPARE);
  return output.ok ? ok(output.value.trim() === 'equal') : output;
}

/** The file receives the progress of a job. It is locked while the job runs, which may outlast an interrupted crm. */
export function jobFile(resource: string): string {
  return `/run/holdfast-copy-${resource}`;
}

export async function runImageJob(
  { shell, node, volume, layout }: Transfer,
  { target, path, format }: GuestImage,
  { title, script }: ImageJob,
): Promise<Result<string, string>> {
  const place = layout.disks.find((each) => each.target === target);
  if (place === undefined) return fail(`the volume ${volume.resource} has no disk ${target}`);
  const slice = {
    driver: 'raw',
    offset: place.offsetBytes,
    size: place.sizeBytes,
    file: { filename: volume.device },
  };
  const file = jobFile(volume.resource);
  const job = runScript(node, `set -e; umask 077; exec 3>>"$4"; flock 3; : >"$4"\n${script}`, {
    args: [path, format, `json:${JSON.stringify(slice)}`, file],
    timeoutMs: TIMEOUT_MS,
  });
  shell.io.out(`  ${title} ${target}\n`);
  return followCopy(shell, job, async () => {
    const tail = await runScript(node, 'tail -c 30 "$1"', { args: [file] });
    const [, percent] = /\((\d+\.\d+)\/100%\)\s*$/.exec(tail.ok ? tail.value : '') ?? [];
    const totalBytes = place.sizeBytes;
    return percent === undefined
      ? undefined
      : { bytes: (Number(percent) / 100) * totalBytes, totalBytes };
  });
}
