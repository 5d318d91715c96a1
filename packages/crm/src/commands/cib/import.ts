/** Locates the file for `cib import`. */
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import type { CrmShell } from '../../core/shell.ts';

/** The directory in which Pacemaker stores scheduler inputs, such as `pe-input-7.bz2` and `pe-warn-8.bz2`. */
const INPUTS_DIRECTORY = 'var/lib/pacemaker/pengine';

/** Resolves `file` as a path, or else as the number or name of a Pacemaker scheduler input. */
export async function findCibToImport(
  { options }: CrmShell,
  file: string,
): Promise<Result<string, string>> {
  if ((await stat(file).catch(() => undefined))?.isFile() === true) return ok(file);
  const directory = join(options.root, INPUTS_DIRECTORY);
  const inputs = await readdir(directory).catch(() => []);
  const [first, ...more] = inputs.filter((name) => {
    const [, whole, number] = /^(pe-\w+-(\d+))\.bz2$/.exec(name) ?? [];
    return file === whole || file === number;
  });
  if (first === undefined)
    return fail(
      `file ${file} was not found, and there is no matching scheduler input in ${directory}`,
    );
  if (more.length === 0) return ok(join(directory, first));
  return fail(
    `${file} is ambiguous: it matches ${[first, ...more].join(', ')}; specify the full name`,
  );
}
