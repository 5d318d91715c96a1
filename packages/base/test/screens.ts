/** Compares a whole screen with its snapshot in test/screens. `UPDATE_SCREENS=1` rewrites the snapshots. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Test } from 'tap';
import { ROOT } from './needs.ts';

export function matchScreen(t: Test, name: string, text: string): void {
  const path = join(ROOT, 'test/screens', `${name}.txt`);
  if (process.env['UPDATE_SCREENS'] === '1') writeFileSync(path, text);
  t.equal(text, readFileSync(path, 'utf8'), `the screen ${name} is unchanged`);
}
