/** Presents system services as agents: lists them and generates their metadata (C1.9.5, C3). */
import { type ServiceClass, SYSTEMD_UNIT_TYPES } from '@holdfast/base';
import { initScriptCandidates, initScriptDirectories, locateService } from './init-scripts.ts';
import { HAS_UNIT_FILE } from './unit-properties.ts';
import { systemdProgramCandidates, systemctlOf } from './unit-commands.ts';
import { listExecutables, readTextIfPresent } from '../metadata/files.ts';
import { type AgentQueryOutput, type AgentRunnerTools, QUERY_TIMED_OUT } from '../types.ts';

/** Timeout for systemctl. */
const ANSWER_MS = 10_000;

/** Returns names such as `systemd:nginx` and `lsb:postgresql`, sorted case-insensitively. */
export async function listServices(
  tools: AgentRunnerTools,
  standard: ServiceClass,
  mark: string,
): Promise<readonly string[]> {
  const scripts = standard === 'systemd' ? [] : await initScripts(tools.root);
  const units = standard === 'lsb' ? [] : await unitNames(tools, mark);
  const names = [...new Set([...scripts, ...units])];
  names.sort((a, b) => a.localeCompare(b, 'en', { sensitivity: 'base' }));
  return names.map((name) => `${standard}:${name}`);
}

/** Returns generated metadata for a service, or undefined if it does not exist on this host. */
export async function serviceMetadata(
  tools: AgentRunnerTools,
  standard: ServiceClass,
  type: string,
  mark: string,
): Promise<AgentQueryOutput> {
  const agent = { class: standard, provider: '', type };
  await locateService(tools, agent);
  const unit = tools.units.unitOf(agent);
  const script =
    standard === 'systemd'
      ? undefined
      : tools.programs.lastPath(initScriptCandidates(tools.root, type));
  if (script !== undefined) return scriptMetadata(type, script, unit !== undefined);
  if (unit === undefined) return undefined;
  const shown = await ask(tools, mark, [
    'show',
    '--property=LoadState',
    '--property=ActiveState',
    '--property=Description',
    '--',
    unit,
  ]);
  if (shown === QUERY_TIMED_OUT) return shown;
  const valueOf = (name: string): string =>
    new RegExp(`^${name}=(.*)$`, 'm').exec(shown ?? '')?.[1] ?? '';
  const isThere = HAS_UNIT_FILE.has(valueOf('LoadState')) || valueOf('ActiveState') === 'active';
  return isThere
    ? metadataOf(type, `systemd unit ${unit}`, valueOf('Description'), {
        monitor: '60s',
        isUnit: true,
      })
    : undefined;
}

async function initScripts(root: string): Promise<readonly string[]> {
  const names: string[] = [];
  for (const directory of initScriptDirectories(root))
    names.push(...(await listExecutables(directory)));
  return names;
}

async function unitNames(tools: AgentRunnerTools, mark: string): Promise<readonly string[]> {
  const words = [
    'list-unit-files',
    '--no-legend',
    '--no-pager',
    `--type=${SYSTEMD_UNIT_TYPES.join()}`,
  ];
  const listed = await ask(tools, mark, words);
  if (typeof listed !== 'string') return [];
  return listed
    .split('\n')
    .map((line) => (line.trim().split(/\s+/)[0] ?? '').replace(/\.service$/, ''))
    .filter((name) => name !== '');
}

/** Runs systemctl and returns its output, or undefined if it is not installed or fails. */
async function ask(
  tools: AgentRunnerTools,
  mark: string,
  words: readonly string[],
): Promise<AgentQueryOutput> {
  const path = await tools.programs.search(systemdProgramCandidates(tools, 'systemctl'));
  if (path === undefined) return undefined;
  return new Promise((resolve) => {
    const child = systemctlOf(
      tools,
      path,
      mark,
    )(words, ({ how, stdout }) => {
      clearTimeout(timer);
      if (isLate) resolve(QUERY_TIMED_OUT);
      else resolve(how.kind === 'exited' && how.code === 0 ? stdout : undefined);
    });
    let isLate = false;
    const timer = setTimeout(() => {
      isLate = true;
      child.kill();
    }, ANSWER_MS);
  });
}

/** Generates metadata from the LSB header block of an init script. */
async function scriptMetadata(name: string, path: string, isUnit: boolean): Promise<string> {
  // An unreadable script may still be executable.
  const text = (await readTextIfPresent(path)) ?? '';
  const block = /^### BEGIN INIT INFO$(.*?)^### END INIT INFO$/ms.exec(text)?.[1] ?? '';
  const lines = block.split('\n').map((line) => line.replace(/^#/, ''));
  const short = lines.find((line) => /^\s*Short-Description:/i.test(line)) ?? '';
  const at = lines.findIndex((line) => /^\s*Description:/i.test(line));
  const rest = at < 0 ? [] : lines.slice(at + 1);
  // The description continues on lines that are indented further.
  const end = rest.findIndex((line) => !/^(\t| {2,})\s*\S/.test(line) || /^\s*[\w-]+:/.test(line));
  const long = at < 0 ? [] : [lines[at] ?? '', ...rest.slice(0, end < 0 ? rest.length : end)];
  const valueOf = (line: string): string => line.replace(/^\s*[\w-]+:/, '').trim();
  const description = long.map((line, index) => (index === 0 ? valueOf(line) : line.trim()));
  const title = valueOf(short) === '' ? `init script ${path}` : valueOf(short);
  return metadataOf(name, title, description.join('\n'), { monitor: '15s', isUnit });
}

function metadataOf(
  name: string,
  short: string,
  long: string,
  { monitor, isUnit }: { readonly monitor: string; readonly isUnit: boolean },
): string {
  const action = (task: string, more = ''): string => `    <action name="${task}"${more}/>`;
  const time = ' timeout="100s"';
  return [
    '<?xml version="1.0"?>',
    `<resource-agent name="${escapeXml(name)}" version="1.0">`,
    '  <version>1.1</version>',
    `  <longdesc lang="en">${escapeXml(long === '' ? short : long)}</longdesc>`,
    `  <shortdesc lang="en">${escapeXml(short)}</shortdesc>`,
    '  <parameters/>',
    '  <actions>',
    // A tool that copied an advised timeout into the configuration would override the unit's own.
    action('start', isUnit ? '' : time),
    action('stop', isUnit ? '' : time),
    action('status', time),
    action('monitor', `${time} interval="${monitor}"`),
    action('meta-data', ' timeout="5s"'),
    '  </actions>',
    '</resource-agent>',
    '',
  ].join('\n');
}

function escapeXml(text: string): string {
  return text.replace(/[<>&"]/g, (character) => `&#${character.charCodeAt(0)};`);
}
