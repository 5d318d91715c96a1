/** A plugin process. It loads its modules once, and runs the actions that the daemon requests. */
import { access } from 'node:fs';
import { Socket } from 'node:net';
import { pathToFileURL } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import {
  type Agent,
  agentSecretMask,
  type FenceAgent,
  hostAgentContext,
  type AgentContext,
  performTraced,
} from '@holdfast/agent';
import { appendTrace, processHost } from '@holdfast/agent/process';
import { errorMessage, type LogSeverity, monotonicNow, redactSecrets } from '@holdfast/base';
import { reduceMemoryUse } from '@holdfast/base/idle-collection';
import { allowSlowConnections } from '@holdfast/base/connections';
import { provideAgentLibrary } from './agent-library.ts';
import { PLUGIN_CHANNEL_FD, readPluginMessages, sendPluginMessage } from './channel.ts';
import type { AgentModule } from './discovery.ts';
import { PluginCancellation } from './cancellation.ts';
import type {
  FromPluginProcess,
  LoadedPlugin,
  PluginAnswer,
  PluginJob,
  PluginSettings,
  ToPluginProcess,
  UnusableModule,
} from './protocol.ts';
import { PLUGIN_PROCESS_TUNING } from './memory.ts';
import { performPreflight } from './preflights.ts';
import { withDirectTools } from './tools.ts';
import { PluginTranscript } from './transcript.ts';
import { DeclaredProcesses } from '../exits/declared-processes.ts';
import { readTextIfPresent } from '../metadata/files.ts';
import { AGENT_RUN_MARK } from '../process/process-tree.ts';
import { withNormalPriority } from '../process/protection.ts';

type Plugin = Agent | FenceAgent;

/** Limits on what a plugin can make the daemon parse and log. */
const LOG_LINES_PER_SECOND_MAX = 500;
const TEXT_LENGTH_MAX = 16_384;
const REJECTION_EVERY_MS = 60_000;
const RECENT_JOBS_MAX = 100;
const HEAP_CHECK_EVERY_MS = 60_000;
/** Matches an import of anything but Node's modules and the agent library. */
const OTHER_IMPORT = /\b(?:from|import|require)[\s(]*['"`](?!node:|@holdfast\/)/;

allowSlowConnections();

const plugins = new Map<string, Plugin>();
/** The operations in progress, by ticket. */
const underWay = new Map<number, PluginCancellation>();
/** The last job of each resource or fence device. A stray error may quote the secrets of any of them. */
const recentJobs = new Map<string, PluginJob>();
let settings: PluginSettings = { stateFolder: '', env: {} };
let logWindow = { from: -Infinity, lines: 0 };
let rejectedAt = -Infinity;

const channel = new Socket({ fd: PLUGIN_CHANNEL_FD });
channel.on('close', exit);
readPluginMessages(
  channel,
  (message) => {
    // The other end is `PluginSupervisor`.
    take(message as ToPluginProcess);
  },
  exit,
);
// A terminal signals the whole process group, and the daemon then needs its plugins to stop the resources.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => undefined);
process.on('uncaughtException', crash);
process.on('unhandledRejection', (cause) => {
  if (monotonicNow() - rejectedAt < REJECTION_EVERY_MS) return;
  rejectedAt = monotonicNow();
  say({ kind: 'rejected', reason: describeStrayError(cause) });
});

/** `process.exit` would wait for file operations, which may be blocked. */
function exit(): void {
  process.kill(process.pid, 'SIGKILL');
}

function crash(cause: unknown): void {
  say({ kind: 'crashed', reason: describeStrayError(cause) });
  exit();
}

function describeStrayError(cause: unknown): string {
  return [...recentJobs.values()]
    .reduce(maskSecrets, errorMessage(cause))
    .slice(0, TEXT_LENGTH_MAX);
}

function maskSecrets(text: string, job: PluginJob): string {
  if (job.kind === 'fence') return redactSecrets(text, job.given);
  const plugin = plugins.get(job.plugin);
  return plugin?.kind === 'resource' ? agentSecretMask(plugin, job, job.secretNames)(text) : text;
}

function remember(job: PluginJob): void {
  const key = job.kind === 'fence' ? JSON.stringify(job.given) : job.resource;
  recentJobs.delete(key);
  recentJobs.set(key, job);
  const [oldest = ''] = recentJobs.keys();
  if (recentJobs.size > RECENT_JOBS_MAX) recentJobs.delete(oldest);
}

function say(message: FromPluginProcess): void {
  sendPluginMessage(channel, message);
}

function log(job: PluginJob, severity: LogSeverity, text: unknown): void {
  if (monotonicNow() - logWindow.from >= 1000) logWindow = { from: monotonicNow(), lines: 0 };
  logWindow.lines += 1;
  if (logWindow.lines <= LOG_LINES_PER_SECOND_MAX) {
    const masked = job.kind === 'fence' ? String(text) : maskSecrets(String(text), job);
    say({ kind: 'log', severity, text: masked.slice(0, TEXT_LENGTH_MAX) });
  } else if (logWindow.lines === LOG_LINES_PER_SECOND_MAX + 1) {
    const warning = `${job.plugin} logs more than ${LOG_LINES_PER_SECOND_MAX} messages per second; the rest are discarded`;
    say({ kind: 'log', severity: 'warning', text: warning });
  }
}

/** An agent in plain JavaScript may return anything. */
function textOf(value: unknown): string {
  return typeof value === 'string' ? value : '';
}

function take(message: ToPluginProcess): void {
  switch (message.kind) {
    case 'perform':
      remember(message.job);
      perform(message.ticket, message.job, message.mark).catch(crash);
      return;
    case 'abort':
      underWay.get(message.ticket)?.cancel();
      return;
    case 'load':
      settings = message.settings;
      hideTuning();
      loadAll(message.modules).catch(crash);
      return;
    case 'ping':
      say({
        kind: 'pong',
        finishing: finishingTickets(),
        residentBytes: process.memoryUsage.rss(),
      });
      return;
  }
}

/** The tuning of this process must not reach a service that a plugin starts with Node's own functions. */
function hideTuning(): void {
  // The first asynchronous call creates the thread pool.
  access('/', () => undefined);
  for (const name of Object.keys(PLUGIN_PROCESS_TUNING))
    if (settings.env[name] === undefined) Reflect.deleteProperty(process.env, name);
}

async function loadAll(modules: readonly AgentModule[]): Promise<void> {
  const broken: UnusableModule[] = [];
  const loaded: LoadedPlugin[] = [];
  if (modules.some(({ version }) => version !== '')) provideAgentLibrary();
  for (const module of modules) {
    const { path } = module;
    say({ kind: 'loading', module });
    try {
      const found = await importPlugins(module);
      if (found.length === 0) broken.push({ path, reason: 'it does not export an agent' });
      loaded.push(...found);
    } catch (cause) {
      // Node's error does not include the line number.
      const hint =
        cause instanceof SyntaxError ? ` (run "node --check ${path}" for the location)` : '';
      const hasImports = OTHER_IMPORT.test((await readTextIfPresent(path)) ?? '');
      broken.push({ path, reason: errorMessage(cause) + hint, hasImports });
    }
  }
  say({ kind: 'ready', plugins: loaded, broken, residentBytes: process.memoryUsage.rss() });
  // V8 would let the young generation grow to 128 MB. Flags are set last because they invalidate Node's code cache.
  setFlagsFromString('--semi-space-growth-factor=1');
  reduceMemoryUse(HEAP_CHECK_EVERY_MS);
}

async function importPlugins(module: AgentModule): Promise<readonly LoadedPlugin[]> {
  const exported: unknown = await import(pathToFileURL(module.path).href);
  const found = Object.values(exported ?? {}).filter(isPlugin);
  const [fault] = found.flatMap(({ definitionFaults = [] }) => definitionFaults);
  if (fault !== undefined) throw new Error(fault);
  return found.map((plugin) => {
    const key = keyOf(plugin);
    if (!plugins.has(key)) plugins.set(key, plugin);
    return { key, metadata: textOf(plugin.metadata()), module };
  });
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
    ...transcript.record(worldFor(job, mark, cancellation.signal)),
    ...(job.kind === 'resource' && { watchProcess: watched.add }),
  });
  const performing =
    job.kind === 'resource' && job.task === 'preflight'
      ? performPreflight(job.resource, cancellation.signal, () =>
          performWith(plugin, job, { ...world, log: () => undefined }),
        )
      : performWith(plugin, job, world);
  const answer = await performing.catch((cause: unknown): PluginAnswer => ({
    code: 1,
    reason: errorMessage(cause),
    output: '',
  }));
  underWay.delete(ticket);
  const output =
    job.kind === 'resource' && answer.output === '' ? transcript.text : textOf(answer.output);
  const reason = textOf(answer.reason);
  say({ kind: 'done', ticket, answer: { ...answer, reason, output, watched: watched.all } });
}

function worldFor(job: PluginJob, mark: string, signal: AbortSignal): AgentContext {
  const { env, stateFolder } = settings;
  const logDirectory = env['HOLDFAST_RESOURCE_LOG_DIR'];
  const commandEnv = { ...env, ...operationEnvironment(job), [AGENT_RUN_MARK]: mark };
  const hosted = hostAgentContext(processHost, {
    signal,
    env: commandEnv,
    stateFolder,
    log: (severity, text) => {
      log(job, severity, text);
    },
  });
  const launch: AgentContext['launch'] = (...args) =>
    withNormalPriority(() => hosted.launch(...args));
  const context = withDirectTools({ ...hosted, launch }, commandEnv);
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
