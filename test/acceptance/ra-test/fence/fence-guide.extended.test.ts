/** Follows the manual for agent authors with the installed npm package, outside the checkout and without root. */
import { chmodSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type EndedProgram, runProgram } from '@holdfast/base/test/run-program.js';
import { copyPackages, packagesOf } from '@holdfast/harness/builds.js';
import t from 'tap';
import { NpmProject } from '../../packages/npm-project.ts';

const NOBODY = 65_534;
const GUIDE = 'reference/writing-fence-agents.md';
const project = new NpmProject();
t.teardown(() => {
  project.remove();
});
const { folder } = project;
await copyPackages(join(folder, 'tarballs'), 'npm');
const tarballs = await packagesOf('npm');
project.install(
  tarballs.filter((path) => /holdfast-\d[^/]*\.tgz$/.test(path)),
  ['--offline'],
);
chmodSync(folder, 0o777);

function sh(script: string): Promise<EndedProgram> {
  const PATH = `${folder}/node_modules/.bin:${dirname(process.execPath)}:/usr/bin:/bin`;
  const user = process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : {};
  return runProgram(['sh', '-ec', script], { cwd: folder, env: { PATH, HOME: folder }, ...user });
}

function blocks(page: string, language: string): string[] {
  const text = readFileSync(join(folder, 'node_modules/holdfast/docs', page), 'utf8');
  return [...text.matchAll(/^```(\w+)\n(.*?)^```$/gms)].flatMap(([, kind, code = '']) =>
    kind === language ? [code] : [],
  );
}

void t.test('the guide creates an agent, tests it and fences with it', async (t) => {
  const ran = await sh(blocks(GUIDE, 'sh').join(''));
  t.equal(ran.code, 0, 'every command succeeds', ran);
  t.match(ran.out, /No fault found: 43 checks passed/);
  t.match(ran.out, /2 hatwo +off/);
  t.match(ran.out, /^1\.\.44$/m);
  const files = ['agent.js', 'device.js'].map((name) =>
    readFileSync(join(folder, 'fence_plug', name), 'utf8'),
  );
  t.same(blocks(GUIDE, 'js'), files, 'the guide shows the code that ran');
});

void t.test('the installed agent is found by its name', async (t) => {
  await sh(`mkdir -p plugin/etc/holdfast/agents copy/usr/sbin
    cp -r fence_plug plugin/etc/holdfast/agents
    cp fence_plug/agent.js copy/usr/sbin/fence_plug`);
  for (const root of ['plugin', 'copy'])
    t.has(
      await sh(
        `HOLDFAST_ROOT=$PWD/${root} crm ra test stonith:fence_plug --device fence_plug/device.js`,
      ),
      { code: 0 },
      root,
    );
});

void t.test('a link to a project with the library runs without Holdfast', async (t) => {
  const script = `(cd fence_plug; npm install --offline --no-audit ../tarballs/holdfast-agent-*.tgz)
    ln -s fence_plug/agent.js fence_link; ./fence_link -o metadata`;
  t.match(await sh(script), { code: 0, out: /<resource-agent name="fence_plug"/ });
});

void t.test('the promotable template passes', async (t) => {
  t.match(await sh('crm ra new --template promotable pair; cd pair; npm test'), {
    code: 0,
    out: /^ok +promote/m,
  });
});

void t.test("the lab's example runs", async (t) => {
  t.match(await sh(blocks('internals/lab.md', 'sh').join('')), {
    code: 0,
    out: /lie=true[^]*hatwo +off/,
  });
});
