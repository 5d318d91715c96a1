/**
 * Evaluates acceptance rows that an existing package test already covers. Each test file runs only once, however many
 * rows refer to it, and the result of the named test decides the row. If the test is skipped or missing, the row
 * fails.
 */
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));

/** Returns the path of the compiled test file for a name such as `packages/node/fencing`. */
export function fileOf(name: string): string {
  const [parent = '', workspace = '', ...rest] = name.split('/');
  const path = `${ROOT}${parent}/${workspace}/dist-test/${rest.join('/')}`;
  const candidates = ['.system', '', '.slow', '.release'].map((suite) => `${path}${suite}.test.js`);
  return candidates.find((each) => existsSync(each)) ?? `${path}.test.js`;
}

const outputs = new Map<string, Promise<string>>();

function outputOf(name: string): Promise<string> {
  const known = outputs.get(name);
  if (known !== undefined) return known;
  const child = spawn(process.execPath, ['--enable-source-maps', fileOf(name)], {
    cwd: ROOT,
    stdio: ['ignore', 'pipe', 'ignore'],
    env: { ...process.env, TAP: '1', FORCE_COLOR: '0', TAP_TIMEOUT: '300' },
  });
  const output = text(child.stdout);
  outputs.set(name, output);
  return output;
}

/** Rejects unless the named test in `file` passed. */
export async function carried(file: string, test: string): Promise<void> {
  const lines = (await outputOf(file)).split('\n');
  const wanted = test.toLowerCase();
  const verdict = lines.find((line) => /^(not )?ok \d+ - /.test(line) && nameIn(line) === wanted);
  if (verdict === undefined) throw new Error(`${file} has no test "${test}"`);
  if (verdict.startsWith('not ok') || verdict.includes('# SKIP')) {
    const why = lines.filter((line) => /^ +not ok/.test(line)).slice(0, 3);
    throw new Error([`${file}: ${verdict}`, ...why].join('\n'));
  }
}

function nameIn(line: string): string {
  return line
    .replace(/^(not )?ok \d+ - /, '')
    .replace(/ (# .*|\{)$/, '')
    .replace(/\\(.)/g, '$1')
    .trim()
    .toLowerCase();
}
