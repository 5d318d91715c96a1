/** Presents system services as agents: lists them and generates their metadata (C1.9.5, C3). */
import { readdirSync, readFileSync } from 'node:fs';
import { findInitScript, initScriptDirectories, isExecutable } from './init-scripts.ts';
import { HAS_UNIT_FILE, systemdUnitName } from './runner.ts';
import { findSystemctl, systemctlOf } from './unit-commands.ts';
import type { AgentRunnerTools } from '../types.ts';

/** Timeout for systemctl. */
const ANSWER_MS = 10_000;

const UNIT_TYPES = 'service,socket,mount,timer,path';

export type ServiceClass = 'lsb' | 'service' | 'systemd';

export function isServiceClass(name: string | undefined): name is ServiceClass {
  return name === 'lsb' || name === 'service' || name === 'systemd';
}

/** Returns names such as `systemd:nginx` and `lsb:postgresql`, sorted case-insensitively. */
export async function listServices(
  tools: AgentRunnerTools,
  standard: ServiceClass,
  mark: string,
): Promise<readonly string[]> {
  const scripts = standard === 'systemd' ? [] : initScripts(tools.root);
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
): Promise<string | undefined> {
  const script = standard === 'systemd' ? undefined : findInitScript(tools.root, type);
  if (script !== undefined) return scriptMetadata(type, script);
  if (standard === 'lsb') return undefined;
  const unit = systemdUnitName(type);
  const shown = await ask(tools, mark, [
    'show',
    '--property=LoadState',
    '--property=ActiveState',
    '--property=Description',
    '--',
    unit,
  ]);
  const valueOf = (name: string): string =>
    new RegExp(`^${name}=(.*)$`, 'm').exec(shown ?? '')?.[1] ?? '';
  const isThere = HAS_UNIT_FILE.has(valueOf('LoadState')) || valueOf('ActiveState') === 'active';
  return isThere
    ? metadataOf(type, `systemd unit ${unit}`, valueOf('Description'), { monitor: '60s' })
    : undefined;
}

function initScripts(root: string): readonly string[] {
  return initScriptDirectories(root).flatMap((directory) => {
    try {
      return readdirSync(directory).filter(
        (name) => !name.startsWith('.') && isExecutable(`${directory}/${name}`),
      );
    } catch {
      return [];
    }
  });
}

async function unitNames(tools: AgentRunnerTools, mark: string): Promise<readonly string[]> {
  const words = ['list-unit-files', '--no-legend', '--no-pager', `--type=${UNIT_TYPES}`];
  const listed = (await ask(tools, mark, words)) ?? '';
  return listed
    .split('\n')
    .map((line) => (line.trim().split(/\s+/)[0] ?? '').replace(/\.service$/, ''))
    .filter((name) => name !== '');
}

/** Runs systemctl and returns its output, or undefined if it is not installed or fails. */
function ask(
  tools: AgentRunnerTools,
  mark: string,
  words: readonly string[],
): Promise<string | undefined> {
  const path = findSystemctl(tools);
  if (path === undefined) return Promise.resolve(undefined);
  return new Promise((resolve) => {
    const child = systemctlOf(
      tools,
      path,
      mark,
    )(words, ({ how, stdout }) => {
      clearTimeout(timer);
      resolve(how.kind === 'exited' && how.code === 0 ? stdout : undefined);
    });
    const timer = setTimeout(child.kill, ANSWER_MS);
  });
}

/** Generates metadata from the LSB header block of an init script. */
function scriptMetadata(name: string, path: string): string {
  let text = '';
  try {
    text = readFileSync(path, 'utf8');
  } catch {
    // An unreadable script may still be executable.
  }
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
  return metadataOf(name, title, description.join('\n'), { monitor: '15s' });
}

function metadataOf(
  name: string,
  short: string,
  long: string,
  { monitor }: { readonly monitor: string },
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
    action('start', time),
    action('stop', time),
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
