// `npm run bundle`: builds the product into the directory `build`, which requires only Node.js.
//
// `lib` contains one file and source map for each program and thread, `sbin` the programs that users and systemd
// start, `bin` the commands that agents call, and `agents` the agent executables. packages/base/src/installation.ts
// locates these files at run time.
//
// `-- --to DIR` selects another output directory. `--version` overrides the version of the packages. `--quick`
// builds the demonstration's copy: in one pass, and without source maps, type declarations, licenses or dashboard.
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
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { build } from 'esbuild';
import { librariesOf, licensesOf } from './licenses.mjs';
import { writeValidators, writtenValidators } from './validators.mjs';
import { buildWebAssets } from './web-assets.mjs';
import { ROOT } from './workspaces.mjs';

const { values: options } = parseArgs({
  options: { to: { type: 'string' }, version: { type: 'string' }, quick: { type: 'boolean' } },
});
const TARGET = resolve(options.to ?? join(ROOT, 'build'));
/** The bundle is built here and then renamed, so that a daemon never starts from an incomplete bundle. */
const FRESH = `${TARGET}.new`;

const {
  version = JSON.parse(readFileSync(join(ROOT, 'packages/base/package.json'), 'utf8')).version,
} = options;
const installation = pathToFileURL(join(ROOT, 'packages/base/dist/installation.js')).href;
const { DAEMON_MALLOC_TUNABLES, DAEMON_THREAD_POOL_SIZE, INSTALLED_PROGRAMS, SHORT_RUN_OPTION } =
  await import(installation);
const agents = readdirSync(join(ROOT, 'agents')).filter((name) =>
  existsSync(join(ROOT, 'agents', name, 'src/agent.ts')),
);

/** Defines the globals that CommonJS libraries expect. */
const FOR_LIBRARIES = `import { createRequire as requireFor } from 'node:module';
const require = requireFor(import.meta.url), __dirname = import.meta.dirname;`;

/** Maps a compiled path in the checkout, such as `packages/crm/dist/main.js`, to its source file. */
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
    target: 'node26',
    conditions: ['@holdfast/source'],
    sourcemap: !options.quick,
    // V8 keeps the source text in memory, at two bytes per character if any character is outside Latin-1. This option
    // also removes comments, which can contain such characters. Function names are preserved for stack traces.
    minifyWhitespace: true,
    minifySyntax: !options.quick,
    // Lines are kept short because Node.js prints the source line of an uncaught exception.
    lineLimit: 160,
    // Optional native modules of ssh2.
    external: ['cpu-features', '*.node'],
    define: { HOLDFAST_BUNDLE_VERSION: JSON.stringify(version) },
    banner: { js: FOR_LIBRARIES },
    plugins: [writtenValidators],
    logLevel: 'warning',
    metafile: !options.quick,
  });
  for (const path of Object.keys(metafile?.inputs ?? {})) sources.add(path);
}

/** glibc and libuv read their settings only when a process starts. */
const EXPORT_DAEMON_SETTINGS = `export GLIBC_TUNABLES="\${GLIBC_TUNABLES-${DAEMON_MALLOC_TUNABLES}}" UV_THREADPOOL_SIZE="\${UV_THREADPOOL_SIZE-${DAEMON_THREAD_POOL_SIZE}}"`;

/** In a busy process, V8's young generation would otherwise grow to 128 MB. */
const SERVER_OPTION = '--max-semi-space-size=4';

/**
 * The first lines of the daemon's entry script, which npm installs as `holdfastd`. The shell runs the second line and
 * Node.js ignores it, so the file can be executed or passed to `node`.
 */
const DAEMON_SCRIPT_HEADER = `#!/bin/sh
':' //; ${EXPORT_DAEMON_SETTINGS}; exec node ${SERVER_OPTION} "$0" "$@"`;

/** Writes the entry script that users, systemd and other managers start. Node.js caches compiled code in `cache`. */
function writeStart(program) {
  const file = `'./${program}-program.js'`;
  const choice =
    program === 'holdfast'
      ? `['arbiter', 'lab', 'playground', 'web'].includes(process.argv[2]) && process.argv[3] !== '--version' ? './' + process.argv[2] + '-program.js' : ${file}`
      : file;
  const text = `${program === 'holdfastd' ? DAEMON_SCRIPT_HEADER : '#!/usr/bin/env node'}
import module from 'node:module';
import { fileURLToPath } from 'node:url';
module.enableCompileCache(fileURLToPath(new URL('../cache', import.meta.url)));
await import(${choice});
`;
  writeFileSync(join(FRESH, 'lib', `${program}.js`), text, { mode: 0o755 });
}

const PACKAGED_CRM = '/usr/lib/holdfast/current/sbin/crm';

/**
 * Fast path for `crm status` and `crm resource is-active`: the daemon responds in less time than Node.js takes to
 * start. Requests that the daemon does not handle fall through to the full shell. Running `readlink` and loading a
 * locale would each add a noticeable share, so the link of the packages is recognized without a program.
 */
const ASK_DAEMON_FOR_STATUS = [
  'ask() {',
  '  self=$0',
  `  [ "$self" -ef ${PACKAGED_CRM} ] && self=${PACKAGED_CRM}`,
  '  [ -L "$self" ] && self="$(readlink -f "$self")"',
  '  LC_ALL=C "${self%/*}/../bin/crm-status" "$@" 2>/dev/null',
  '}',
  '# The daemon says it sooner than Node starts, unless somebody wants another socket or time zone.',
  'if [ "$1" = status ] && [ -z "$HOLDFAST_SOCKET$TZ" ]; then',
  '  size=; [ -t 1 ] && { size=$(stty size <&3 2>/dev/null); } 3<&1',
  '  size=${size#0 0} # A serial console does not tell it.',
  '  ask "$@" ${size:+--columns=${size#* }} && exit',
  `elif [ "$1 $2" = 'resource is-active' ] && [ -z "$HOLDFAST_SOCKET" ]; then`,
  '  ask "$@"',
  '  case $? in 0) exit 0 ;; 1) exit 1 ;; esac',
  'fi',
];

/** The lines with which a launcher selects an option of Node.js by its own arguments. */
const CHOSEN_OPTIONS = {
  holdfast: `case "$1" in arbiter | web) option=${SERVER_OPTION} ;; *) option= ;; esac`,
  crm: `case "$*" in *'resource sync-files'* | *'cluster files'*) option=${SHORT_RUN_OPTION} ;; *) option= ;; esac`,
};

const NODE_OPTIONS = { holdfastd: `${SERVER_OPTION} `, holdfast: '$option ', crm: '$option ' };

/**
 * Writes a launcher at `place` for a program in `lib`. The launcher works in any installation directory and through
 * symbolic links.
 */
function writeLauncher(place, program) {
  const path = join(FRESH, place);
  mkdirSync(dirname(path), { recursive: true });
  const lines = [
    '#!/bin/sh',
    ...(program === 'crm' ? ASK_DAEMON_FOR_STATUS : []),
    'self="$(readlink -f "$0")"',
    `root="\${self%/${place}}"`,
    '# Debian package holdfast-runtime, for hosts with an older Node.',
    'node="${root%/*}/runtime/bin/node"',
    '[ -x "$node" ] || node=node',
    ...(program === 'holdfastd' ? [EXPORT_DAEMON_SETTINGS] : []),
    ...(program in CHOSEN_OPTIONS ? [CHOSEN_OPTIONS[program]] : []),
    `exec "$node" ${NODE_OPTIONS[program] ?? ''}"$root/lib/${program}.js" "$@"`,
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
/** The programs behind the launchers of the same names in `agents/alerts`. The rest of that directory is copied. */
const alertPrograms = {
  'alert-smtp': 'agents/alert-programs/dist/smtp-main.js',
  'alert-webhook': 'agents/alert-programs/dist/webhook-main.js',
};
const {
  'plugin-process': pluginProcess,
  'playground-helper': playgroundHelper,
  ...threads
} = INSTALLED_PROGRAMS;

rmSync(FRESH, { recursive: true, force: true });
mkdirSync(join(FRESH, 'lib'), { recursive: true });
// Written first, so that any source changed during the build is newer than the bundle (see bin/start.sh).
const manifest = { name: 'holdfast', version, type: 'module', engines: { node: '>=26' } };
writeFileSync(join(FRESH, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
await writeValidators();
/** @type {[programs: Record<string, string>, splitting: boolean][]} */
const passes = [
  // These programs load all of their code at startup, so each is a single file.
  [
    {
      'holdfastd-program': 'packages/daemon/dist/main.js',
      'holdfast-program': 'packages/daemon/dist/holdfast-main.js',
      'arbiter-program': 'packages/arbiter/dist/main.js',
      'web-program': 'packages/web/dist/main.js',
      ...threads,
    },
    false,
  ],
  [
    Object.fromEntries(
      Object.entries(alertPrograms).map(([name, place]) => [`${name}-program`, place]),
    ),
    true,
  ],
  // Each level of the shell is loaded on first use.
  [{ 'crm-program': 'packages/crm/dist/main.js' }, true],
  // The code for agents is loaded on first use.
  [{ 'tool-program': 'packages/daemon/dist/tool-main.js' }, true],
  // These programs share the device libraries.
  [
    {
      'lab-program': 'packages/lab/dist/lab-main.js',
      'playground-program': 'packages/playground/dist/main.js',
      'playground-helper': playgroundHelper,
      'plugin-process': pluginProcess,
      ...agentPrograms,
      ...agentModules,
      'agent-library-index': 'packages/agent/dist/index.js',
      'agent-library-process': 'packages/agent/dist/process.js',
    },
    true,
  ],
];
if (options.quick) await bundle(Object.assign({}, ...passes.map(([programs]) => programs)), true);
else await Promise.all(passes.map((pass) => bundle(...pass)));
for (const program of [
  'holdfastd',
  'holdfast',
  'crm',
  'arbiter',
  'lab',
  'playground',
  'web',
  'tool',
  ...agents,
])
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
writeLauncher('bin/tool-client-local', 'tool');
if (!options.quick) {
  for (const path of await buildWebAssets(join(FRESH, 'web'))) sources.add(path);
  // Type declarations for the editors and compilers of agent authors.
  const { copyAgentLibrary, writeAgentTypes } = await import('./agent-library.mjs');
  writeAgentTypes();
  copyAgentLibrary(join(FRESH, 'agents/types'), /\.d\.ts$/);
  writeFileSync(join(FRESH, 'licenses.txt'), licensesOf(sources, ROOT));
  writeFileSync(join(FRESH, 'libraries.json'), `${JSON.stringify(librariesOf(sources, ROOT))}\n`);
}

rmSync(TARGET, { recursive: true, force: true });
renameSync(FRESH, TARGET);
process.stdout.write(`${TARGET}: holdfast ${version}\n`);
