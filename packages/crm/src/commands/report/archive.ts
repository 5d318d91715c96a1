/** Packs and unpacks report directories with the host's tar. */
import { createReadStream, existsSync } from 'node:fs';
import { mkdir, open, readdir, readFile, writeFile, cp } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import { runHostProgram, runHostProgramWithInput } from '../../host/run-program.ts';
import { catchHostFault } from '../../host/system-errors.ts';
import type { ReportText } from './host-texts.ts';
import type { Redactor } from './redaction.ts';

/** The file to read first. */
export const REPORT_OVERVIEW_FILE = '0-overview.txt';

export async function writeReportTexts(
  directory: string,
  texts: readonly ReportText[],
  clean: Redactor,
): Promise<void> {
  for (const { name, text } of texts) {
    const path = join(directory, name);
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, clean(text, path), { mode: 0o600 });
  }
}

/**
 * Unpacks another node's report, except for its overview, and redacts the report again using the secrets known on this
 * node.
 */
export async function unpackNodeReport(
  directory: string,
  archive: Uint8Array,
  clean: Redactor,
): Promise<Result<void, string>> {
  await mkdir(directory, { recursive: true });
  const words = ['-xzf', '-', '-C', directory, '--strip-components=2', '--no-same-owner'];
  const { code, stderr } = await runHostProgramWithInput(
    'tar',
    [...words, `--exclude=*/${REPORT_OVERVIEW_FILE}`],
    archive,
  );
  if (code !== 0) return fail(`cannot unpack that node's report: ${stderr.trim()}`);
  for (const entry of await readdir(directory, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const path = join(entry.parentPath, entry.name);
    await writeFile(path, clean(await readFile(path, 'utf8'), path));
  }
  return ok(undefined);
}

/** Returns the path of the archive. If the destination is a directory, the archive gets its default name there. */
export function archivePath(name: string, destination = '.'): Result<string, string> {
  const isDirectory = destination.endsWith('/') || existsSync(`${destination}/`);
  const file = resolve(destination, isDirectory ? `${name}.tar.gz` : '');
  return existsSync(`${dirname(file)}/`)
    ? ok(file)
    : fail(`${dirname(file)} is not a directory; create it, or choose another destination`);
}

/** Returns the path of a report that is written as a new directory. */
export function directoryPath(name: string, destination = name): Result<string, string> {
  const directory = resolve(destination);
  return existsSync(directory)
    ? fail(`${directory} already exists; choose another name`)
    : ok(directory);
}

/** Packs `parent/name` into `file`, with the overview as the first entry. */
export async function packReport(
  parent: string,
  name: string,
  file: string,
): Promise<Result<void, string>> {
  const first = `${name}/${REPORT_OVERVIEW_FILE}`;
  const packed = join(parent, `${name}.tar.gz`);
  const words = ['-C', parent, '--owner=0', '--group=0', '-czf', packed, first];
  const { code, stderr } = await runHostProgram('tar', [...words, `--exclude=${first}`, name]);
  if (code !== 0) return fail(`the report cannot be packed: ${stderr.trim()}`);
  return catchHostFault(async () => {
    const output = await open(file, 'w', 0o600);
    try {
      // A device or a pipe, such as /dev/null, must keep its mode.
      if ((await output.stat()).isFile()) await output.chmod(0o600);
      await writeFile(output, createReadStream(packed));
      return ok(undefined);
    } finally {
      await output.close();
    }
  });
}

/** Copies the report to a new directory that only its owner can read. */
export async function copyReport(
  parent: string,
  name: string,
  directory: string,
): Promise<Result<void, string>> {
  await mkdir(dirname(directory), { recursive: true, mode: 0o700 });
  await mkdir(directory, { mode: 0o700 });
  await cp(join(parent, name), directory, { recursive: true });
  return ok(undefined);
}
