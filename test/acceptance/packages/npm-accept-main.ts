/**
 * Entry point of `npm run accept -- npm`. Tests installation from a git URL and the type declarations for agent authors.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packagesOf } from '@holdfast/harness/builds.js';
import { runAcceptanceList } from '../program.ts';
import { agentOfReadme, CHECKOUT, NpmProject } from './npm-project.ts';
import { deadManualLinks } from '../../markdown-links.ts';

const ROWS_COUNT = 3;
const GIT_URL = `git+file://${CHECKOUT.replace(/\/$/, '')}`;

/** Returns an acceptance row's function, which runs `act` in a temporary npm project. */
function inProject(act: (project: NpmProject) => Promise<void> | void): () => Promise<void> {
  return async () => {
    const project = new NpmProject();
    try {
      await act(project);
    } finally {
      project.remove();
    }
  };
}

function installFromGit(project: NpmProject): void {
  project.install([GIT_URL]);
  project.run('npx', ['crm', '--version']);
  project.run('npx', ['holdfastd', '--help']);
  project.run('npx', ['holdfast', 'keygen', '--file', 'authkey']);
}

function installGloballyFromGit(project: NpmProject): void {
  const prefix = join(project.folder, 'prefix');
  project.install([GIT_URL], ['--global', '--prefix', prefix]);
  assert.match(project.run(join(prefix, 'bin/crm'), ['--version']), /^\d+\.\d+/);
  project.run(join(prefix, 'bin/holdfastd'), ['--help']);
  assert.deepEqual(deadManualLinks(join(prefix, 'lib/node_modules/holdfast')), []);
}

async function checkTypes(project: NpmProject): Promise<void> {
  const tarballs = await packagesOf('npm');
  project.install(tarballs.filter((line) => /holdfast-(agent|client).*\.tgz$/.test(line)));
  project.write('notice.mjs', agentOfReadme());
  const example = readFileSync(join(CHECKOUT, 'examples/client/watch-and-move.mjs'), 'utf8');
  const mistake =
    "// @ts-expect-error\nawait client.call('fence.confirm', { node: 1, user: 'root' });";
  project.write('client.mjs', `${example}${mistake}`);
  const compiler = join(CHECKOUT, 'node_modules/typescript/bin/tsc');
  const types = ['--typeRoots', join(CHECKOUT, 'node_modules/@types'), '--types', 'node'];
  const strict = ['--noEmit', '--allowJs', '--checkJs', '--strict', '--target', 'es2022'];
  const modules = ['--module', 'nodenext', '--skipLibCheck', 'false'];
  project.run(process.execPath, [
    compiler,
    ...strict,
    ...modules,
    ...types,
    'notice.mjs',
    'client.mjs',
  ]);
}

await runAcceptanceList({
  name: 'npm',
  count: ROWS_COUNT,
  needsMax: 0,
  rows: [
    {
      number: 1,
      name: 'installation from a Git URL provides the programs',
      run: inProject(installFromGit),
    },
    {
      number: 2,
      name: 'both libraries include type declarations that pass strict checking',
      run: inProject(checkTypes),
    },
    {
      number: 3,
      name: 'global installation from a Git URL provides the programs and the manual',
      run: inProject(installGloballyFromGit),
    },
  ],
});
