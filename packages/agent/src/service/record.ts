/** Reads the recorded state of a service: its PID file, its keeper's state file, and its known processes. */
import { currentOrigin, isFromElsewhere } from '../identity.ts';
import { formatProcessId, parseProcessId, type ProcessId } from '../process-table.ts';
import { type ServiceLookup, type ServiceLookupContext, serviceStateFile } from './process.ts';

export type KeeperRecord = {
  readonly keeper: ProcessId | undefined;
  /** The service's first process, or that process's successor if the program has daemonized. */
  readonly main: ProcessId | undefined;
  readonly session: number | undefined;
  /** The inode of the output pipe. */
  readonly pipe: string | undefined;
  readonly cgroup: string | undefined;
  /** The reason why the program could not be executed. */
  readonly error: string | undefined;
  /** The wait(2) status of the main process. `output` holds the last output that the process wrote before it exited. */
  readonly status: number | undefined;
  readonly output: string;
};

export type ServiceRecord = KeeperRecord & {
  /** The process in the PID file, if an agent wrote the file. Release 0.2.0 recorded nothing else. */
  readonly written: ProcessId | undefined;
  /** False if the PID file may have been written before a boot, or by another node on a shared disk. */
  readonly isWrittenHere: boolean;
  /** The PID in the PID file, if the program wrote the file. */
  readonly barePid: number | undefined;
  /** Whether the file contains something other than a PID, which suggests that the configured path is wrong. */
  readonly isPidFileForeign: boolean;
  readonly known: readonly ProcessId[];
};

const OUTPUT_LINES_MAX = 5;
const OUTPUT_CHARACTERS_MAX = 400;

const PYTHON_FRAME =
  /^Traceback \(most recent call last\):$|^ {2}File ".*", line \d+, in .*(\n {4}.*)*/gm;

const SIGNALS = 'HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM'.split(' ');

export async function readServiceRecord(
  context: ServiceLookupContext,
  service: ServiceLookup,
): Promise<ServiceRecord> {
  const { files, system } = context;
  if (system === undefined) return parseRecord(await files.read(service.pidFile), '', '');
  // The processes can be found without these files, so an unreadable one does not fail a stop.
  const read = async (path: string): Promise<string> =>
    (await files.read(path).catch(() => undefined)) ?? '';
  const [pidText, keeperText, membersText] = await Promise.all([
    read(service.pidFile),
    read(serviceStateFile(context, service, 'keeper')),
    read(serviceStateFile(context, service, 'members')),
  ]);
  const isCurrent = (text: string): boolean =>
    !isFromElsewhere(context, /^origin (.*)$/m.exec(text)?.[1]);
  const current = (text: string): string => (isCurrent(text) ? text : '');
  const record = parseRecord(pidText, current(keeperText), current(membersText));
  return {
    ...record,
    isPidFileForeign: record.isPidFileForeign || isOtherNumber(service, record, pidText),
    isWrittenHere:
      hasPrivatePidFile(context, service) && [keeperText, membersText].every(isCurrent),
  };
}

/**
 * Many files begin with a number, such as PG_VERSION. The number is taken for a PID only if it belongs to a recorded
 * process, or is the whole content of a file that has "pid" in its name.
 */
function isOtherNumber(
  { pidFile }: ServiceLookup,
  { barePid, main, known }: ServiceRecord,
  text: string,
): boolean {
  if (barePid === undefined || [main, ...known].some((each) => each?.pid === barePid)) return false;
  return !/pid[^/]*$/i.test(pidFile) || !/^\s*\d+\s*$/.test(text);
}

export function hasPrivatePidFile(
  { stateFolder = '' }: ServiceLookupContext,
  { pidFile }: ServiceLookup,
): boolean {
  return pidFile.startsWith(`${stateFolder}/`);
}

/** Records the processes of a service that has no keeper. The main process must come first. */
export async function writeKnownProcesses(
  context: ServiceLookupContext,
  service: ServiceLookup,
  known: readonly ProcessId[],
): Promise<void> {
  const origin = currentOrigin(context);
  const text =
    known.map(formatProcessId).join('') + (origin === undefined ? '' : `origin ${origin}\n`);
  await context.files
    .write(serviceStateFile(context, service, 'members'), text)
    .catch(() => undefined);
}

/** Describes how the main process ended, with its last output. Returns undefined if that is not recorded. */
export function describeServiceEnd({ status, output }: KeeperRecord): string | undefined {
  if (status === undefined) return undefined;
  const signal = status & 0x7f;
  const name = SIGNALS[signal - 1];
  const how =
    signal === 0
      ? `exit code ${status >> 8}`
      : `signal ${signal}${name === undefined ? '' : ` (SIG${name})`}`;
  const lines = output
    .replaceAll(PYTHON_FRAME, '')
    .split(/[\r\n]+/)
    .map((line) => line.replaceAll(/\x1b\[[\d;]*[A-Za-z]|[\x00-\x1f\x7f]/g, ' ').trim())
    .filter((line) => line !== '');
  return lines.length === 0 ? `${how} and no output` : `${how}: ${summarize(lines)}`;
}

/** Summarizes the last lines of output. Stack frames are dropped, because they would push out the error message. */
function summarize(lines: readonly string[]): string {
  const messages = lines.filter((line) => !/^(at \S.*[\d)]( \{)?|[{}^~]+)$/.test(line));
  const last = (messages.length > 0 ? messages : lines).slice(-OUTPUT_LINES_MAX);
  const error = messages.findLast((line) => /(error|exception|fatal|panic)[:\]]/i.test(line));
  const shown = error === undefined || last.includes(error) ? last : [error, ...last.slice(1)];
  // Drop whole lines from the middle first, because the first and last lines matter most.
  while (shown.length > 2 && shown.join(' | ').length > OUTPUT_CHARACTERS_MAX) shown.splice(1, 1);
  const lineMax = OUTPUT_CHARACTERS_MAX / Math.min(2, shown.length);
  return shown.map((line) => (line.length > lineMax ? shorten(line, lineMax) : line)).join(' | ');
}

/** Truncates the line at a space, because a partial secret would not be recognized and masked. */
function shorten(line: string, lengthMax: number): string {
  return `${line.slice(0, lengthMax).replace(/\S*$/, '')}...`;
}

function parseRecord(
  pidText: string | undefined,
  keeperText: string,
  membersText: string,
): ServiceRecord {
  const text = (name: string): string | undefined =>
    new RegExp(`^${name} (.*)$`, 'm').exec(keeperText)?.[1];
  const error = text('error');
  const written = parseProcessId(pidText);
  const barePid = optionalNumber(/^\s*(\d{1,10})[ \t\r]*(\n|$)/.exec(pidText ?? '')?.[1]);
  return {
    written,
    isWrittenHere: true,
    barePid,
    isPidFileForeign:
      written === undefined && barePid === undefined && /[^\s\0]/.test(pidText ?? ''),
    known: membersText.split('\n').flatMap((line) => parseProcessId(line) ?? []),
    keeper: parseProcessId(text('keeper')),
    main: parseProcessId(text('main')),
    session: optionalNumber(text('session')),
    pipe: text('pipe'),
    cgroup: text('cgroup'),
    error: error === undefined ? undefined : decodeHex(error),
    status: optionalNumber(text('status')),
    output: decodeHex(text('output') ?? ''),
  };
}

function optionalNumber(text: string | undefined): number | undefined {
  return text === undefined ? undefined : Number(text);
}

function decodeHex(hex: string): string {
  const bytes = Uint8Array.from(hex.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16));
  return new TextDecoder().decode(bytes);
}
