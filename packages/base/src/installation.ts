/**
 * `@holdfast/base/installation` locates Holdfast's own files. In a checkout, each package has a `dist` directory. The
 * bundle built by `npm run bundle` has one file in `lib` for each program and thread.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** Defined when the bundle is built, and undefined otherwise. */
declare const HOLDFAST_BUNDLE_VERSION: string | undefined;

const isBundle = typeof HOLDFAST_BUNDLE_VERSION !== 'undefined';

const ROOT = new URL(isBundle ? '../' : '../../../', import.meta.url);

/** The threads and processes that Holdfast itself starts, with their paths in a source checkout. */
export const INSTALLED_PROGRAMS = {
  'ring-thread': 'packages/ring-thread/dist/thread.js',
  'scheduler-thread': 'packages/daemon/dist/scheduler-thread.js',
  'tool-thread': 'packages/daemon/dist/tool-thread.js',
  'web-thread': 'packages/web/dist/dashboard/thread.js',
  'plugin-process': 'packages/runners/dist/plugins/process-main.js',
  'preflight-files': 'packages/runners/dist/preflight/bulk-main.js',
  'agent-module': 'packages/runners/dist/plugins/agent-module-main.js',
  'fence-module': 'packages/runners/dist/plugins/fence-module-main.js',
  'fence-tester': 'packages/agent-tester/dist/fence/main.js',
  'etcd-job': 'agents/kubernetes/dist/etcd/job-main.js',
  'watchdog-keeper': 'packages/watchdog-keeper/dist/main.js',
  'watchdog-stand-in': 'packages/watchdog-keeper/dist/stand-in-main.js',
  'playground-helper': 'packages/playground/dist/helper-main.js',
  'playground-stand-in': 'packages/playground/dist/stand-in.js',
} as const;

/**
 * The settings of glibc's allocator with which the launcher starts the daemon. By default, each thread has its own
 * arena, which keeps the largest amount of memory that the thread has ever used.
 */
export const DAEMON_MALLOC_TUNABLES =
  'glibc.malloc.arena_max=1:glibc.malloc.trim_threshold=131072:glibc.malloc.mmap_threshold=65536';

/** The size of libuv's thread pool in the daemon. Every write to a hanging disk occupies one thread. */
export const DAEMON_THREAD_POOL_SIZE = '15';

/** Turns V8's highest compiler off. In a process that handles many files for a second, it costs more than it saves. */
export const SHORT_RUN_OPTION = '--max-opt=2';

export type InstalledProgram = keyof typeof INSTALLED_PROGRAMS;

export function installedProgram(name: InstalledProgram): URL {
  return new URL(isBundle ? `lib/${name}.js` : INSTALLED_PROGRAMS[name], ROOT);
}

/** Returns the path of the plugin module of an agent that ships with Holdfast. */
export function installedAgentModule(name: string): string {
  return fileURLToPath(
    new URL(isBundle ? `lib/agent-${name}.js` : `agents/${name}/dist/index.js`, ROOT),
  );
}

/** Maps the agent library's import names to their URLs, for agents that do not have that package installed locally. */
export function installedAgentLibrary(): Readonly<Record<string, string>> {
  const entrances = { '@holdfast/agent': 'index', '@holdfast/agent/process': 'process' };
  return Object.fromEntries(
    Object.entries(entrances).map(([name, file]) => {
      const place = isBundle ? `lib/agent-library-${file}.js` : `packages/agent/dist/${file}.js`;
      return [name, new URL(place, ROOT).href];
    }),
  );
}

/** Returns the locations of the agent library's type declarations, in the format of `paths` in tsconfig.json. */
export function installedAgentTypes(): Readonly<Record<string, readonly [string]>> {
  const directory = new URL(isBundle ? 'agents/types/' : 'packages/agent/dist/', ROOT);
  const typesOf = (file: string): readonly [string] => [fileURLToPath(new URL(file, directory))];
  return {
    '@holdfast/agent': typesOf('index.d.ts'),
    '@holdfast/agent/process': typesOf('process.d.ts'),
  };
}

/**
 * The directories of executables: resource agents by provider, fence agents, alert programs, and the commands that
 * agents and scripts call.
 */
export type InstalledFolder = 'agents/ocf' | 'agents/sbin' | 'agents/alerts' | 'libexec';

export function installedFolder(name: InstalledFolder): string {
  // In an installation, the commands are in /usr/lib/holdfast/bin.
  const place = isBundle && name === 'libexec' ? 'bin' : name;
  return fileURLToPath(new URL(place, ROOT));
}

/** Returns the directory of the files that the dashboard sends to browsers. */
export function installedWebAssets(): string {
  return fileURLToPath(new URL(isBundle ? 'web' : 'packages/web/browser/dist/assets', ROOT));
}

/** Returns the path of a command for users and service managers. Its launcher finds a sufficiently recent Node.js. */
export function installedCommand(name: 'holdfastd' | 'holdfast' | 'crm'): string {
  return fileURLToPath(new URL(`${isBundle ? 'sbin' : 'bin'}/${name}`, ROOT));
}

/**
 * Returns the version of this build, as shown by `crm status` and in the log. In a source checkout, the version number
 * is maintained by lerna.
 */
export function installedVersion(): string {
  if (isBundle) return HOLDFAST_BUNDLE_VERSION;
  const manifest = readFileSync(new URL('packages/base/package.json', ROOT), 'utf8');
  return (JSON.parse(manifest) as { readonly version: string }).version;
}
