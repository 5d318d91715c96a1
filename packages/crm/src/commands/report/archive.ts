/** Packs and unpacks report directories with the host's tar. */
import { existsSync } from 'node:fs';
import { chmod, mkdir, readdir, readFile, writeFile, cp } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import { runHostProgram, runHostProgramWithInput } from '../../host/run-program.ts';
import type { ReportText } from './host-texts.ts';

/** The file to read first. */
export const REPORT_OVERVIEW_FILE = '0-overview.txt';

export async function writeReportTexts(
  directory: string,
  texts: readonly ReportText[],
  clean: (text: string) => string,
): Promise<void> {
  for (const { name, text } of texts) {
    const path = join(directory, name);
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, clean(text), { mode: 0o600 });
  }
}

/**
 * Unpacks another node's report, except for its overview, and redacts the report again using the secrets known on this
 * node.
 */
export async function unpackNodeReport(
  directory: string,
  archive: Uint8Array,
  clean: (text: string) => string,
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
    await writeFile(path, clean(await readFile(path, 'utf8')));
  }
  return ok(undefined);
}

/** Packs `parent/name` into `file`, with the overview as the first entry. */
export async function packReport(
  parent: string,
  name: string,
  file: string,
): Promise<Result<void, string>> {
  const first = `${name}/${REPORT_OVERVIEW_FILE}`;
  const words = ['-C', parent, '--owner=0', '--group=0', '-czf', file, first];
  const { code, stderr } = await runHostProgram('tar', [...words, `--exclude=${first}`, name]);
  if (code !== 0) return fail(`${file} cannot be written: ${stderr.trim()}`);
  await chmod(file, 0o600);
  return ok(undefined);
}

/** Copies the report to a new directory that only its owner can read. */
export async function copyReport(
  parent: string,
  name: string,
  directory: string,
): Promise<Result<void, string>> {
  if (existsSync(directory)) return fail(`${directory} already exists; choose another name`);
  await mkdir(directory, { recursive: true, mode: 0o700 });
  await cp(join(parent, name), directory, { recursive: true });
  return ok(undefined);
}
