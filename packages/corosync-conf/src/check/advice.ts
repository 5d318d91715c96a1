/**
 * Warns about values that are valid but probably unintended. Each produces a one-sentence warning, and the daemon
 * still uses the value. Conflicts between keys are detected where those keys are read.
 */
import { formatDuration, milliseconds } from '@holdfast/base';
import { type CheckedSection, mergedSections } from './check.ts';
import { addWarning, type ConfFindings } from '../fault.ts';
import type { ConfNode, QuorumConf, TotemConf } from '../model.ts';

type Settings = {
  readonly totem: TotemConf;
  readonly nodes: readonly ConfNode[];
  readonly quorum: QuorumConf;
};

type Advice = {
  /** The dotted path of the key, as an operator types it. */
  readonly key: string;
  readonly isOdd: (value: number, settings: Settings) => boolean;
  /** Returns the clause that follows "KEY VALUE" in the warning. */
  readonly what: (value: number, settings: Settings) => string;
  readonly wayOut: (value: number) => string;
};

/** Builds the warning for a time that is far too short in milliseconds but plausible in seconds. */
function inSeconds(key: string, belowMs: number, what: string): Advice {
  return {
    key,
    isOdd: (value) => value < belowMs,
    what: (value) => `is ${formatDuration(milliseconds(value))}: ${what}`,
    wayOut: (value) => `times are in milliseconds: use ${value * 1000} for ${value} seconds`,
  };
}

function tooLong(key: string, aboveMs: number, what: string): Advice {
  return {
    key,
    isOdd: (value) => value > aboveMs,
    what: (value) => `is ${formatDuration(milliseconds(value))}: ${what}`,
    wayOut: () => 'times are in milliseconds: lower the value or remove the line',
  };
}

const NUMBERS: readonly Advice[] = [
  inSeconds(
    'totem.token',
    250,
    'a busy host can stall for longer than that and would then be fenced',
  ),
  tooLong(
    'totem.token',
    120_000,
    'detecting and recovering from a node failure will take at least that long',
  ),
  tooLong(
    'totem.token_coefficient',
    10_000,
    'this amount is added to the token timeout for each node beyond the second',
  ),
  {
    key: 'totem.consensus',
    isOdd: (value, { totem }) => value > Math.max(30_000, 5 * totem.effectiveTokenMs),
    what: (value) =>
      `is ${formatDuration(milliseconds(value))}: every recovery will wait that long for the failed node`,
    wayOut: () => 'remove the line to use the default of 1.2 × token',
  },
  tooLong(
    'totem.join',
    1000,
    'join messages will not be retransmitted in time, so rings will form slowly',
  ),
  tooLong('totem.merge', 10_000, 'partitioned rings will take that long to find each other'),
  tooLong('totem.downcheck', 60_000, 'it will take that long to detect a restored interface'),
  {
    key: 'totem.fail_recv_const',
    isOdd: (value) => value < 50,
    what: () => 'makes a node leave the ring after brief packet loss',
    wayOut: () => 'remove the line to use the default of 2500',
  },
  {
    key: 'totem.knet_pmtud_interval',
    isOdd: (value) => value > 3600,
    what: (value) =>
      `is ${formatDuration(milliseconds(1000 * value))}: this setting is specified in seconds`,
    wayOut: () => 'write 30',
  },
  ...['totem.netmtu', 'totem.knet_mtu'].map((key) => ({
    key,
    isOdd: (value: number) => value < 576,
    what: () =>
      'is below the minimum MTU of any network: messages will be split into many fragments',
    wayOut: () => 'remove the line to detect the MTU automatically',
  })),
  inSeconds(
    'quorum.last_man_standing_window',
    1000,
    'this is too short to allow for nodes that fail in quick succession',
  ),
  inSeconds('quorum.device.timeout', 1000, 'responses from the device will expire immediately'),
  inSeconds('quorum.device.sync_timeout', 1000, 'the device will not have enough time to respond'),
];

/** Adds all warnings about suspicious values in a file that was parsed successfully. */
export function findConfMistakes(
  root: CheckedSection,
  settings: Settings,
  found: ConfFindings,
): void {
  for (const { key, isOdd, what, wayOut } of NUMBERS) {
    const read = readAt(root, key);
    if (read === undefined || read.value === 0 || !isOdd(read.value, settings)) continue;
    const place = { line: read.line, key, value: String(read.value) };
    addWarning(found, place, what(read.value, settings), wayOut(read.value));
  }
  adviseVotes(settings, found);
  adviseLogging(root, found);
}

function readAt(root: CheckedSection, path: string): { value: number; line: number } | undefined {
  const names = path.split('.');
  const key = names.pop() ?? '';
  let block: CheckedSection | undefined = root;
  for (const name of names) block = block && mergedSections(block, name);
  return block?.integers.get(key);
}

function adviseVotes({ nodes, quorum }: Settings, found: ConfFindings): void {
  const total = nodes.reduce((sum, { votes }) => sum + votes, 0);
  const { expectedVotes = total, device } = quorum;
  if (device === undefined && expectedVotes > total) {
    const needed = Math.floor(expectedVotes / 2) + 1;
    const outcome =
      needed > total ? 'the cluster can never reach quorum' : `${needed} are needed for quorum`;
    const what = `is ${expectedVotes}, but the nodes have ${total} votes: ${outcome}`;
    const place = { line: quorum.line ?? 1, key: 'quorum.expected_votes' };
    addWarning(found, place, what, 'remove the line to use the sum of the node votes');
  }
}

function adviseLogging(root: CheckedSection, found: ConfFindings): void {
  const logging = mergedSections(root, 'logging');
  const to = logging?.texts.get('to_logfile');
  if (to === undefined || to.value === 'no' || to.value === 'off') return;
  if (logging?.texts.has('logfile') === true) return;
  const place = { ...to, key: 'logging.to_logfile' };
  addWarning(found, place, 'is enabled, but no logfile is set', 'add logfile: with a path');
}
