/**
 * The plugin thread. It loads the plugins once and runs the requested actions. The daemon survives if this thread
 * dies.
 */
import { readlinkSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { parentPort, workerData } from 'node:worker_threads';
import {
  type Agent,
  agentSecretMask,
  type FenceAgent,
  hostAgentContext,
  type AgentContext,
  performTraced,
} from '@holdfast/agent';
import { appendTrace, processHost } from '@holdfast/agent/process';
import { assert, errorMessage } from '@holdfast/base';
import { collectGarbageWhenIdle } from '@holdfast/base/idle-collection';
import { provideAgentLibrary } from './agent-library.ts';
import type { AgentModule, BrokenAgentModule } from './discovery.ts';
import { PluginCancellation } from './cancellation.ts';
import type {
  FromPluginThread,
  LoadedPlugin,
  PluginAnswer,
  PluginJob,
  PluginThreadData,
  ToPluginThread,
} from './protocol.ts';
import { withDirectTools } from './tools.ts';
import { PluginTranscript } from './transcript.ts';
import { DeclaredProcesses } from '../exits/declared-processes.ts';
import { AGENT_RUN_MARK } from '../process/process-tree.ts';

type Plugin = Agent | FenceAgent;

// `PluginHost` always passes a `PluginThreadData`.
const { modules, stateFolder, env } = workerData as PluginThreadData;
const plugins = new Map<string, Plugin>();

/** The plugins of a module, or the reason why it has none. */
type Imported = readonly Plugin[] | string;
/** Imports by path and version. */
const imported = new Map<string, Promise<Imported>>();
/** The last usable plugins of each module, by path. Running services need them while the file is being replaced. */
const lastUsable = new Map<string, readonly Plugin[]>();
/** Imports that have timed out but may still complete. */
const late = new Set<string>();
/**
 * Import timeout. At startup, no agent can run until the imports have finished, and an import could hang indefinitely.
 */
const IMPORT_MS_MAX = 10_000;
const TOO_LATE = `the import did not finish within ${IMPORT_MS_MAX / 1000} s; move anything that waits at import time into the agent's actions`;
let importCount = 0;
let isLibraryProvided = false;
/** The operations in progress, by ticket. */
const underWay = new Map<number, PluginCancellation>();

assert(parentPort !== null, 'plugins must run in a separate thread');
const port = parentPort;

function say(message: FromPluginThread): void {
  port.postMessage(message);
}

say({ kind: 'begun', thread: threadNumber() });
port.on('message', (message: ToPluginThread) => {
  take(message);
});
collectGarbageWhenIdle();
let loaded = loadAll(modules);
await loaded;

function threadNumber(): number {
  try {
    return Number(readlinkSync('/proc/thread-self').split('/').at(-1));
  } catch {
    return 0;
  }
}

function take(message: ToPluginThread): void {
  switch (message.kind) {
    case 'perform':
      void perform(message.ticket, message.job, message.mark);
      return;
    case 'abort':
      underWay.get(message.ticket)?.cancel();
      return;
    case 'load':
      loaded = loaded.then(() => loadAll(message.modules));
      return;
    case 'ping':
      say({ kind: 'pong', finishing: finishingTickets() });
      return;
  }
}

async function loadAll(wanted: readonly AgentModule[]): Promise<void> {
  const broken: BrokenAgentModule[] = [];
  const known = new Map<string, LoadedPlugin>();
  const usable = new Map<string, Plugin>();
  for (const module of wanted) {
    const { path } = module;
    const found = await importOnce(module);
    if (typeof found === 'string') {
      const instead = lastUsable.has(path)
        ? '; the previous version is used until this is fixed'
        : '';
      broken.push({ path, reason: `${found}${instead}` });
    } else lastUsable.set(path, found);
    for (const plugin of lastUsable.get(path) ?? []) {
      const key = keyOf(plugin);
      const other = known.get(key)?.module.path;
      if (other === undefined) {
        known.set(key, { key, metadata: plugin.metadata(), module });
        usable.set(key, plugin);
      } else if (other !== path)
        broken.push({ path, reason: `agent ${key} is already defined in ${other}` });
    }
  }
  plugins.clear();
  for (const [key, plugin] of usable) plugins.set(key, plugin);
  say({ kind: 'ready', plugins: [...known.values()], broken });
}

function importOnce(module: AgentModule): Promise<Imported> {
  const { path, version } = module;
  const id = `${path} ${version}`;
  const known = imported.get(id);
  if (known !== undefined) return inTime(id, known);
  say({ kind: 'loading', module });
  const importing = importPlugins(path, version).catch((cause: unknown) => {
    // Do not cache the failure, because a missing dependency may be installed later.
    imported.delete(id);
    const text = errorMessage(cause);
    // Node's error does not include the line number.
    return cause instanceof SyntaxError
      ? `${text} (run "node --check ${path}" for the location)`
      : text;
  });
  imported.set(id, importing);
  // Built-in modules never wait during import, so they need no timeout.
  return version === '' ? importing : inTime(id, importing);
}

function inTime(id: string, importing: Promise<Imported>): Promise<Imported> {
  return new Promise((resolve) => {
    const timer = setTimeout(
      () => {
        late.add(id);
        resolve(TOO_LATE);
      },
      late.has(id) ? 0 : IMPORT_MS_MAX,
    );
    void importing.then((found) => {
      clearTimeout(timer);
      resolve(found);
    });
  });
}

/** Imports a module's plugins. Node caches modules by URL, so a changed or retried file needs a new URL. */
async function importPlugins(path: string, version: string): Promise<Imported> {
  if (version !== '' && !isLibraryProvided) {
    isLibraryProvided = true;
    provideAgentLibrary();
  }
  const url = pathToFileURL(path);
  importCount += 1;
  if (version !== '') url.search = `${version}-${importCount}`;
  const module: unknown = await import(url.href);
  const found = Object.values(module ?? {}).filter(isPlugin);
  if (found.length === 0) return 'it does not export an agent';
  const [fault] = found.flatMap(({ definitionFaults = [] }) => definitionFaults);
  // Throw so that the import is retried, because the error may be in another of the agent's files, which may be fixed
  // later.
  if (fault !== undefined) throw new Error(fault);
  // Check the metadata now, so that a plugin whose metadata throws cannot crash this thread later.
  for (const plugin of found) plugin.metadata();
  return found;
}

function isPlugin(value: unknown): value is Plugin {
  if (typeof value !== 'object' || value === null || !('kind' in value)) return false;
  return (value.kind === 'resource' || value.kind === 'fence') && 'perform' in value;
}

function keyOf(plugin: Plugin): string {
  return plugin.kind === 'fence'
    ? `stonith:${plugin.name}`
    : `ocf:${plugin.provider}:${plugin.name}`;
}

function finishingTickets(): readonly number[] {
  return [...underWay].flatMap(([ticket, { isFinishing }]) => (isFinishing ? [ticket] : []));
}

async function perform(ticket: number, job: PluginJob, mark: string): Promise<void> {
  const cancellation = new PluginCancellation();
  underWay.set(ticket, cancellation);
  const plugin = plugins.get(job.plugin);
  const transcript = new PluginTranscript();
  cancellation.signal.addEventListener('abort', () => {
    transcript.noteRunningCommands();
  });
  const watched = new DeclaredProcesses();
  const world = cancellation.guard({
    ...transcript.record(worldFor(plugin, job, mark, cancellation.signal)),
    ...(job.kind === 'resource' && { watchProcess: watched.add }),
  });
  const answer = await performWith(plugin, job, world).catch((cause: unknown): PluginAnswer => ({
    code: 1,
    reason: errorMessage(cause),
    output: '',
  }));
  underWay.delete(ticket);
  const output = job.kind === 'resource' && answer.output === '' ? transcript.text : answer.output;
  // An agent in plain JavaScript may return anything.
  const reason = typeof answer.reason === 'string' ? answer.reason : '';
  say({ kind: 'done', ticket, answer: { ...answer, reason, output, watched: watched.all } });
}

function worldFor(
  plugin: Plugin | undefined,
  job: PluginJob,
  mark: string,
  signal: AbortSignal,
): AgentContext {
  const mask = (text: string): string =>
    plugin?.kind === 'resource' && job.kind === 'resource'
      ? agentSecretMask(plugin, job, job.secretNames)(text)
      : text;
  const logDirectory = env['HOLDFAST_RESOURCE_LOG_DIR'];
  const commandEnv = { ...env, ...operationEnvironment(job), [AGENT_RUN_MARK]: mark };
  const hosted = hostAgentContext(processHost, {
    signal,
    env: commandEnv,
    stateFolder,
    log: (severity, text) => {
      say({ kind: 'log', severity, text: mask(text) });
    },
  });
  const context = withDirectTools(hosted, commandEnv);
  return logDirectory === undefined ? context : { ...context, logDirectory };
}

/** Returns the environment variables that `crm_attribute` and similar tools expect from the calling agent. */
function operationEnvironment(job: PluginJob): Readonly<Record<string, string>> {
  if (job.kind === 'fence') return {};
  const told: Record<string, string> = { OCF_RESOURCE_INSTANCE: job.resource };
  for (const [name, value] of Object.entries(job.parameters))
    if (name.startsWith('CRM_meta_')) told[`OCF_RESKEY_${name}`] = value;
  return told;
}

async function performWith(
  plugin: Plugin | undefined,
  job: PluginJob,
  world: AgentContext,
): Promise<PluginAnswer> {
  if (plugin?.kind === 'resource' && job.kind === 'resource')
    return performTraced(plugin, job, world, { write: appendTrace, secretNames: job.secretNames });
  if (plugin?.kind === 'fence' && job.kind === 'fence') {
    const { code, output } = await plugin.perform(job.given, world);
    return { code, reason: '', output };
  }
  return { code: 1, reason: `unknown plugin ${job.plugin}`, output: '' };
}
