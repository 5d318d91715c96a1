/** Checks that every `crm` command and every option that a message recommends exists. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { loadRootLevel } from '#src/commands/levels.js';
import type { ShellCommand, ShellLevel } from '#src/core/level.js';

const ROOT = join(import.meta.dirname, '../../..');
const TOKEN =
  /\/\*.*?\*\/|\/\/[^\n]*|('(?:[^'\\\n]|\\.)*'|"(?:[^"\\\n]|\\.)*"|`(?:[^`\\]|\\.)*`)/gs;
/** Words that follow `crm` or a level name in ordinary sentences. */
const PROSE = /^(and|or|is|to|on|in|as|with|for|of|shell|syntax|commands?|level)$/;

/** Returns the string literals in the source of each package and agent. */
function readLiterals(): readonly { file: string; text: string }[] {
  const directories = ['packages', 'agents'].flatMap((parent) =>
    readdirSync(join(ROOT, parent), { withFileTypes: true })
      .filter((entry) => entry.isDirectory())
      .filter(({ name }) => readdirSync(join(ROOT, parent, name)).includes('src'))
      .map(({ name }) => join(parent, name, 'src')),
  );
  return directories
    .flatMap((directory) =>
      readdirSync(join(ROOT, directory), { recursive: true, encoding: 'utf8' })
        .filter((name) => name.endsWith('.ts') && !/legacy|^reference\//.test(name))
        .map((name) => join(directory, name)),
    )
    .flatMap((file) =>
      [...readFileSync(join(ROOT, file), 'utf8').matchAll(TOKEN)].flatMap(([, text]) =>
        text === undefined ? [] : [{ file, text }],
      ),
    );
}

const literals = readLiterals();
const root = await loadRootLevel();
const levels = new Map<string, ShellLevel>();
for (const [name, { load }] of Object.entries(root.sublevels)) levels.set(name, await load());
const globalOptions = literals
  .filter(({ file }) => file.endsWith('core/global-options.ts'))
  .flatMap(({ text }) => text.match(/--[a-z-]+/g) ?? []);

function optionsOf({ options, usage }: ShellCommand): readonly string[] {
  return options?.map(({ name }) => name) ?? usage.match(/--[a-z-]+/g) ?? [];
}

/** Returns the errors in the `crm` commands that a text contains. */
function checkCommands(text: string): readonly string[] {
  const plain = text
    .replace(/\$\{[^}]*\}?/g, ' X')
    .replace(/ +/g, ' ')
    .replaceAll('\\n', '\n');
  const calls = plain.matchAll(/(?<![\w/.-])crm((?: --[a-z-]+)*) ([a-z][\w-]*)((?: [^\s,;()]+)*)/g);
  return [...calls].flatMap(([call, before = '', first = '', rest = '']) => {
    const words = rest.split(/ (?:crm|or|and|then|to|with) |\. /)[0]?.match(/[\w-]+/g) ?? [];
    const level = levels.get(first);
    const name = level === undefined ? first : words[0];
    if (name === undefined || !/^[a-z]/.test(name) || PROSE.test(name)) return [];
    const command = (level ?? root).commands.find(({ names }) => names.includes(name));
    // The shell itself provides help on every level.
    if (command === undefined) return name === 'help' ? [] : [`${call}: no command ${name}`];
    const given = [...before.split(' '), ...words].filter((word) => /^--./.test(word));
    return given
      .filter((word) => ![...globalOptions, ...optionsOf(command)].includes(word))
      .map((word) => `${call}: no option ${word}`);
  });
}

void t.test('the check finds an unknown command and an unknown option', (t) => {
  t.same(checkCommands('run crm --force cluster join haone --host-key X, then crm status'), []);
  t.match(checkCommands('run crm corosync push --host-key X'), [/no option --host-key/]);
  t.match(checkCommands('run crm fence test X, or crm stats'), [/command test/, /command stats/]);
  t.end();
});

void t.test('every crm command in a message exists and accepts its options', (t) => {
  const mentions = literals.filter(({ text }) => /\bcrm [a-z]/.test(text));
  t.ok(mentions.length > 200, `${mentions.length} messages mention a command`);
  t.same(
    mentions.flatMap(({ file, text }) => checkCommands(text).map((error) => `${file}: ${error}`)),
    [],
  );
  t.end();
});

void t.test('an option that a message recommends on its own belongs to the command', (t) => {
  const advice = /\b(?:use|with|pass|specify|add|repeat) (--[a-z][a-z-]+)/g;
  const all = [root, ...levels.values()].flatMap(({ commands }) => commands.flatMap(optionsOf));
  const errors = literals.flatMap(({ file, text }) => {
    // Code that several commands share can recommend only the options that all of them accept.
    const isShared = /^packages\/(remote\/|crm\/src\/host\/)/.test(file);
    const directory = /^packages\/crm\/src\/commands\/(\w+)/.exec(file)?.[1];
    if (!isShared && directory === undefined) return [];
    const own = levels.get(directory ?? '')?.commands.flatMap(optionsOf) ?? all;
    const known = [...globalOptions, ...(isShared ? [] : own)];
    return [...text.matchAll(advice)].flatMap(([, option = '']) =>
      known.includes(option) ? [] : [`${file}: ${option}`],
    );
  });
  t.same(errors, []);
  t.end();
});

void t.test('only one function suggests the deletion of a constraint', (t) => {
  const files = literals
    .filter(({ text }) => /configure (delete|erase) \$\{/.test(text))
    .map(({ file }) => file);
  t.same(files, ['packages/cib/src/records/protection.ts']);
  t.end();
});
