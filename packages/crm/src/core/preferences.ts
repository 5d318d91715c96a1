/**
 * User preferences. `options` changes them for the session, and they are saved in crm.conf, in the same location that
 * crmsh uses.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import type { CrmShell } from './shell.ts';

export type ShellPreference = {
  readonly name: string;
  /** The allowed values. If absent, any text is allowed. */
  readonly choices?: readonly string[];
  readonly fallback: string;
  readonly help: string;
};

const EDITOR_BEFORE = process.env['VISUAL'];

export const SHELL_PREFERENCES: readonly ShellPreference[] = [
  {
    name: 'manage-children',
    choices: ['always', 'never', 'ask'],
    fallback: 'always',
    help: 'whether changing a group also changes its members; "ask" is treated as "always"',
  },
  {
    name: 'wait',
    choices: ['yes', 'no'],
    fallback: 'no',
    help: 'whether commands wait until the cluster has applied the change',
  },
  {
    name: 'editor',
    fallback: '',
    help: 'the program for "edit"; default: VISUAL or EDITOR',
  },
];

/**
 * crmsh preferences that do not apply to Holdfast. The corresponding behavior is either fixed or selected per run, as
 * with `-D plain`.
 */
export const FORMER_PREFERENCES: readonly string[] = [
  'add-quotes',
  'check-frequency',
  'check-mode',
  'colorscheme',
  'output',
  'pager',
  'skill-level',
  'sort-elements',
  'user',
];

export function shellPreference(
  { preferences }: CrmShell,
  { name, fallback }: ShellPreference,
): string {
  return preferences.get(name) ?? fallback;
}

/** Sets a preference. Returns false if the value is not one of its choices. */
export function setShellPreference(
  shell: CrmShell,
  { name, choices }: ShellPreference,
  value: string,
): boolean {
  if (choices?.includes(value) === false) return false;
  shell.preferences.set(name, value);
  applyPreference(shell, name, value);
  return true;
}

function applyPreference(shell: CrmShell, name: string, value: string): void {
  switch (name) {
    case 'manage-children':
      shell.managesChildren = value !== 'never';
      return;
    case 'wait':
      shell.waits = value === 'yes';
      return;
    case 'editor':
      if (value !== '') process.env['VISUAL'] = value;
      else if (EDITOR_BEFORE === undefined) Reflect.deleteProperty(process.env, 'VISUAL');
      else process.env['VISUAL'] = EDITOR_BEFORE;
      return;
    default:
      return;
  }
}

function userFile(): string {
  return join(process.env['XDG_CONFIG_HOME'] ?? join(homedir(), '.config'), 'crm', 'crm.conf');
}

function hostFile(root: string): string {
  return join(root, 'etc/crm/crm.conf');
}

/** Loads the host's preferences, then the user's. */
export function loadShellPreferences(shell: CrmShell): void {
  for (const path of [hostFile(shell.options.root), userFile()])
    choosePreferences(shell, readConf(path));
}

function choosePreferences(shell: CrmShell, text: string): void {
  const values = readCoreValues(text);
  for (const preference of SHELL_PREFERENCES) {
    const value = values.get(keyOf(preference.name));
    if (value !== undefined) setShellPreference(shell, preference, value);
  }
}

/** Saves the preferences for later sessions, preserving the rest of the file. Returns the file's path. */
export function saveShellPreferences({ preferences }: CrmShell): string {
  const path = userFile();
  const values = new Map([...preferences].map(([name, value]) => [keyOf(name), value]));
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, replaceCoreValues(readConf(path), values));
  return path;
}

function keyOf(name: string): string {
  return name.replaceAll('-', '_');
}

function readConf(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

const SECTION = /^\s*\[(.*?)\]/;
const PAIR = /^\s*([\w-]+)\s*[=:]\s*(.*?)\s*$/;

function readCoreValues(text: string): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  let section = '';
  for (const line of text.split('\n')) {
    section = SECTION.exec(line)?.[1] ?? section;
    const [, key, value] = PAIR.exec(line) ?? [];
    if (section === 'core' && key !== undefined && value !== undefined) values.set(key, value);
  }
  return values;
}

/** Returns the text with these values at the start of its `[core]` section, replacing the old ones. */
export function replaceCoreValues(text: string, values: ReadonlyMap<string, string>): string {
  const fresh = [...values].map(([key, value]) => `${key} = ${value}`);
  const kept: string[] = [];
  let section = '';
  let isWritten = false;
  for (const line of text === '' ? [] : text.replace(/\n$/, '').split('\n')) {
    section = SECTION.exec(line)?.[1] ?? section;
    const key = PAIR.exec(line)?.[1];
    if (section === 'core' && key !== undefined && values.has(key)) continue;
    kept.push(line);
    if (section === 'core' && !isWritten) {
      kept.push(...fresh);
      isWritten = true;
    }
  }
  if (!isWritten) kept.push('[core]', ...fresh);
  return `${kept.join('\n')}\n`;
}
