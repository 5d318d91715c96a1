/** Passes text through the user's external programs: an editor or a filter. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as readAll } from 'node:stream/consumers';
import { fail, ok, type Result } from '@holdfast/base';

/** Pipes `input` through the shell command `command` and returns its output. */
export async function filterText(command: string, input: string): Promise<Result<string, string>> {
  const child = spawn('/bin/sh', ['-c', command], { stdio: ['pipe', 'pipe', 'inherit'] });
  // The program may exit before it has read all its input.
  child.stdin.on('error', () => undefined);
  child.stdin.end(input);
  const [output] = await Promise.all([readAll(child.stdout), once(child, 'close')]);
  return child.exitCode === 0 ? ok(output) : fail(howItEnded(child));
}

function howItEnded(child: {
  readonly exitCode: number | null;
  readonly signalCode: string | null;
}): string {
  return child.signalCode === null
    ? `exited with code ${String(child.exitCode)}`
    : `was terminated by ${child.signalCode}`;
}

/** Opens `text` in the user's editor, using a temporary file that only the user can read. */
export async function editText(text: string, suffix: string): Promise<Result<string, string>> {
  const editor = process.env['VISUAL'] ?? process.env['EDITOR'] ?? 'vi';
  const directory = await mkdtemp(join(tmpdir(), 'crm-edit-'));
  const path = join(directory, `configuration${suffix}`);
  try {
    await writeFile(path, text, { mode: 0o600 });
    const child = spawn('/bin/sh', ['-c', `${editor} "$1"`, editor, path], { stdio: 'inherit' });
    await once(child, 'close');
    if (child.exitCode !== 0) return fail(`${editor} ${howItEnded(child)}; nothing was changed`);
    return ok(await readFile(path, 'utf8'));
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}
