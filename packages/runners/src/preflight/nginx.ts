/**
 * Checks the configuration of nginx, because `nginx -t` creates files. There is one guess for each kind of directive,
 * so a value or a file that only the standby has is checked too.
 */
import { dirname, resolve } from 'node:path';
import { checkAccess, checkAccount, checkId } from './accounts.ts';
import { checkOutputFile, expandPattern } from './files.ts';
import type { Inspection } from './inspection.ts';
import { checkLocalAddress } from './network.ts';

type Directive = readonly string[];
type Check = (inspection: Inspection, value: string) => Promise<unknown>;

const TOKEN = /#.*|"(?:\\[^]|[^"\\])*"|'(?:\\[^]|[^'\\])*'|["'{};]|(?:\\[^]|\$\{|[^\s{;])+/g;
const PLAIN_PATH = /^\/[^$*?[\\]*$/;
const SETTING_FILE =
  /ssl_(\w*certificate(_key)?|dhparam|crl|password_file)$|^auth_basic_user_file$/;
const FILES_MAX = 1000;
const ROOTS_MAX = 200;

const CHECKS: readonly (readonly [kind: string, name: RegExp, value: RegExp, check: Check])[] = [
  ['user', /^user$/, /.+/, (inspection, name) => checkId(inspection, 'user', name, false)],
  ['address', /^listen$/, /^\d+(\.\d+){3}(?=:|$)/, checkLocalAddress],
  [
    'output',
    /^(access_log|error_log|pid)$/,
    PLAIN_PATH,
    (inspection, path) => checkOutputFile(inspection, path, undefined),
  ],
  [
    'input',
    /^(include|load_module|ssl_certificate(_key)?)$/,
    PLAIN_PATH,
    (inspection, path) => inspection.find('file', path),
  ],
];

export async function guessNginxConfiguration(inspection: Inspection): Promise<void> {
  const top = [...inspection.texts.keys()].find((name) => /^\/\S*\/nginx\.conf$/.test(name));
  if (top === undefined) {
    // A configuration on a cluster filesystem is the same for all nodes.
    if (!inspection.paths.hasMetExcluded)
      inspection.cannotTell(
        'the configuration of nginx is not examined, because no nginx.conf was found',
      );
    return;
  }
  // Only root can change to the configured user.
  const directives = (await readConfiguration(inspection, top)).filter(
    ([name]) => name !== 'user' || inspection.main?.launch.account === undefined,
  );
  const values = (name: RegExp, value: RegExp): readonly string[] => [
    ...new Set(
      directives.flatMap(([first = '', second = '']) =>
        name.test(first) ? (value.exec(second)?.[0] ?? []) : [],
      ),
    ),
  ];
  for (const path of values(SETTING_FILE, /^[^$:]+$/))
    inspection.listSetting(resolve(dirname(top), path));
  for (const [kind, name, value, check] of CHECKS)
    await inspection.guess(`nginx ${kind}`, async () => {
      for (const each of values(name, value)) await check(inspection, each);
    });
  for (const path of inspection.limited(
    values(/^(root|alias)$/, PLAIN_PATH),
    ROOTS_MAX,
    'directories of nginx',
  ))
    await guessServed(inspection, path, directives);
}

async function guessServed(
  inspection: Inspection,
  path: string,
  directives: readonly Directive[],
): Promise<void> {
  const [, user, ...groups] = directives.find(([name]) => name === 'user') ?? [];
  const state = await inspection.paths.look(path);
  if (state.kind !== 'found' || !state.stats.isDirectory()) return;
  await inspection.aside(() =>
    inspection.guess(`nginx serves ${path}`, async () => {
      await checkAccess(inspection, state, await checkAccount(inspection, user, groups), 'execute');
    }),
  );
}

async function readConfiguration(
  inspection: Inspection,
  top: string,
): Promise<readonly Directive[]> {
  const [paths, all, defects] = [new Set([top]), [] as Directive[], [] as string[]];
  let count = 0;
  for (const path of paths) {
    if ((count += 1) > FILES_MAX) {
      inspection.cannotTell(`only the first ${FILES_MAX} files of nginx are examined`);
      break;
    }
    const text = await inspection.text(path);
    if (text === undefined || inspection.isCreated(path)) continue;
    if (/^[^#\n]*_lua_block/m.test(text)) {
      inspection.cannotTell(`${path} is not examined, because it contains Lua`);
      continue;
    }
    const parsed = parseDirectives(text);
    if (typeof parsed === 'string') {
      defects.push(`${path} has a syntax error: ${parsed}`);
      continue;
    }
    all.push(...parsed);
    for (const [, pattern = ''] of parsed.filter(([name]) => name === 'include'))
      for (const each of await expandPattern(inspection, resolve(dirname(top), pattern)))
        paths.add(each);
  }
  for (const path of paths) inspection.listSetting(path);
  await reportDefects(inspection, defects);
  return all;
}

async function reportDefects(inspection: Inspection, defects: readonly string[]): Promise<void> {
  await inspection.guess('nginx syntax', () => {
    for (const defect of defects) inspection.problem('file-invalid', defect);
  });
  // Unless the files of the active node were understood, the error may be that of this parser.
  for (const defect of defects)
    if (inspection.problems.every(({ message }) => message !== defect))
      inspection.cannotTell(`a file of nginx was not understood: ${defect}`);
}

/** Returns the directives, or a description of the syntax error. */
function parseDirectives(text: string): readonly Directive[] | string {
  const tokens = [...text.matchAll(TOKEN)].flatMap(([token]) =>
    token.startsWith('#') ? [] : token,
  );
  if (tokens.some((token) => /^["']$/.test(token))) return 'a quotation mark is not closed';
  const directives: Directive[] = [];
  const words: string[] = [];
  // The file is treated as one block.
  const blocks: Directive[] = [[]];
  for (const token of [...tokens, '}']) {
    if (token === '{') blocks.push(words.splice(0));
    else if (token === ';') directives.push(asDirective(words.splice(0), blocks));
    else if (token !== '}') words.push(token.replace(/^(["'])(.*)\1$/s, '$2'));
    else if (words.length > 0) return 'a semicolon is missing';
    else if (blocks.pop() === undefined) return 'there are too many closing braces';
  }
  return blocks.length === 0 ? directives : 'a closing brace is missing';
}

/** The entries of a map are data, even if they look like directives. */
function asDirective(words: Directive, blocks: readonly Directive[]): Directive {
  return blocks.some(([name]) => name === 'map') ? [] : words;
}
