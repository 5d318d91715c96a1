// `npm run reference`: generates documentation from the same tables as `--help`.
//   --man DIR         writes the section 8 manual pages to DIR
//   --completion DIR  writes the completion scripts to DIR, which will be installed as /usr/share
//   --manual DIR      writes the generated pages of the manual to DIR, normally docs/reference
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
import { WEB_HELP } from '../../packages/web/dist/options.js';
import { agentsPage } from './manual/agents.mjs';
import { exitCodesPage, logEventsPage } from './manual/codes.mjs';
import { commandsPage } from './manual/commands.mjs';
import { findingsPage } from './manual/findings.mjs';
import { optionsPage } from './manual/options.mjs';

const USAGE = 'usage: npm run reference -- [--man DIR] [--completion DIR] [--manual DIR]\n';
const EXIT_USAGE = 64;

function options() {
  const known = {
    man: { type: 'string' },
    completion: { type: 'string' },
    manual: { type: 'string' },
  };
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

const { man, completion, manual, help } = options();
if (help || (man ?? completion ?? manual) === undefined) {
  process.stdout.write(USAGE);
  process.exit(help ? 0 : EXIT_USAGE);
}
const programs = [HOLDFASTD_HELP, HOLDFAST_HELP];
const manualPages = [
  await crmManualPage(),
  ...[
    ...programs,
    { ...ARBITER_HELP, name: 'holdfast-arbiter' },
    { ...WEB_HELP, name: 'holdfast-web' },
  ].map((program) => programManualPage(program, installedVersion())),
];
if (man !== undefined) {
  for (const page of manualPages)
    write(join(resolve(man), `${page.name}.8`), formatManualPage(page));
}
if (manual !== undefined) {
  // This module loads the TypeScript compiler, which the other outputs do not need.
  const { socketApiPage } = await import('./manual/socket-api.mjs');
  const pages = {
    'socket-api': socketApiPage(),
    commands: commandsPage(manualPages),
    options: optionsPage(),
    agents: await agentsPage(),
    'exit-codes': exitCodesPage(),
    findings: findingsPage(),
    'log-events': logEventsPage(),
  };
  for (const [name, text] of Object.entries(pages)) write(resolve(manual, `${name}.md`), text);
}
if (completion !== undefined) {
  const scripts = [...crmCompletionScripts(), ...programs.flatMap(programCompletionScripts)];
  for (const { path, text } of scripts) write(join(resolve(completion), path), text);
}
