/** Copies existing files to a new filesystem, before the cluster mounts it for the first time. */
import { posix } from 'node:path';
import { type Result, shellLine } from '@holdfast/base';
import { type RecipeNode, runScript } from '../../../change/nodes.ts';
import type { CopyPosition } from '../../../change/progress.ts';
import { DATA_FUNCTIONS } from './functions.ts';
import { isMountPoint } from './inspect.ts';
import type { DataCopy } from '../../common/application.ts';

const STAGE = '/run/holdfast-copy';
const SECTOR_BYTES = 512;
const WRITTEN_SECTORS = `awk '{ print $7 }' "/sys/class/block/\${1##*/}/stat"`;
const COPY_TIMEOUT_MS = 7 * 24 * 60 * 60_000;

/**
 * An interrupted copy is deleted and made again. That is safe only while the filesystem holds nothing else, but the user
 * may have completed the setup by hand since. ext4 records the directory on which it was last used.
 */
const REQUIRE_NEW = `place=$(dumpe2fs -h "$1" 2>/dev/null | sed -n 's/^Last mounted on: *//p')
place=$(findmnt --noheadings --first-only --output TARGET --source "$1" || printf %s "$place")
case $place in '<not available>' | ${STAGE}) ;; *)
  die "$1 has been mounted on \${place:-another directory} and may have newer files, so it is not overwritten; roll the setup back with --undo"
esac`;

export function fillVolume(
  node: RecipeNode,
  device: string,
  copies: readonly DataCopy[],
): Promise<Result<unknown, string>> {
  const mount = `mount -t ext4 "$1" ${STAGE}`;
  const script = [
    DATA_FUNCTIONS,
    REQUIRE_NEW,
    ...copies.map(requireOriginal),
    mount,
    // This includes lost+found, which a database server may reject or take for a database.
    `find ${STAGE} -mindepth 1 -delete`,
    ...copies.flatMap(({ from, to }) => [
      shellLine('copy_files', from, posix.join(STAGE, to)),
      // The verification must read the disk instead of the cache.
      `umount ${STAGE}`,
      mount,
      shellLine('verify_copy', from, posix.join(STAGE, to)),
    ]),
    `umount ${STAGE}`,
  ].join('\n');
  // The mount ends with its namespace. The lock waits for a copy that has outlived an interrupted crm.
  const isolate = `mkdir -p ${STAGE} && flock ${STAGE} unshare --mount --propagation slave sh -ec "$1" sh "$2"`;
  return runScript(node, isolate, { args: [script, device], timeoutMs: COPY_TIMEOUT_MS });
}

/** Returns a function that estimates the position of `fillVolume` from the writes to the device. */
export async function watchFill(
  node: RecipeNode,
  device: string,
  copies: readonly DataCopy[],
): Promise<() => Promise<CopyPosition | undefined>> {
  const numberFrom = async (script: string, args: readonly string[]): Promise<number> => {
    const output = await runScript(node, script, { args });
    return output.ok ? Number.parseInt(output.value, 10) : NaN;
  };
  const written = async (): Promise<number> =>
    SECTOR_BYTES * (await numberFrom(WRITTEN_SECTORS, [device]));
  const sources = copies.map(({ from }) => `${from}/.`);
  const totalBytes = await numberFrom('du -scB1 -- "$@" 2>/dev/null | tail -n 1', sources);
  const before = await written();
  return async () => {
    const bytes = Math.min((await written()) - before, totalBytes);
    return Number.isNaN(bytes) ? undefined : { bytes, totalBytes };
  };
}

function requireOriginal(copy: DataCopy): string {
  const error = `the files of ${copy.from} are missing; put them back, or roll the setup back with --undo`;
  return `${isMountPoint(copy) ? 'has_files' : 'test -d'} ${shellLine(copy.from)} || ${shellLine('die', error)}`;
}
