/**
 * Parses the file that configures a node's watchdog and shared disks. It uses the syntax and keys of SBD's own
 * configuration file. Every setting either takes effect, is rejected, or produces a warning.
 */
import {
  fail,
  type Milliseconds,
  milliseconds,
  nearestWord,
  ok,
  type Result,
} from '@holdfast/base';
import { readSbdOptions } from './sbd-options.ts';
import { readShellAssignments, type ShellAssignment } from './shell-assignments.ts';

export type WatchdogSettings = {
  /** The path of a device, or the stand-in, which kills processes instead of resetting the machine. */
  readonly device:
    | { readonly kind: 'device'; readonly path: string }
    | { readonly kind: 'stand-in' };
  readonly timeoutMs: Milliseconds;
  /** Up to three shared disks. */
  readonly disks: readonly string[];
  /** Whether a fenced node stays down until its slot is cleared. */
  readonly startsOnlyClean: boolean;
  /** One message, with file and line, for each setting that has no effect. */
  readonly warnings: readonly string[];
};

const DEFAULTS: WatchdogSettings = {
  device: { kind: 'device', path: '/dev/watchdog' },
  timeoutMs: milliseconds(5000),
  disks: [],
  startsOnlyClean: false,
  warnings: [],
};

/** The value of `SBD_WATCHDOG_DEV` that selects the test watchdog. */
const STAND_IN = 'stand-in';

/** With a shorter timeout, an ordinary process stall would reset the machine. */
const TIMEOUT_S_MIN = 2;
const TIMEOUT_S_MAX = 600;
const DISKS_MAX = 3;

/** Returns the changed settings, or an error message that describes the expected value. */
type Reader = (value: string) => Partial<WatchdogSettings> | string;

const READERS: ReadonlyMap<string, Reader> = new Map<string, Reader>([
  ['SBD_WATCHDOG_DEV', readDevice],
  ['SBD_WATCHDOG_TIMEOUT', readTimeout],
  ['SBD_DEVICE', (value) => readDisks(splitWatchdogDisks(value))],
  ['SBD_STARTMODE', readStartMode],
]);

const YES = /^(yes|y|true|on|1)$/i;
const NO = /^(no|n|false|off|0)$/i;

/**
 * Settings whose behavior is fixed. Each has a pattern for the values that agree with that behavior, and a reason that
 * is logged for any other value.
 */
const FIXED: ReadonlyMap<string, readonly [RegExp, string]> = new Map([
  ['SBD_WATCHDOG', [YES, 'the watchdog is always used']],
  ['SBD_PACEMAKER', [YES, "the cluster's state is always taken into account"]],
  ['SBD_SYNC_RESOURCE_STARTUP', [YES, 'resources never start before the watchdog is armed']],
  ['SBD_DELAY_START', [NO, 'a node waits only if it was fenced, and for at most msgwait']],
  [
    'SBD_TIMEOUT_ACTION',
    [/^(,?((no)?flush|reboot))+$/, 'the watchdog resets the machine when it times out'],
  ],
  [
    'SBD_MOVE_TO_ROOT_CGROUP',
    [/^(auto|no|n|false|off|0)$/i, "the keeper stays in the daemon's control group"],
  ],
]);

const OPTIONS_KEY = 'SBD_OPTS';
const KEYS = [...READERS.keys(), ...FIXED.keys(), OPTIONS_KEY];

/** The kernel's software watchdog. Unlike the drivers of hardware, it is not loaded at boot without this file. */
export const SOFTDOG = {
  identity: 'Software Watchdog',
  file: { path: 'etc/modules-load.d/holdfast-watchdog.conf', content: 'softdog\n' },
  risk: 'softdog does not fire in a hung kernel or a paused virtual machine, so a service could run twice; add a hardware or emulated watchdog, or accept the risk with --watchdog /dev/watchdog',
} as const;

/** Returns the settings file that a setup writes. */
export function watchdogFileText(watchdog: {
  readonly device: string;
  readonly disks: readonly string[];
}): string {
  const { device, disks } = watchdog;
  const shared = disks.length === 0 ? '' : `SBD_DEVICE="${disks.join(';')}"\n`;
  return `SBD_WATCHDOG_DEV=${device}\nSBD_WATCHDOG_TIMEOUT=5\n${shared}`;
}

/** Splits a list of disks such as `a;b;c`. */
export function splitWatchdogDisks(text: string): readonly string[] {
  return text.split(/[;,\s]+/).filter((each) => each !== '');
}

/** Returns the settings, or an error message with the file, line, value and fix. */
export function readWatchdogSettings(text: string, file: string): Result<WatchdogSettings, string> {
  const read = readShellAssignments(text);
  if (!read.ok) return fail(`${file}:${read.fault.line}: ${read.fault.message}`);
  const { assignments, referenced } = read.value;
  const last = new Map(assignments.map((each) => [each.name, each]));
  let settings = DEFAULTS;
  for (const each of assignments) {
    const place = `${file}:${each.line}`;
    if (!KEYS.includes(each.name) && referenced.has(each.name)) continue;
    const final = last.get(each.name) ?? each;
    const next = final === each ? applySetting(each, place) : ok(overridden(each, final, place));
    if (!next.ok) return fail(`${place}: ${next.fault}`);
    settings = merge(settings, referenced.has(each.name) && final !== each ? {} : next.value);
  }
  const options = last.get(OPTIONS_KEY);
  if (options !== undefined) settings = applyOptions(settings, options, `${file}:${options.line}`);
  return ok(merge(settings, { warnings: startModeWarnings(settings, file) }));
}

function startModeWarnings({ startsOnlyClean, disks }: WatchdogSettings, file: string): string[] {
  if (!startsOnlyClean || disks.length > 0) return [];
  return [`${file}: SBD_STARTMODE=clean has no effect without SBD_DEVICE`];
}

function merge(settings: WatchdogSettings, change: Partial<WatchdogSettings>): WatchdogSettings {
  return { ...settings, ...change, warnings: [...settings.warnings, ...(change.warnings ?? [])] };
}

function overridden(
  { name, value }: ShellAssignment,
  final: ShellAssignment,
  place: string,
): Partial<WatchdogSettings> {
  if (value === '' || value === final.value) return {};
  return {
    warnings: [`${place}: ${name}=${value} is ignored because line ${final.line} overrides it`],
  };
}

/** An empty value keeps the default. */
function applySetting(
  { name, value }: Pick<ShellAssignment, 'name' | 'value'>,
  place: string,
): Result<Partial<WatchdogSettings>, string> {
  if (!KEYS.includes(name)) {
    const near = nearestWord(name, KEYS);
    return fail(`unknown setting ${name}${near === undefined ? '' : `; did you mean ${near}?`}`);
  }
  if (value === '') return ok({});
  const fixed = FIXED.get(name);
  if (fixed !== undefined && !fixed[0].test(value))
    return ok({ warnings: [`${place}: ${name}=${value} is ignored: ${fixed[1]}`] });
  const change = READERS.get(name)?.(value) ?? {};
  return typeof change === 'string' ? fail(`${name}=${value}: ${change}`) : ok(change);
}

/** An unusable option causes only a warning, because earlier releases started with any value of SBD_OPTS. */
function applyOptions(
  before: WatchdogSettings,
  { value }: ShellAssignment,
  line: string,
): WatchdogSettings {
  const options = readSbdOptions(value);
  const place = `${line}: ${OPTIONS_KEY}`;
  const disks = [...new Set([...before.disks, ...options.disks])].join(';');
  const given = [...options.settings, { name: 'SBD_DEVICE', value: disks }];
  let settings = before;
  for (const each of given) {
    const change = applySetting(each, place);
    const unusable = change.ok ? [] : [`${place}: ${change.fault}; the option is ignored`];
    settings = merge(settings, change.ok ? change.value : { warnings: unusable });
  }
  if (options.ignored.length === 0) return settings;
  const warning = `${place}: these options have no effect in Holdfast: ${options.ignored.join(' ')}`;
  return merge(settings, { warnings: [warning] });
}

function readDevice(value: string): ReturnType<Reader> {
  if (value === STAND_IN) return { device: { kind: 'stand-in' } };
  return /^\/\S*$/.test(value)
    ? { device: { kind: 'device', path: value } }
    : `expected a watchdog path such as /dev/watchdog, or ${STAND_IN} for tests`;
}

function readTimeout(value: string): ReturnType<Reader> {
  const seconds = /^\d{1,5}$/.test(value) ? Number(value) : 0;
  return seconds >= TIMEOUT_S_MIN && seconds <= TIMEOUT_S_MAX
    ? { timeoutMs: milliseconds(seconds * 1000) }
    : `expected a whole number of seconds from ${TIMEOUT_S_MIN} to ${TIMEOUT_S_MAX}`;
}

function readDisks(disks: readonly string[]): ReturnType<Reader> {
  const relative = disks.find((path) => !path.startsWith('/'));
  if (relative !== undefined)
    return `"${relative}" is not an absolute path; expected disks such as /dev/disk/by-id/a, separated by semicolons`;
  return disks.length > DISKS_MAX || new Set(disks).size < disks.length
    ? 'expected one, two or three different disks, separated by semicolons'
    : { disks };
}

function readStartMode(value: string): ReturnType<Reader> {
  return value === 'always' || value === 'clean'
    ? { startsOnlyClean: value === 'clean' }
    : 'expected always or clean';
}
