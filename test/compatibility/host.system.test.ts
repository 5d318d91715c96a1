/** Tests the stable interfaces that work on a host without a running cluster. */
import { accessSync, constants, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import t from 'tap';
import { faultCodes } from './fault-codes.ts';
import { CRM, preparePair, RELEASED } from './pair.ts';

/** The npm scripts that are documented as stable. */
const SCRIPTS = [
  ...['start', 'test', 'sim', 'sim:ring', 'compare:scheduler'],
  ...['lab', 'check', 'setup:peers'],
];

/** Agents shipped as executables for other cluster managers. */
const EXECUTABLES = [
  ...['service', 'dummy'].map((name) => `agents/ocf/holdfast/${name}`),
  ...['console', 'heuristics_ping', 'ipmi', 'pdu', 'sbd', 'ssh', 'watchdog'].map(
    (name) => `agents/sbin/fence_holdfast_${name}`,
  ),
];

void t.test('errors have their documented exit codes', async (t) => {
  const pair = preparePair(CHECKOUT, false);
  t.teardown(() => pair.cluster.close());
  const released: unknown = JSON.parse(readFileSync(join(RELEASED, 'fault-codes.json'), 'utf8'));
  t.same(await faultCodes(pair), released, 'the exit code for each error is unchanged');
});

void t.test('the shell also starts without the bundle', async (t) => {
  const { code, err } = await runProgram([process.execPath, join(CHECKOUT, CRM), '-V'], {});
  t.equal(code, 0, err);
});

void t.test('the stable npm scripts refer to existing programs', (t) => {
  const { scripts } = JSON.parse(readFileSync(join(CHECKOUT, 'package.json'), 'utf8')) as {
    readonly scripts: Readonly<Record<string, string>>;
  };
  for (const name of SCRIPTS) {
    const programs = (scripts[name] ?? '').match(/\S+\.(?:js|mjs|sh)\b/g) ?? [];
    t.ok(programs.length > 0, `npm run ${name}`);
    for (const program of programs) t.ok(existsSync(join(CHECKOUT, program)), program);
  }
  t.end();
});

void t.test('agents are also available as executables', (t) => {
  for (const path of EXECUTABLES) {
    t.doesNotThrow(() => {
      accessSync(join(CHECKOUT, path), constants.X_OK);
    }, path);
  }
  t.end();
});
