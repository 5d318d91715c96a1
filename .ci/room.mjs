// `npm run room -- NAME`: checks a change to one package. Builds the package and its dependents, lints the package,
// and runs its tests followed by those of its dependents.
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const ROOT = dirname(dirname(fileURLToPath(import.meta.url)));
const [name, ...more] = process.argv.slice(2);

/** Maps each package name to its directory and dependencies. */
const packages = new Map(
  ['packages', 'agents'].flatMap((floor) =>
    readdirSync(join(ROOT, floor))
      .filter((room) => existsSync(join(ROOT, floor, room, 'package.json')))
      .map((room) => {
        const text = readFileSync(join(ROOT, floor, room, 'package.json'), 'utf8');
        const { name, dependencies = {} } = JSON.parse(text);
        return [name, { room, folder: `${floor}/${room}`, imports: Object.keys(dependencies) }];
      }),
  ),
);
const all = [...packages.values()];
const wanted = all.find(({ room }) => room === name);
if (wanted === undefined || more.length > 0) {
  const rooms = all.map(({ room }) => room).join(', ');
  process.stderr.write(`usage: npm run room -- NAME, where NAME is one of ${rooms}\n`);
  process.exit(2);
}

const dependants = new Set([wanted]);
for (const each of dependants) {
  const [target] = [...packages].find(([, one]) => one === each);
  for (const other of all) if (other.imports.includes(target)) dependants.add(other);
}

function run(what, args) {
  process.stdout.write(`${what}\n`);
  const { status } = spawnSync(process.execPath, args, { cwd: ROOT, stdio: 'inherit' });
  if (status !== 0) process.exit(status ?? 1);
}

const others = [...dependants].filter((each) => each !== wanted);
const projects = [...dependants]
  .flatMap(({ folder }) => [folder, `${folder}/test`])
  .filter((project) => existsSync(join(ROOT, project, 'tsconfig.json')));
run('compiling …', ['.ci/setup.mjs']);
run(`type-checking ${[...dependants].map(({ room }) => room).join(', ')} …`, [
  'node_modules/typescript/bin/tsc',
  '-b',
  '--emitDeclarationOnly',
  ...projects,
]);
run(`linting ${name} …`, ['node_modules/eslint/bin/eslint.js', wanted.folder]);
run(`testing ${name} …`, ['.ci/test.mjs', `${wanted.folder}/`]);
if (others.length > 0) {
  run(`testing what imports ${name} …`, [
    '.ci/test.mjs',
    ...others.map(({ folder }) => `${folder}/`),
  ]);
}
