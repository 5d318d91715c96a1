/** Opens the files that the recipes, deployments and agents of a release have left on a host. */
import { differencesAfter } from '@holdfast/crm/test/support/finished-setup.js';
import { fixture } from '@holdfast/crm/test/support/recipe-run.js';
import { parseChangeRecords } from '@holdfast/crm-status';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import type { Test } from 'tap';
import { lostNames, type Names } from '../interfaces.ts';
import { NODES } from '../pair.ts';
import { recorded } from '../recordings.ts';
import {
  type HostFiles,
  RECORDS_FILE,
  SETUP_DIRECTORY,
  temporaryRoot,
} from '../setups/host-files.ts';
import { exportOf } from '../setups/internals.ts';
import { type Engine, hostWith, runComposeAgent } from '../setups/project.ts';
import { readSetups } from '../setups/read.ts';

type Recipe = Parameters<typeof differencesAfter>[0];
type Plan = Parameters<typeof differencesAfter>[1] & { readonly answers: Record<string, string> };
type Texts = Readonly<Record<string, string>>;

async function testRecipeRecord(t: Test, name: string, files: Texts): Promise<void> {
  const recipe = await exportOf<Recipe>(
    CHECKOUT,
    `setup/${name}/recipe#${name.toUpperCase()}_RECIPE`,
  );
  const path = RECORDS_FILE in files ? RECORDS_FILE : `${SETUP_DIRECTORY}/${name}.json`;
  const text = files[path] ?? '';
  const record = parseChangeRecords(text)?.records.find(({ kind }) => kind === `setup ${name}`);
  const { plan } = (record?.data ?? JSON.parse(text)) as { readonly plan: Plan };
  const differences = await differencesAfter(recipe, plan, plan.answers, { files });
  t.strictSame(differences, {}, 'the options are read back from the finished setup');

  const pair = await fixture(t, {}, false, recipe);
  const { said } = pair.shell;
  for (const node of NODES) pair.files.set(`${node}:${path}`, text);
  t.equal(await pair.run({ dryRun: true }), 0, said.err);
  t.match(said.out, 'Resuming the unfinished setup');
  t.equal(await pair.run({ undo: true, dryRun: true }), 0, said.err);
  for (const step of plan.steps)
    if (step.kind === 'commands' && step.undo.length > 0)
      t.match(said.out, step.keptNote ?? `would roll back: ${step.node}: ${step.title}`);
}

async function testRunningProject(t: Test, files: Texts): Promise<void> {
  const engine: Engine = { status: 'running' };
  const host = hostWith(engine);
  for (const [path, text] of Object.entries(files)) host.fileTexts.set(path, text);
  t.equal(await runComposeAgent(CHECKOUT, 'monitor', engine, host), '0: ');
  t.equal(await runComposeAgent(CHECKOUT, 'stop', engine, host), '0: ');
  t.equal(engine.status, 'exited');
  t.match(await runComposeAgent(CHECKOUT, 'monitor', engine, host), /^7:/);
}

export function testSetups(t: Test, version: string): Promise<void> {
  const files = recorded(`files-${version}.json`) as HostFiles;
  return testSetupFiles(t, files, recorded(`setups-${version}.json`) as Names);
}

export async function testSetupFiles(t: Test, files: HostFiles, expected: Names): Promise<void> {
  const texts = Object.fromEntries(
    Object.entries(files).flatMap(([path, each]) =>
      typeof each === 'string' ? [[path, each]] : [],
    ),
  );
  const today = await readSetups(CHECKOUT, temporaryRoot(t, files));
  t.strictSame(
    lostNames(expected, today),
    [],
    'the records have the same meaning, and the data has the same place',
  );
  for (const name of ['service', 'vm', 'postgres'])
    await t.test(`crm setup ${name}`, (t) => testRecipeRecord(t, name, texts));
  await t.test('a running Compose project', (t) => testRunningProject(t, texts));
}
