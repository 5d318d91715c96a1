// `npm run bundle`: the product as a folder `build` that needs Node alone. Each program and thread is a file
// in `lib`, with a source map beside it; `sbin` has the programs that people and systemd start, `bin` the
// commands that agents call, `agents` the agents as executables. packages/base/src/installation.ts finds
// the files there. `-- --to DIR` makes it elsewhere, `--version` names the build other than the packages.
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { build } from 'esbuild';
import { copyAgentLibrary, writeAgentTypes } from './agent-library.mjs';
import { licensesOf } from './licenses.mjs';
import { writeValidators } from './validators.mjs';

const ROOT = dirname(dirname(fileURLToPath(import.meta.url)));
const { values: options } = parseArgs({
  options: { to: { type: 'string' }, version: { type: 'string' } },
});
const TARGET = resolve(options.to ?? join(ROOT, 'build'));
/** Made beside it, so that a daemon never starts from half a bundle. */
const FRESH = `${TARGET}.new`;

const {
  version = JSON.parse(readFileSync(join(ROOT, 'packages/base/package.json'), 'utf8')).version,
} = options;
const installation = pathToFileURL(join(ROOT, 'packages/base/dist/installation.js')).href;
const { INSTALLED_PROGRAMS } = await import(installation);
const agents = readdirSync(join(ROOT, 'agents')).filter((name) =>
  existsSync(join(ROOT, 'agents', name, 'src/agent.ts')),
);

/** The socket's schemas as code; see packages/ipc/src/validators.ts. */
const writtenValidators = {
  name: 'written-validators',
  setup({ onLoad }) {
    onLoad({ filter: /packages\/ipc\/src\/validators\.ts$/ }, () => ({
      resolveDir: join(ROOT, 'packages/ipc/dist/validators'),
      // A shell reads answers alone, and gets no more.
      contents: `
        export const paramsValidator = (method) => require('./params.cjs')[method];
        export const resultValidator = (method) => require('./result.cjs')[method];
        export const answerValidator = (method) => require('./answer.cjs')[method];`,
    }));
  },
};

/** What libraries in CommonJS take for granted. */
const FOR_LIBRARIES = `import { createRequire as requireFor } from 'node:module';
const require = requireFor(import.meta.url), __dirname = import.meta.dirname;`;

/** Compiled places of a checkout, as sources: `packages/crm/dist/main.js`. */
const sourceOf = (place) => place.replace('/dist/', '/src/').replace(/\.js$/, '.ts');

/** Files that went into the bundle. */
const sources = new Set();

async function bundle(programs, splitting) {
  const { metafile } = await build({
    absWorkingDir: ROOT,
    entryPoints: Object.fromEntries(
      Object.entries(programs).map(([name, place]) => [name, sourceOf(place)]),
    ),
    outdir: join(FRESH, 'lib'),
    bundle: true,
    splitting,
    format: 'esm',
    platform: 'node',
    target: 'node20.19',
    conditions: ['@holdfast/source'],
    sourcemap: true,
    // Native parts of ssh2, which does without them.
    external: ['cpu-features', '*.node'],
    define: { HOLDFAST_BUNDLE_VERSION: JSON.stringify(version) },
    banner: { js: FOR_LIBRARIES },
    plugins: [writtenValidators],
    logLevel: 'warning',
    metafile: true,
  });
  for (const path of Object.keys(metafile.inputs)) sources.add(path);
}

/** What people, systemd and other managers start. Node 22 keeps its compiled code in `cache`. */
function writeStart(program) {
  const file = `'./${program}-program.js'`;
  const choice =
    program === 'holdfast'
      ? `['arbiter', 'lab'].includes(process.argv[2]) ? './' + process.argv[2] + '-program.js' : ${file}`
      : file;
  const text = `#!/usr/bin/env node
import module from 'node:module';
import { fileURLToPath } from 'node:url';
module.enableCompileCache?.(fileURLToPath(new URL('../cache', import.meta.url)));
await import(${choice});
`;
  writeFileSync(join(FRESH, 'lib', `${program}.js`), text, { mode: 0o755 });
}

/** Node alone takes longer to start than the daemon to say it. What it does not answer is the shell's. */
const ASK_DAEMON_FOR_STATUS = [
  '# The daemon says it sooner than Node starts, unless somebody wants another socket or time zone.',
  'if [ "$1" = status ] && [ -z "$HOLDFAST_SOCKET$TZ" ]; then',
  '  size=; [ -t 1 ] && { size=$(stty size <&3 2>/dev/null); } 3<&1',
  '  size=${size#0 0} # A serial console does not tell it.',
  '  "$root/bin/crm-status" "$@" ${size:+--columns=${size#* }} 2>/dev/null && exit',
  'fi',
];

/** The same for changes of the configuration. What it does not do, it has not begun (exit code 93). */
const ASK_DAEMON_TO_CONFIGURE = [
  'case "$1 $2" in configure\\ [a-z]* | "-F configure" | "--force configure")',
  '  if [ -z "$HOLDFAST_SOCKET$CIB_file$CIB_shadow" ] && [ -x /usr/bin/perl ]; then',
  '    "$root/bin/crm-configure" "$@"; code=$?',
  '    [ $code = 93 ] || exit $code',
  '  fi',
  'esac',
];

/** `place` starts a program of `lib`, wherever the folder is and whatever link leads there. */
function writeLauncher(place, program) {
  const path = join(FRESH, place);
  mkdirSync(dirname(path), { recursive: true });
  const lines = [
    '#!/bin/sh',
    'self="$(readlink -f "$0")"',
    `root="\${self%/${place}}"`,
    '# Debian package holdfast-runtime, for hosts with an older Node.',
    'node="${root%/*}/runtime/bin/node"',
    '[ -x "$node" ] || node=node',
    ...(program === 'crm' ? [...ASK_DAEMON_FOR_STATUS, ...ASK_DAEMON_TO_CONFIGURE] : []),
    `exec "$node" "$root/lib/${program}.js" "$@"`,
  ];
  writeFileSync(path, `${lines.join('\n')}\n`);
  chmodSync(path, 0o755);
}

const agentPrograms = Object.fromEntries(
  agents.map((name) => [`${name}-program`, `agents/${name}/dist/main.js`]),
);
const agentModules = Object.fromEntries(
  agents.map((name) => [`agent-${name}`, `agents/${name}/dist/index.js`]),
);
/** What `agents/alerts` starts by the same names; the rest of that folder is copied. */
const alertPrograms = {
  'alert-smtp': 'agents/alert-programs/dist/smtp-main.js',
  'alert-webhook': 'agents/alert-programs/dist/webhook-main.js',
};
const { 'plugin-thread': pluginThread, ...threads } = INSTALLED_PROGRAMS;

rmSync(FRESH, { recursive: true, force: true });
mkdirSync(join(FRESH, 'lib'), { recursive: true });
// The first file: whatever is changed from now on is newer than the bundle (.ci/start.sh).
const manifest = { name: 'holdfast', version, type: 'module', engines: { node: '>=20.19' } };
writeFileSync(join(FRESH, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
await writeValidators();
await Promise.all([
  // Loaded whole: one file each.
  bundle(
    {
      'holdfastd-program': 'packages/daemon/dist/main.js',
      'holdfast-program': 'packages/daemon/dist/holdfast-main.js',
      'arbiter-program': 'packages/arbiter/dist/main.js',
      ...threads,
    },
    false,
  ),
  bundle(
    Object.fromEntries(
      Object.entries(alertPrograms).map(([name, place]) => [`${name}-program`, place]),
    ),
    true,
  ),
  // A level of the shell is loaded when somebody goes there.
  bundle({ 'crm-program': 'packages/crm/dist/main.js' }, true),
  // They share the libraries of their devices.
  bundle(
    {
      'lab-program': 'packages/lab/dist/lab-main.js',
      'plugin-thread': pluginThread,
      ...agentPrograms,
      ...agentModules,
      'agent-library-index': 'packages/agent/dist/index.js',
      'agent-library-process': 'packages/agent/dist/process.js',
    },
    true,
  ),
]);
for (const program of ['holdfastd', 'holdfast', 'crm', 'arbiter', 'lab', ...agents])
  writeStart(program);
for (const program of Object.keys(alertPrograms)) writeStart(program);
for (const program of ['holdfastd', 'holdfast', 'crm']) writeLauncher(`sbin/${program}`, program);
for (const name of readdirSync(join(ROOT, 'agents/ocf/holdfast')))
  writeLauncher(`agents/ocf/holdfast/${name}`, name);
for (const name of readdirSync(join(ROOT, 'agents/sbin')))
  writeLauncher(
    `agents/sbin/${name}`,
    name.replace('fence_holdfast_', 'fence-').replaceAll('_', '-'),
  );
cpSync(join(ROOT, 'agents/alerts'), join(FRESH, 'agents/alerts'), { recursive: true });
for (const program of Object.keys(alertPrograms))
  writeLauncher(`agents/alerts/${program.replace('-', '_')}`, program);
if (existsSync(join(ROOT, 'libexec')))
  cpSync(join(ROOT, 'libexec'), join(FRESH, 'bin'), { recursive: true, verbatimSymlinks: true });
// For the editors and compilers of agents' authors.
writeAgentTypes();
copyAgentLibrary(join(FRESH, 'agents/types'), /\.d\.ts$/);
writeFileSync(join(FRESH, 'licenses.txt'), licensesOf(sources, ROOT));

rmSync(TARGET, { recursive: true, force: true });
renameSync(FRESH, TARGET);
process.stdout.write(`${TARGET}: holdfast ${version}\n`);
