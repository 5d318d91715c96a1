/** Compiles the manual's examples against the SDK's types, and an agent of two files in a generated project. */
import { spawnSync } from 'node:child_process';
import { appendFileSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createAgentProject, testAgent } from '@holdfast/agent-tester';
import { assert } from '@holdfast/base';
import { PROJECT } from '@holdfast/runners/test/support.js';
import t, { type Test } from 'tap';

const MODULES = join(PROJECT, 'node_modules');
const PAGES = [
  'docs/reference/writing-agents.md',
  'docs/reference/writing-fence-agents.md',
  'packages/agent/README.md',
  'packages/client/README.md',
];
/** The names that a fragment of an action takes from its surroundings. */
const FRAGMENT = `import { needs, success, withWarnings, processIdentity, resourceIdentity, type Context } from '@holdfast/agent';
import { findServiceProcess, monitorServiceProcess, startServiceProcess, stopServiceProcess } from '@holdfast/agent';
declare const context: Context<{}>, pid: number;`;
const AGENT = "declare const agent: import('@holdfast/agent').Agent;";

function newProject(t: Test): string {
  const made = createAgentProject('tea', t.testdir());
  assert(made.ok, 'the directory is empty');
  symlinkSync(MODULES, join(made.value.folder, 'node_modules'));
  return made.value.folder;
}

function compile(cwd: string, ...options: readonly string[]): string {
  const args = [join(MODULES, 'typescript-native/bin/tsc'), '--noEmit', ...options];
  const { stdout, stderr, status } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
  return status === 0 ? '' : `${stdout}${stderr}exit code ${String(status)}`;
}

function asModule(text: string): string {
  if (text.includes('agent.perform(')) return `${AGENT}\n${text}`;
  return /^(import|export) /m.test(text)
    ? text
    : `${FRAGMENT}\nexport async function run() {\n${text}}`;
}

void t.test("the manual's examples compile", (t) => {
  const project = newProject(t);
  const files = PAGES.flatMap((page, number) => {
    const text = readFileSync(join(PROJECT, page), 'utf8');
    const examples = [...text.matchAll(/^```(?:js|ts)\n(.*?)^```/gms)].map(([, code = '']) =>
      asModule(code),
    );
    t.ok(examples.length > 0, page);
    return examples.map((code, index) => {
      writeFileSync(join(project, `page${number}-${index}.ts`), code);
      return `page${number}-${index}.ts`;
    });
  });
  // The examples are JavaScript, so they have no annotations.
  const compilerOptions = { noImplicitAny: false, useUnknownInCatchVariables: false };
  writeFileSync(
    join(project, 'examples.json'),
    JSON.stringify({ extends: './tsconfig.json', compilerOptions, files }),
  );
  t.equal(compile(project, '--project', 'examples.json'), '');
  t.end();
});

void t.test('an agent in several TypeScript files compiles, and passes its test', async (t) => {
  const project = newProject(t);
  const file = join(project, 'agent.ts');
  writeFileSync(join(project, 'cups.ts'), "export { spoons as cups } from './spoons.ts';\n");
  writeFileSync(join(project, 'spoons.ts'), 'export const spoons: number = 2;\n');
  appendFileSync(
    file,
    `import { ok, type Result } from '@holdfast/agent';
import { cups } from './cups.js';
const done: Result<void, string> = ok();
// @ts-expect-error A result with a value needs that value.
const counted: Result<number, string> = ok();
void [done, counted, [cups].map(ok)];\n`,
  );
  t.equal(compile(project), '');
  const tested = await testAgent({ file, parameters: {}, onCheck: () => undefined });
  assert(tested.ok, 'there is such an agent');
  t.equal(tested.value.obstacle, undefined);
  t.same(
    tested.value.checks.flatMap(({ faults }) => faults),
    [],
  );
});
