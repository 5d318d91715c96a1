/**
 * The command history, saved in `~/.cache/crm/history` between sessions. Commands that contain secrets are not saved.
 */
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { isSecretName, maskSecretsInText } from '@holdfast/base';

/** Readable only by the owner. */
const FILE_MODE = 0o600;
const DIRECTORY_MODE = 0o700;
const COMMANDS_MAX = 1000;

export class ShellHistory {
  readonly sizeMax: number = COMMANDS_MAX;
  /** The commands, newest first. */
  readonly lines: string[];
  readonly #path: string;

  constructor(path: string) {
    this.#path = path;
    this.lines = readCommands(path);
  }

  add(command: string): void {
    const text = command.replace(/\s*\n\s*/g, ' ');
    if (text.trim() === '' || text === this.lines[0]) return;
    this.lines.unshift(text);
    this.lines.splice(COMMANDS_MAX);
    if (mayHoldSecret(text)) return;
    try {
      mkdirSync(dirname(this.#path), { recursive: true, mode: DIRECTORY_MODE });
      appendFileSync(this.#path, `${text}\n`, { mode: FILE_MODE });
    } catch {
      // An unwritable home directory must not make the command fail.
    }
  }
}

/**
 * Detects `passwd=…`, webhook URLs and the ring key, erring on the side of not saving a command. `totem.token` is not
 * a secret.
 */
function mayHoldSecret(text: string): boolean {
  if (/:\/\/\S*[/@]\S|\btotem\.key\b/.test(text)) return true;
  if (/:\/\/\S*[@/]/.test(text) && maskSecretsInText(text) !== text) return true;
  return text.split(/[\s=:,"']+/).some((word) => isSecretName(word) && !/^totem\./.test(word));
}

function readCommands(path: string): string[] {
  try {
    const all = readFileSync(path, 'utf8')
      .split('\n')
      .filter((line) => line !== '');
    const kept = all.slice(-COMMANDS_MAX);
    if (all.length > 2 * COMMANDS_MAX) writeFileSync(path, `${kept.join('\n')}\n`);
    return kept.reverse();
  } catch {
    return [];
  }
}

export function shellHistoryPath(environment: NodeJS.ProcessEnv): string {
  return join(environment['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'crm', 'history');
}
