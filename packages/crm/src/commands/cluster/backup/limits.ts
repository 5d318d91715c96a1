/** The limits of a backup archive, and of each node's tar file in it. */
import { fail, ok, type Result } from '@holdfast/base';
import { runHostProgramWithInput } from '../../../host/run-program.ts';

/** The maximum size of an archive, both compressed and uncompressed. */
export const BACKUP_BYTES_MAX = 250 * 1024 * 1024;
export const BACKUP_TOO_LARGE = `the archive exceeds the limit of ${BACKUP_BYTES_MAX / 1024 / 1024} MiB`;
export const NOT_A_BACKUP = 'it was not created by crm cluster backup';

const MEMBERS_MAX = 50_000;
const NESTING_MAX = 64;

/** Returns the names in a tar file if it is within the limits. Nothing is unpacked. */
export async function listTarMembers(tar: Buffer): Promise<Result<readonly string[], string>> {
  const listed = await runHostProgramWithInput('tar', ['--numeric-owner', '-tvf', '-'], tar);
  if (listed.code !== 0) return fail(NOT_A_BACKUP);
  const lines = listed.stdout
    .toString()
    .split('\n', MEMBERS_MAX + 2)
    .slice(0, -1);
  if (lines.length > MEMBERS_MAX)
    return fail(`the archive exceeds the limit of ${MEMBERS_MAX} files`);
  const sizes = new Map<string, number>();
  let total = 0;
  for (const line of lines) {
    // The columns are the mode, owner, size, date, time and name. A sparse file is listed with its full size.
    const [, size = '0', name = '', target = ''] =
      /^\S+ +\S+ +(\d+) +\S+ +\S+ (.*?)(?: link to (.*))?$/.exec(line) ?? [];
    if (name.split('/').length > NESTING_MAX)
      return fail(`${name.slice(0, 60)}… is nested too deeply; the limit is ${NESTING_MAX} levels`);
    // Each hard link is restored as a copy.
    const bytes = Number(size) + (sizes.get(target) ?? 0);
    sizes.set(name, bytes);
    total += bytes;
  }
  return total > BACKUP_BYTES_MAX ? fail(BACKUP_TOO_LARGE) : ok([...sizes.keys()]);
}
