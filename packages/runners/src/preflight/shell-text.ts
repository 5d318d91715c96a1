/** Extracts the commands from a shell script. This is an approximation, so its results serve only as guesses. */
import { basename } from 'node:path';

type Variables = Readonly<Record<string, string | undefined>>;

export type ShellCommand = {
  readonly words: readonly string[];
  /** The targets of output redirections. */
  readonly outputs: readonly string[];
  readonly env: Variables;
  /** Whether the script tests the result, and continues after a failure. */
  readonly isOptional: boolean;
  /** Whether the command replaces the shell. */
  readonly isExec: boolean;
};

const TOKEN = /&&|\|\||\d?>>?&?|[;|&()`]|(?:'[^']*'|"(?:[^"\\]|\\.)*"|[^\s;|&()`>'"])+/g;
const SEPARATOR = /^(&&|\|\||[;|&()`])$/;
const KEYWORD = /^(if|elif|then|else|while|until|do|!|\{|exec|export|local|readonly)$/;
const LINES_MAX = 5000;
const LINE_LENGTH_MAX = 20_000;

export function isShell(program: string): boolean {
  return /^(ba|da|k|z|a)?sh$/.test(basename(program));
}

/** Leaves unknown variables as they are. */
export function expandVariables(text: string, env: Variables): string {
  const value = (all: string, plain?: string, braced?: string, fallback?: string): string =>
    env[plain ?? braced ?? ''] ?? fallback ?? all;
  return text.replace(/\$(?:(\w+)|\{(\w+)(?::?[-=]([^}]*))?\})/g, value).slice(0, LINE_LENGTH_MAX);
}

export function unquote(word: string): string {
  return word.replace(/'([^']*)'|"((?:[^"\\]|\\.)*)"/g, '$1$2');
}

/** Splits a list of words, and removes their quotes. */
export function splitWords(text: string): readonly string[] {
  return (text.match(/(?:'[^']*'|"(?:[^"\\]|\\.)*"|\S)+/g) ?? []).map(unquote);
}

export function parseAssignments(entries: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    entries.flatMap((entry) => {
      const [, name, value = ''] = /^\s*(?:export )?([A-Za-z_]\w*)=(.*)$/s.exec(entry) ?? [];
      return name === undefined ? [] : [[name, unquote(value.trim())]];
    }),
  );
}

/** Returns true if `shellCommands` leaves out a part of the script. */
export function isScriptTooLong(script: string): boolean {
  const lines = linesOf(script);
  return lines.length > LINES_MAX || lines.some(({ length }) => length > LINE_LENGTH_MAX);
}

function linesOf(script: string): readonly string[] {
  return script.replaceAll('\\\n', ' ').split('\n');
}

export function shellCommands(script: string, initial: Variables): readonly ShellCommand[] {
  const commands: ShellCommand[] = [];
  let env = initial;
  for (const line of linesOf(script).slice(0, LINES_MAX)) {
    const tokens =
      line
        .slice(0, LINE_LENGTH_MAX)
        .replace(/(^|\s)#.*/, '')
        .match(TOKEN) ?? [];
    for (const [part, separator] of splitAtSeparators(tokens)) {
      const all = part.map((token) => expandVariables(unquote(token), env));
      const isTarget = (index: number): boolean => /^\d?>/.test(part[index - 1] ?? '');
      const plain = all.filter((_, index) => !isTarget(index) && !isTarget(index + 1));
      const first = [...plain, ''].findIndex((word) => !KEYWORD.test(word) && !/^\w+=/.test(word));
      if (first > 0) env = { ...env, ...parseAssignments(plain.slice(0, first)) };
      const words = plain.slice(first);
      const isTested =
        separator === '||' ||
        /^(el)?if$/.test(part[0] ?? '') ||
        (separator === '&&' && isTest(words));
      const isOptional = isTested && !/\bexit\b/.test(line);
      const outputs = all.filter((_, index) => isTarget(index));
      commands.push({ words, env, isOptional, outputs, isExec: plain[first - 1] === 'exec' });
    }
  }
  return commands;
}

function isTest([name = '']: readonly string[]): boolean {
  return /^(test|\[\[?|command|which|type)$/.test(name);
}

function splitAtSeparators(
  tokens: readonly string[],
): readonly (readonly [readonly string[], string])[] {
  let from = 0;
  return [...tokens, ';'].flatMap((token, index) => {
    if (!SEPARATOR.test(token)) return [];
    const part = tokens.slice(from, index);
    from = index + 1;
    return part.length === 0 ? [] : [[part, token] as const];
  });
}
