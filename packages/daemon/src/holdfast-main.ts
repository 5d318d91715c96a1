#!/usr/bin/env node
/**
 * `holdfast`: prepares a node before its daemon runs, by creating the shared key, the shared disks and the command
 * links.
 */
import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { errorMessage, COMMON_TASKS_HELP, formatProgramHelp } from '@holdfast/base';
import { installedVersion } from '@holdfast/base/installation';
import { parseProgramOptions } from '@holdfast/base/options';
import { describeKeyFault, readKeyFile, writeKeyFile } from '@holdfast/datagram-crypto';
import { HOLDFASTD_EXIT } from './cli/exit.ts';
import { HOLDFAST_HELP } from './cli/holdfast-help.ts';
import { pathsUnder } from './config/paths.ts';
import { linkTools, standardToolPlaces, unlinkTools } from './tools/links.ts';
import { runHoldfastSbd, type HoldfastSbdOptions } from './cli/sbd-commands.ts';

function say(sentence: string): void {
  process.stderr.write(`holdfast: ${sentence}\n`);
}

type Options = HoldfastSbdOptions & { readonly file: string | undefined };

type Invocation = {
  readonly words: readonly string[];
  readonly options: Options;
  readonly isHelp: boolean;
  readonly isVersion: boolean;
};

/** Parses the arguments and options. Returns an error message if they are invalid. */
function read(argv: readonly string[]): Invocation | string {
  const parsed = parseProgramOptions(
    argv,
    {
      '--root': 'text',
      '--file': 'text',
      '--device': 'text',
      '--watchdog': 'text',
      '--msgwait': 'text',
      '--force': 'flag',
      '--help': 'flag',
      '--version': 'flag',
    },
    { short: { '--device': '-d', '--help': '-h', '--version': '-v' }, hasOperands: true },
  );
  if (!parsed.ok) return parsed.fault;
  const { has, text, texts, operands } = parsed.value;
  const options = {
    root: text('--root') ?? process.env['HOLDFAST_ROOT'] ?? '/',
    file: text('--file'),
    devices: texts('--device'),
    watchdog: text('--watchdog'),
    msgwait: text('--msgwait'),
    isForced: has('--force'),
  };
  return { words: operands, options, isHelp: has('--help'), isVersion: has('--version') };
}

function keygen({ root, file }: Options): number {
  const path = file ?? join(dirname(pathsUnder(root, undefined).configuration), 'authkey');
  const written = writeKeyFile(path);
  if (written.ok) {
    process.stdout.write(`${path}: new key created; copy it to the same path on every node\n`);
    return HOLDFASTD_EXIT.ok;
  }
  say(describeKeyFault(written.fault));
  if (written.fault.kind === 'exists') {
    const there = readKeyFile(path);
    if (!there.ok) say(describeKeyFault(there.fault));
  }
  switch (written.fault.kind) {
    case 'exists':
      return HOLDFASTD_EXIT.exists;
    case 'forbidden':
      return HOLDFASTD_EXIT.permission;
    case 'absent':
    case 'disk':
    case 'readable-by-others':
    case 'wrong-length':
    case 'short-text':
      return HOLDFASTD_EXIT.io;
  }
}

/** Changes the links in `given`, or in the standard directories if it is undefined. */
function changeToolLinks(action: 'link' | 'unlink', given: string | undefined): number {
  const places = given === undefined ? standardToolPlaces() : [[given, undefined] as const];
  try {
    for (const [directory, names] of places) {
      if (action === 'link' && given === undefined) mkdirSync(directory, { recursive: true });
      const { changed, others } = (action === 'link' ? linkTools : unlinkTools)(directory, names);
      const shown = changed.length === 0 ? 'nothing' : changed.join(', ');
      process.stdout.write(`${directory}: ${action === 'link' ? 'linked' : 'removed'} ${shown}\n`);
      if (others.length > 0)
        say(`${directory}: skipped files that do not belong to Holdfast: ${others.join(', ')}`);
    }
    return HOLDFASTD_EXIT.ok;
  } catch (cause) {
    say(errorMessage(cause));
    return HOLDFASTD_EXIT.io;
  }
}

function runTools([action, directory, ...more]: readonly string[]): number {
  if ((action === 'link' || action === 'unlink') && more.length === 0)
    return changeToolLinks(action, directory);
  say('expected holdfast tools link or holdfast tools unlink, optionally followed by a directory');
  return HOLDFASTD_EXIT.usage;
}

async function main(): Promise<number> {
  const given = read(process.argv.slice(2));
  if (typeof given === 'string') {
    say(`${given} (see holdfast --help)`);
    return HOLDFASTD_EXIT.usage;
  }
  if (given.isHelp) {
    process.stdout.write(`${COMMON_TASKS_HELP}\n${formatProgramHelp(HOLDFAST_HELP)}`);
    return HOLDFASTD_EXIT.ok;
  }
  if (given.isVersion) {
    process.stdout.write(`holdfast ${installedVersion()}\n`);
    return HOLDFASTD_EXIT.ok;
  }
  const [command = '', ...more] = given.words;
  if (command === 'keygen' && more.length === 0) return keygen(given.options);
  if (command === 'tools') return runTools(more);
  if (command === 'sbd') return runHoldfastSbd(more, given.options, say);
  const problem =
    command === '' ? 'no command given' : `unknown command "${given.words.join(' ')}"`;
  say(`${problem}; valid commands are keygen, tools and sbd (see holdfast --help)`);
  return HOLDFASTD_EXIT.usage;
}

process.exitCode = await main();
