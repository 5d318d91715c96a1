/** A Compose project with every kind of replicated storage, and an engine that runs its one container. */
import type { Agent, HostSystem } from '@holdfast/agent';
import { type AgentTestHost, createAgentTestHost } from '@holdfast/agent/test-host';
import { ok } from '@holdfast/base';
import { type Call, exportOf } from './internals.ts';

export const PROJECT_FILE = '/opt/shop/compose.yaml';
const PARAMETERS = { file: PROJECT_FILE, project: 'shop', volume_directory: '/srv/shop' };
const CONFIGURATION = {
  name: 'shop',
  services: {
    web: {
      image: 'shop:1',
      volumes: [
        { type: 'volume', source: 'orders', target: '/orders' },
        { type: 'volume', source: '.old+new', target: '/archive' },
        { type: 'volume', target: '/var/cache/shop' },
        { type: 'bind', source: '/opt/shop/data/uploads', target: '/uploads' },
      ],
    },
  },
};
const IMAGE = { RootFS: { Layers: ['sha256:1'] }, Config: { Volumes: { '/var/lib/mysql': {} } } };
const LABELS = { 'com.docker.compose.project': 'shop', 'com.docker.compose.service': 'web' };
const ID = 'a'.repeat(64);
const PID = 50;

export type Engine = { status: 'absent' | 'created' | 'running' | 'exited' };

function respond(engine: Engine, words: readonly string[], override = '{}'): string {
  const has = (word: string): boolean => words.includes(word);
  if (has('realpath')) return `${words.at(-1) ?? ''}\n`;
  if (words.some((each) => each.startsWith('for path'))) return describePaths(words);
  if (!has('docker')) return '';
  if (has('config')) return JSON.stringify(CONFIGURATION);
  if (has('image')) return JSON.stringify([IMAGE]);
  if (has('ps')) return engine.status === 'absent' ? '' : ID;
  if (has('volume')) return `${deviceOf(words.at(-1), override)}\n`;
  if (has('--no-start')) engine.status = 'created';
  if (has('--detach') || has('start')) engine.status = 'running';
  if (has('stop')) engine.status = 'exited';
  const state = { Status: engine.status, StartedAt: '2027-01-01T00:00:00Z' };
  return JSON.stringify([
    { Id: ID, Name: '/shop-web-1', Config: { Labels: LABELS }, State: state },
  ]);
}

function describePaths(words: readonly string[]): string {
  return words
    .filter((each) => each.startsWith('/'))
    .map((path) => `${path}\0${path === PROJECT_FILE ? 'file' : 'directory'}\0`)
    .join('');
}

function deviceOf(volume: string | undefined, override: string): string {
  type Volume = { readonly name: string; readonly driver_opts: { readonly device: string } };
  const { volumes = {} } = JSON.parse(override) as { readonly volumes?: Record<string, Volume> };
  return Object.values(volumes).find(({ name }) => name === volume)?.driver_opts.device ?? '';
}

export async function inspectProject(call: Call): Promise<readonly [unknown, unknown]> {
  const settings = await call('compose#readComposeSettings', PARAMETERS);
  const run = (words: readonly string[]): unknown => ok(respond({ status: 'absent' }, words));
  return [await call('compose#inspectComposeProject', run, settings), settings];
}

export function hostWith(engine: Engine): AgentTestHost {
  const host: AgentTestHost = createAgentTestHost({
    run: (words) =>
      respond(engine, words, [...host.fileTexts].find(([path]) => path.endsWith('.override'))?.[1]),
  });
  return host;
}

/** Runs an action of the checkout's Compose agent, and returns `CODE: REASON`. */
export async function runComposeAgent(
  checkout: string,
  task: string,
  engine: Engine,
  host: AgentTestHost,
): Promise<string> {
  const system: HostSystem = {
    pid: 1,
    list: () => ['1', ...(engine.status === 'running' ? [`${PID}`] : [])],
    read: (path) =>
      ({
        '/proc/self/mountinfo': '1 0 8:1 / / rw - ext4 a rw\n2 1 8:2 / /srv/shop rw - ext4 b rw',
        '/proc/1/stat': `1 (init) S${' 0'.repeat(20)}`,
        [`/proc/${PID}/stat`]: `${PID} (app) S${' 0'.repeat(20)}`,
        [`/proc/${PID}/cgroup`]: `0::/system.slice/docker-${ID}.scope`,
      })[path],
    readLink: () => undefined,
    realPath: (path) => Promise.resolve(path),
    stat: () => Promise.resolve({ size: 0, mtimeMs: 0 }),
  };
  const agent = await exportOf<Agent>(checkout, '../agents/compose/dist/index#agent');
  const request = { task, resource: 'shop-service', parameters: PARAMETERS };
  const { code, reason } = await agent.perform(request, { ...host, system });
  return `${code}: ${reason}`;
}
