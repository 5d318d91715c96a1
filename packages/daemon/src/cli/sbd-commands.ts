/** `holdfast sbd …`: initializes, inspects and writes to shared disks in SBD format. */
import { hostname } from 'node:os';
import { createInterface } from 'node:readline/promises';
import { fail, formatDuration, milliseconds, ok, parseDuration, type Result } from '@holdfast/base';
import {
  createSbdDisk,
  writeSlotMessage,
  isSbdFencingMessage,
  openSbdDisk,
  type SbdDisk,
  type SbdTimes,
  type SbdMessage,
  SBD_MESSAGES,
} from '@holdfast/sbd';
import { impossibleTimes, splitWatchdogDisks } from '@holdfast/watchdog';
import { HOLDFASTD_EXIT } from './exit.ts';
import { pathsUnder } from '../config/paths.ts';
import { readWatchdogFile } from '../config/watchdog-file.ts';

export type HoldfastSbdOptions = {
  readonly root: string;
  readonly devices: readonly string[];
  readonly watchdog: string | undefined;
  readonly msgwait: string | undefined;
  readonly isForced: boolean;
};

/** A failed or refused command: its exit code and error message. */
type Trouble = { readonly code: number; readonly sentence: string };
type Done = Result<string, Trouble>;

/** Runs one command, prints its output and returns the exit code. */
export async function runHoldfastSbd(
  words: readonly string[],
  options: HoldfastSbdOptions,
  say: (sentence: string) => void,
): Promise<number> {
  const disks = disksOf(options);
  const done = disks.ok ? await perform(words, disks.value, options) : disks;
  if (done.ok) {
    process.stdout.write(done.value);
    return HOLDFASTD_EXIT.ok;
  }
  say(done.fault.sentence);
  return done.fault.code;
}

function trouble(code: number, sentence: string): Result<never, Trouble> {
  return fail({ code, sentence });
}

function disksOf({ root, devices }: HoldfastSbdOptions): Result<readonly string[], Trouble> {
  if (devices.length > 0) return ok(devices.flatMap(splitWatchdogDisks));
  const file = pathsUnder(root, undefined).guard;
  const read = readWatchdogFile(file);
  if (!read.ok) return trouble(HOLDFASTD_EXIT.config, read.fault);
  const disks = read.value?.disks ?? [];
  if (disks.length > 0) return ok(disks);
  return trouble(
    HOLDFASTD_EXIT.usage,
    `no disk specified; use --device DISK, or set SBD_DEVICE=DISK in ${file}`,
  );
}

function perform(
  [command = '', node = '', word = '', ...more]: readonly string[],
  disks: readonly string[],
  options: HoldfastSbdOptions,
): Promise<Done> {
  const count = [node, word, ...more].filter((each) => each !== '').length;
  switch (`${command} ${count}`) {
    case 'create 0':
      return create(disks, options);
    case 'allocate 1':
      return onEach(disks, async (disk) => {
        const slot = await disk.allocate(node);
        return slot.ok ? ok(`${disk.path}: ${node} has slot ${slot.value.index}\n`) : slot;
      });
    case 'list 0':
      return onEach(disks, list);
    case 'dump 0':
      return onEach(disks, (disk) => Promise.resolve(ok(dump(disk))));
    case 'message 2':
      return message(disks, node, word, options);
    default: {
      const given = `sbd ${[command, node, word, ...more].join(' ').trim()}`;
      const text = `"${given}" is not a valid command; see holdfast --help`;
      return Promise.resolve(trouble(HOLDFASTD_EXIT.usage, text));
    }
  }
}

/** Returns the timeouts for a new disk. Timeouts that are not specified use SBD's defaults. */
function timesOf(options: HoldfastSbdOptions): Result<SbdTimes, string> {
  const watchdog = parseDuration(options.watchdog ?? '5s');
  if (!watchdog.ok) return fail(`--watchdog ${watchdog.fault.text}: not a valid duration`);
  const watchdogMs = watchdog.value;
  const msgwait = parseDuration(options.msgwait ?? `${2 * watchdogMs}ms`);
  if (!msgwait.ok) return fail(`--msgwait ${msgwait.fault.text}: not a valid duration`);
  const msgwaitMs = msgwait.value;
  if (watchdogMs % 1000 !== 0 || msgwaitMs % 1000 !== 0 || watchdogMs < 2000)
    return fail(
      'disk timeouts must be whole seconds, and the watchdog timeout must be at least 2 seconds',
    );
  const [impossible] = impossibleTimes({ watchdogMs, msgwaitMs });
  if (impossible !== undefined) return fail(impossible);
  return ok({ watchdogMs, msgwaitMs, allocateMs: milliseconds(2000), loopMs: milliseconds(1000) });
}

async function create(disks: readonly string[], options: HoldfastSbdOptions): Promise<Done> {
  const times = timesOf(options);
  if (!times.ok) return trouble(HOLDFASTD_EXIT.usage, times.fault);
  const question = `this will overwrite the beginning of ${disks.join(', ')}, destroying any data there`;
  if (!(await isMeant(question, options))) return notMeant(question);
  const said: string[] = [];
  for (const path of disks) {
    const made = await createSbdDisk(path, times.value);
    if (!made.ok) return trouble(HOLDFASTD_EXIT.io, made.fault);
    said.push(
      `${path}: ready; watchdog ${formatDuration(times.value.watchdogMs)}, msgwait ${formatDuration(times.value.msgwaitMs)}\n`,
    );
  }
  return ok(said.join(''));
}

async function message(
  disks: readonly string[],
  node: string,
  given: string,
  options: HoldfastSbdOptions,
): Promise<Done> {
  const word = SBD_MESSAGES.find((each) => each === given);
  if (word === undefined)
    return trouble(
      HOLDFASTD_EXIT.usage,
      `${given} is not a valid message; expected one of ${SBD_MESSAGES.join(', ')}`,
    );
  const question = `this will fence ${node} immediately, killing everything that is running on it`;
  if (isSbdFencingMessage(word) && !(await isMeant(question, options))) return notMeant(question);
  const sent = await writeSlotMessage(disks, node, { word, from: hostname() });
  return sent.ok ? ok(`${node}: ${outcome(word)}\n`) : trouble(HOLDFASTD_EXIT.io, sent.fault);
}

function outcome(word: SbdMessage): string {
  return isSbdFencingMessage(word)
    ? `${word}: the node has read the message, or its watchdog has reset it`
    : `${word}: written`;
}

async function isMeant(question: string, { isForced }: HoldfastSbdOptions): Promise<boolean> {
  if (isForced) return true;
  if (!process.stdin.isTTY) return false;
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  const answer = await terminal.question(`${question}. Continue (y/n)? `);
  terminal.close();
  return /^y(es)?$/i.test(answer.trim());
}

function notMeant(question: string): Result<never, Trouble> {
  return trouble(HOLDFASTD_EXIT.refused, `${question}; nothing was done. Use --force to proceed`);
}

async function onEach(
  disks: readonly string[],
  tell: (disk: SbdDisk) => Promise<Result<string, string>>,
): Promise<Done> {
  const said: string[] = [];
  for (const path of disks) {
    const disk = await openSbdDisk(path);
    if (!disk.ok) return trouble(HOLDFASTD_EXIT.io, disk.fault);
    const told = await tell(disk.value);
    await disk.value.close();
    if (!told.ok) return trouble(HOLDFASTD_EXIT.io, told.fault);
    said.push(told.value);
  }
  return ok(said.join(''));
}

/** Lists the slots as tab-separated lines: index, node name, message and sender. */
async function list(disk: SbdDisk): Promise<Result<string, string>> {
  const slots = await disk.slots();
  if (!slots.ok) return slots;
  const lines = slots.value.map(({ index, name, mail }) =>
    [index, name, mail?.word ?? 'unknown', mail?.from ?? ''].join('\t'),
  );
  return ok(lines.map((line) => `${line}\n`).join(''));
}

function dump({ path, header }: SbdDisk): string {
  const uuid = Buffer.from(header.uuid).toString('hex');
  const rows: readonly [string, string | number][] = [
    ['disk', path],
    ['format', `${header.version}.${header.minor}`],
    ['uuid', uuid.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')],
    ['slots', header.slots],
    ['sector', `${header.sectorBytes} bytes`],
    ['watchdog', formatDuration(header.watchdogMs)],
    ['allocate', formatDuration(header.allocateMs)],
    ['loop', formatDuration(header.loopMs)],
    ['msgwait', formatDuration(header.msgwaitMs)],
  ];
  return rows.map(([name, value]) => `${name.padEnd(9)} ${value}\n`).join('');
}
