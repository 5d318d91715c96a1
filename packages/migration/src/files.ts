/** Reads and replaces the JSON files that a migration converts. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { parseJson } from '@holdfast/base';
import { replaceFileSync } from '@holdfast/base/replace-file';

export function namesIn(directory: string): readonly string[] {
  return existsSync(directory) ? readdirSync(directory) : [];
}

/** Returns undefined if the file is missing or damaged. */
export function readJson(path: string): unknown {
  return existsSync(path) ? (parseJson(readFileSync(path, 'utf8')) ?? undefined) : undefined;
}

/** Leaves the file alone if the conversion has changed nothing. */
export function replaceJson(path: string, before: unknown, after: unknown): void {
  const text = JSON.stringify(after);
  if (text !== JSON.stringify(before)) replaceFileSync(path, text, { mode: 0o600 });
}
