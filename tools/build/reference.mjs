// `npm run reference -- --man DIR --completion DIR`: generates the manual pages and completion scripts for the
// packages, from the same tables as `--help`. `--man` takes the directory for section 8 pages, and `--completion` the
// directory that will be installed as /usr/share.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { installedVersion } from '../../packages/base/dist/installation.js';
import {
  crmCompletionScripts,
  programCompletionScripts,
} from '../../packages/crm/dist/reference/completion-scripts.js';
import { crmManualPage } from '../../packages/crm/dist/reference/crm-manual.js';
import {
  formatManualPage,
  programManualPage,
} from '../../packages/crm/dist/reference/manual-page.js';
import { ARBITER_HELP } from '../../packages/arbiter/dist/options.js';
import { HOLDFAST_HELP } from '../../packages/daemon/dist/cli/holdfast-help.js';
import { HOLDFASTD_HELP } from '../../packages/daemon/dist/cli/options.js';

const USAGE = 'usage: npm run reference -- [--man DIR] [--completion DIR]\n';
const EXIT_USAGE = 64;

function options() {
  const known = { man: { type: 'string' }, completion: { type: 'string' } };
  try {
    return parseArgs({ options: { ...known, help: { type: 'boolean' } } }).values;
  } catch (cause) {
    process.stderr.write(`${cause.message}\n${USAGE}`);
    process.exit(EXIT_USAGE);
  }
}

function write(path, text) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

const { man, completion, help } = options();
if (help || (man === undefined && completion === undefined)) {
  process.stdout.write(USAGE);
  process.exit(help ? 0 : EXIT_USAGE);
}
const programs = [HOLDFASTD_HELP, HOLDFAST_HELP];
if (man !== undefined) {
  const arbiter = { ...ARBITER_HELP, name: 'holdfast-arbiter' };
  const pages = [...programs, arbiter].map((program) =>
    programManualPage(program, installedVersion()),
  );
  for (const page of [await crmManualPage(), ...pages])
    write(join(resolve(man), `${page.name}.8`), formatManualPage(page));
}
if (completion !== undefined) {
  const scripts = [...crmCompletionScripts(), ...programs.flatMap(programCompletionScripts)];
  for (const { path, text } of scripts) write(join(resolve(completion), path), text);
}
