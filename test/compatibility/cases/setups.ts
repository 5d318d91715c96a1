/** Opens the files that the recipes, deployments and agents of a release have left on a host. */
import { emptyCib } from '@holdfast/cib';
import { differencesAfter } from '@holdfast/crm/test/support/finished-setup.js';
import { fixture } from '@holdfast/crm/test/support/recipe-run.js';
import { parseChangeRecords } from '@holdfast/crm-status';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import { migrateStoredData } from '@holdfast/migration';
import type { Test } from 'tap';
import { lostNames, type Names } from '../interfaces.ts';
import { NODES } from '../pair.ts';
import { recorded } from '../recordings.ts';
import { type HostFiles, RECORDS_FILE, filesBelow, temporaryRoot } from '../setups/host-files.ts';
import { exportOf } from '../setups/internals.ts';
import { type Engine, hostWith, runComposeAgent } from '../setups/project.ts';
import { readSetups } from '../setups/read.ts';

type Recipe = Required<NonNullable<Parameters<typeof fixture>[3]>>;
type Plan = Parameters<typeof differencesAfter>[1] & { readonly answers: Record<string, string> };
type Texts = Readonly<Record<string, string>>;

async function testRecipeRecord(t: Test, recipe: Recipe, files: Texts): Promise<void> {
  const { name } = recipe;
  const text = files[RECORDS_FILE] ?? '';
  const record = parseChangeRecords(text)?.records.find(({ kind }) => kind === `setup ${name}`);
  const { plan } = record?.data as { readonly plan: Plan };
  const differences = await differencesAfter(recipe, plan, plan.answers, { files });
  t.strictSame(differences, {}, 'the options are read back from the finished setup');

  const pair = await fixture(t, {}, false, recipe);
  const { said } = pair.shell;
  for (const node of NODES) pair.files.set(`${node}:${RECORDS_FILE}`, text);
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
  const root = temporaryRoot(t, files);
  t.strictSame(migrateStoredData({ root, state: root }, emptyCib()), []);
  const texts = Object.fromEntries(
    Object.entries(filesBelow(root)).flatMap(([path, each]) =>
      typeof each === 'string' ? [[path, each]] : [],
    ),
  );
  const today = await readSetups(CHECKOUT, root);
  t.strictSame(
    lostNames(expected, today),
    [],
    'the records have the same meaning, and the data has the same place',
  );
  for (const name of ['service', 'guest', 'postgres']) {
    const recipe = await exportOf<Recipe>(CHECKOUT, `setup/${name}/workload#${name.toUpperCase()}`);
    await t.test(`crm setup ${recipe.name}`, (t) => testRecipeRecord(t, recipe, texts));
  }
  await t.test('a running Compose project', (t) => testRunningProject(t, texts));
}
