/** Checks a command line: its program, the programs and scripts that it runs, and the files that they mention. */
import { basename, dirname, resolve } from 'node:path';
import { identifiesService, isInterpreter, isWrapper } from '@holdfast/base';
import { checkId } from './accounts.ts';
import { checkDirectory, checkFile } from './files.ts';
import type { Inspection } from './inspection.ts';
import type { Launch } from './launch.ts';
import { guessModules, type Script } from './modules.ts';
import { guessNginxConfiguration } from './nginx.ts';
import { checkProgram, type FoundProgram } from './programs.ts';
import { guessPaths, guessStateDirectories, noteText } from './references.ts';
import {
  isScriptTooLong,
  isShell,
  parseAssignments,
  type ShellCommand,
  shellCommands,
} from './shell-text.ts';
import { pathsIn } from './summaries.ts';

const CREATOR =
  /^(mkdir|install|touch|cp|ln|mv|rm|tee|mount|mkfifo|rsync|openssl|chown|chgrp|chmod)$/;
const SHELL_ONLY =
  /^(echo|printf|set|unset|trap|exit|return|umask|ulimit|wait|read|shift|case|esac|for|fi|done|true|false|kill|:|\})$/;
const PACKAGED = /^(\/usr)?\/s?bin\//;

/** The configuration files that are not named after their programs. */
const DEFAULT_FILES: ReadonlyMap<string, readonly string[]> = new Map([
  [
    'apachectl',
    ['/etc/apache2/apache2.conf', '/etc/apache2/ports.conf', '/etc/apache2/sites-enabled/*'],
  ],
  ['httpd', ['/etc/httpd/conf/httpd.conf', '/etc/httpd/conf.d/*.conf']],
  [
    'start_apache2',
    ['/etc/apache2/httpd.conf', '/etc/apache2/listen.conf', '/etc/apache2/vhosts.d/*.conf'],
  ],
  ['mariadbd', ['/etc/my.cnf', '/etc/my.cnf.d/*.cnf', '/etc/mysql/my.cnf', '/etc/mysql/*.d/*.cnf']],
  ['mysqld', ['/etc/my.cnf', '/etc/my.cnf.d/*.cnf', '/etc/mysql/my.cnf', '/etc/mysql/*.d/*.cnf']],
  ['dockerd', ['/etc/docker/daemon.json']],
  ['named', ['/etc/named.conf', '/etc/bind/named.conf']],
  ['rpc.nfsd', ['/etc/exports']],
  ['smbd', ['/etc/samba/smb.conf']],
]);

/** `isInner` is set for a command in a script, which is not examined further if it belongs to the distribution. */
type Call = Launch & { readonly isInner?: boolean };

export async function checkCommand(
  inspection: Inspection,
  words: readonly string[],
  launch: Call,
): Promise<void> {
  const [name = '', ...args] = words;
  const program = await checkProgram(inspection, name, launch);
  const base = basename(name);
  if (launch.isInner !== true) noteText(inspection, words.join(' '), words.join(' '));
  if (CREATOR.test(base)) await noteCreated(inspection, words, launch);
  if (program !== undefined) await searchProgram(inspection, name, program, launch);
  if (isWrapper(base)) await guessWrapped(inspection, args, launch);
  else if (isInterpreter(base))
    await checkInterpreted(inspection, program?.path ?? name, args, launch);
  else await guessArguments(inspection, args, launch);
}

/** Other scripts are programs, which may differ during a rolling update. */
function isStartScript(path: string, interpreter = ''): boolean {
  return isShell(interpreter) && !/^\/(usr\/(?!local\/)|s?bin\/|lib\/)/.test(path);
}

async function searchProgram(
  inspection: Inspection,
  name: string,
  { path, interpreter }: FoundProgram,
  launch: Call,
): Promise<void> {
  if (launch.isMain === true && identifiesService(path)) inspection.packaged.add(path);
  if (launch.isInner === true && PACKAGED.test(path)) return;
  await inspection.record(path, isStartScript(path, interpreter), name.includes('/') ? path : name);
  if (interpreter !== undefined) await searchScriptFile(inspection, path, interpreter, launch);
}

/** Checks the main command of a service, and what it may read without being told to. */
export async function checkServiceCommand(
  inspection: Inspection,
  words: readonly string[],
  launch: Launch,
): Promise<void> {
  const [program = ''] = words;
  inspection.main ??= { program, launch };
  await checkCommand(inspection, words, { ...launch, isMain: true });
  const own = Object.entries(launch.env).filter(
    ([name, value]) => name !== 'PATH' && value !== inspection.host.env[name],
  );
  const values = own.map(([, value]) => value).join('\n');
  noteText(inspection, 'environment', values);
  await guessPaths(inspection, pathsIn(values), launch);
  const name = basename(program);
  const defaults = DEFAULT_FILES.get(name) ?? [`/etc/${name}.conf`, `/etc/${name}/${name}.conf`];
  if (!words.some((word) => word.endsWith('.conf'))) await guessPaths(inspection, defaults, launch);
  if (name === 'nginx') await guessNginxConfiguration(inspection);
  if (identifiesService(name)) await guessStateDirectories(inspection, name);
}

function guessArguments(
  inspection: Inspection,
  args: readonly string[],
  launch: Launch,
): Promise<void> {
  const paths = args.flatMap((word) => {
    const value = word.replace(/^-[\w.-]+=/, '');
    const isPath = /^\/[^:,$%]+$|^\.\/|^\w[\w/-]*\.[a-z]+$/.test(value);
    return isPath ? resolve(launch.directory, value) : pathsIn(word.replaceAll(/:(?=\/\w)/g, ' '));
  });
  return guessPaths(inspection, paths, launch);
}

async function noteCreated(
  inspection: Inspection,
  [name = '', ...args]: readonly string[],
  launch: Launch,
): Promise<void> {
  const isDirectory = name.endsWith('mkdir') || args.includes('-d');
  const isCopy = !isDirectory && /\b(cp|ln|install|rsync)$/.test(name);
  for (const word of isCopy ? args.slice(-1) : args.filter((each) => !each.startsWith('-'))) {
    const path = resolve(launch.directory, word);
    if (word.includes('$')) inspection.createsDirectories ||= isDirectory;
    else if (name.endsWith('mount'))
      await inspection.paths.exclude(path, 'is mounted by the start');
    else if (/\b(ch\w+|install)$/.test(name)) inspection.reowned.add(path);
    if (!/\bch\w+$/.test(name)) inspection.created.add(path);
  }
}

/** A wrapper's options are not known, so every argument is tried as the program. */
async function guessWrapped(
  inspection: Inspection,
  args: readonly string[],
  outer: Call,
): Promise<void> {
  const launch = { ...outer, env: { ...outer.env, ...parseAssignments(args) } };
  for (const [index, word] of args.entries()) {
    if (/^-|^\w+=|^\d+$/.test(word)) continue;
    const before = args[index - 1] ?? '';
    const check = (): Promise<unknown> => checkProgram(inspection, word, launch);
    if (/^(-u|--user)$/.test(before))
      await inspection.guess(`user ${word}`, () => checkId(inspection, 'user', word));
    else if (before === '-c') await searchShellScript(inspection, word, launch);
    else if ((await inspection.trial(check)).length > 0)
      await inspection.guess(`program ${word}`, check);
    else {
      await guessCommand(inspection, args.slice(index), launch);
      return;
    }
  }
}

async function guessCommand(
  inspection: Inspection,
  words: readonly string[],
  launch: Call,
): Promise<void> {
  const [name = ''] = words;
  if (!inspection.isFirstVisit(`command ${words.join(' ')}`)) return;
  // The digest of the key is published, so the key leaves out the arguments that may be passwords.
  const key = `command ${name} ${words.filter((word) => /^\/|^[\w./-]+\.[a-z]+$/.test(word)).join(' ')}`;
  await inspection.guess(`program ${name}`, () => checkProgram(inspection, name, launch));
  await inspection.guess(key, () => checkCommand(inspection, words, launch));
}

async function checkInterpreted(
  inspection: Inspection,
  interpreter: string,
  args: readonly string[],
  launch: Launch,
): Promise<void> {
  const at = args.findIndex((word) => !word.startsWith('-'));
  const [option = '', operand = ''] = [args[at - 1], args[at]];
  const { directory } = launch;
  const isInline = /^-\w*c$/.test(option) || (option === '-e' && !isShell(interpreter));
  const isFile =
    /\.(sh|py|pl|rb|[cm]?js|php|lua|jar)$/.test(operand) ||
    (at === 0 && !interpreter.endsWith('java'));
  if (isInline) await searchScript(inspection, { interpreter, directory, text: operand }, launch);
  else if (option === '-m')
    await guessModules(inspection, { interpreter, directory, text: `import ${operand}` }, launch);
  else if (isFile && !/[$:*]/.test(operand)) {
    await checkScriptFile(inspection, resolve(directory, operand), interpreter, launch);
  }
  await guessArguments(inspection, args.slice(isInline ? at + 1 : 0), launch);
}

async function checkScriptFile(
  inspection: Inspection,
  path: string,
  interpreter: string,
  launch: Launch,
): Promise<void> {
  // Node.js also accepts a directory, and a name without its extension.
  if (/node(js)?$/.test(interpreter))
    await inspection.guess(`script ${path}`, () => inspection.find('file', path));
  else await checkFile(inspection, path, launch.account);
  await searchScriptFile(inspection, path, interpreter, launch);
}

async function searchScriptFile(
  inspection: Inspection,
  path: string,
  interpreter: string,
  launch: Launch,
): Promise<void> {
  const text = await inspection.text(path);
  if (launch.isMain === true) inspection.packaged.add(path);
  if ([...inspection.files.values()].every((file) => file.path !== path))
    await inspection.record(path, isStartScript(path, interpreter));
  if (text !== undefined && noteText(inspection, path, text))
    await searchScript(inspection, { interpreter, directory: dirname(path), text }, launch);
}

async function searchScript(inspection: Inspection, script: Script, launch: Launch): Promise<void> {
  const { interpreter, directory, text } = script;
  if (isShell(interpreter)) {
    await searchShellScript(
      inspection,
      text.replace(/\$\(dirname "?\$0"?\)/g, () => directory),
      launch,
    );
    return;
  }
  inspection.createsDirectories ||= /mkdir|makedirs|make_path/.test(text);
  await guessModules(inspection, script, launch);
  await guessPaths(inspection, pathsIn(text), launch);
}

async function searchShellScript(
  inspection: Inspection,
  text: string,
  launch: Launch,
): Promise<void> {
  if (isScriptTooLong(text))
    inspection.cannotTell('a shell script is too long to be examined completely');
  const optional = new Set<string>();
  let { directory } = launch;
  const commands = shellCommands(text, launch.env);
  for (const command of commands) {
    const { words, env, isOptional } = command;
    const [name = '', first = ''] = words;
    const isMain = launch.isMain === true && (command.isExec || command === commands.at(-1));
    const inner = { ...launch, env, directory, isMain, isInner: true };
    if (name === 'cd') directory = resolve(directory, first);
    if (CREATOR.test(basename(name))) await noteCreated(inspection, words, inner);
    if (isOptional) for (const word of words.slice(1)) optional.add(word);
    else if (!optional.has(name)) {
      const needed = words.filter((word) => !word.startsWith('/') || !optional.has(word));
      await guessShellCommand(inspection, { ...command, words: needed }, inner);
    }
  }
}

async function guessShellCommand(
  inspection: Inspection,
  { words, outputs }: ShellCommand,
  launch: Call,
): Promise<void> {
  const [name = '', ...args] = words;
  const written = pathsIn(outputs.join(' '));
  for (const path of written) inspection.outputs.add(path);
  await guessPaths(inspection, written, launch);
  if (name === 'cd') {
    const path = resolve(launch.directory, ...args);
    await inspection.guess(`cd ${path}`, () => checkDirectory(inspection, path, launch.account));
  } else if (/^(\.|source|test|\[\[?)$/.test(name)) await guessArguments(inspection, args, launch);
  else if (/^[\w./@+-]+$/.test(name) && !SHELL_ONLY.test(name))
    await guessCommand(inspection, words, launch);
}
