/** Locates Holdfast's programs for tests. */
import { join } from 'node:path';

const ROOT = join(import.meta.dirname, '../../..');

const COMPILED = {
  arbiter: 'packages/arbiter/dist/main.js',
  crm: 'packages/crm/dist/main.js',
  holdfast: 'packages/daemon/dist/holdfast-main.js',
  holdfastd: 'packages/daemon/dist/main.js',
  lab: 'packages/lab/dist/lab-main.js',
  web: 'packages/web/dist/main.js',
} as const;

/**
 * Returns the script to run with Node. In the system and release suites it is the bundled program,
 * which starts in a quarter of the time.
 */
export function programPath(name: keyof typeof COMPILED): string {
  const bundle = process.env['HOLDFAST_TEST_BUNDLE'];
  return bundle === undefined ? join(ROOT, COMPILED[name]) : join(bundle, `lib/${name}.js`);
}
