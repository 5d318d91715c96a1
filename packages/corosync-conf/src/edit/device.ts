/** Adds an arbitrator to a corosync.conf. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  sectionsAt,
  getConfValues,
  parseTree,
  removeKeyFromSection,
  setConfValue,
} from './edit.ts';
import { HEURISTICS_PATH, readHeuristicsCommand } from '../sections/heuristics.ts';
import type { QuorumDeviceNetConf } from '../model.ts';
import { HEURISTICS_COMMAND_PREFIX } from '../schema.ts';

/** Arbitrator settings. An omitted setting keeps its value in the file, or its default. */
export type ConfArbitrator = {
  readonly host: string;
  readonly port: number | undefined;
  readonly algorithm: QuorumDeviceNetConf['algorithm'] | undefined;
  readonly tls: QuorumDeviceNetConf['tls'] | undefined;
  readonly tieBreaker: string | undefined;
  /** Semicolon-separated commands, which replace the existing ones. */
  readonly heuristics?: string | undefined;
  readonly heuristicsMode?: 'on' | 'sync' | 'off' | undefined;
};

type Setting = readonly [path: string, value: string];

/**
 * Returns the text with the arbitrator configured. In a two-node cluster, `two_node` is turned off but the
 * `wait_for_all` that it implied is kept, so a node that boots alone still waits for its peer.
 */
export function setConfArbitrator(
  text: string,
  arbitrator: ConfArbitrator,
): Result<string, string> {
  const { host, port, tieBreaker } = arbitrator;
  // The setup installs a certificate, so a server without TLS is not the arbitrator. An existing device keeps its mode.
  const isNew = ['host', 'tls'].every(
    (key) => lastValue(text, `quorum.device.net.${key}`) === undefined,
  );
  const tls = arbitrator.tls ?? (isNew ? 'required' : undefined);
  const algorithm =
    arbitrator.algorithm ?? lastValue(text, 'quorum.device.net.algorithm') ?? 'ffsplit';
  const net = { host, port, algorithm, tls, tie_breaker: tieBreaker };
  const heuristics = heuristicsSettings(text, arbitrator);
  if (!heuristics.ok) return heuristics;
  const settings: readonly Setting[] = [
    ...pairSettings(text),
    ['quorum.device.model', 'net'],
    ...timeoutSettings(text),
    ...(algorithm === 'ffsplit' ? [['quorum.device.votes', '1'] as const] : []),
    ...Object.entries(net).flatMap(([key, value]) =>
      value === undefined ? [] : [[`quorum.device.net.${key}`, String(value)] as const],
    ),
    ...heuristics.value,
  ];
  let changed = text;
  // With `lms`, the device's votes must equal the total node votes minus one, which is the default if this key is
  // absent.
  if (arbitrator.algorithm === 'lms') changed = withoutKey(changed, 'quorum.device', 'votes');
  for (const key of arbitrator.heuristics === undefined ? [] : commandKeys(text))
    changed = withoutKey(changed, HEURISTICS_PATH, key);
  for (const [path, value] of settings) {
    const edited = setConfValue(changed, path, value, undefined);
    if (!edited.ok) return fail(`${path}: ${edited.fault}`);
    changed = edited.value.text;
  }
  return ok(changed);
}

/** A hung node keeps the vote for up to 1.2 times this timeout, which makes it the largest part of the failover. */
function timeoutSettings(text: string): readonly Setting[] {
  const isNew = ['model', 'timeout'].every(
    (key) => lastValue(text, `quorum.device.${key}`) === undefined,
  );
  return isNew ? [['quorum.device.timeout', '8000']] : [];
}

function pairSettings(text: string): readonly Setting[] {
  const isPair = (lastValue(text, 'quorum.two_node') ?? '0') !== '0';
  const nodes = getConfValues(text, 'nodelist.node.ring0_addr');
  const isFirstOfPair = nodes.ok && nodes.value.length === 1;
  const waits = (isPair || isFirstOfPair) && lastValue(text, 'quorum.wait_for_all') === undefined;
  return [
    ...(isPair ? [['quorum.two_node', '0'] as const] : []),
    ...(waits ? [['quorum.wait_for_all', '1'] as const] : []),
  ];
}

function lastValue(text: string, path: string): string | undefined {
  const values = getConfValues(text, path);
  return values.ok ? values.value.at(-1) : undefined;
}

/**
 * Returns the heuristics settings. As in crmsh, the mode defaults to `sync` and each command is named after its
 * program.
 */
function heuristicsSettings(
  text: string,
  { heuristics, heuristicsMode: mode }: ConfArbitrator,
): Result<readonly Setting[], string> {
  const modePath = `${HEURISTICS_PATH}.mode`;
  if (heuristics === undefined) {
    if (mode === undefined) return ok([]);
    return mode === 'off' || commandKeys(text).length > 0
      ? ok([[modePath, mode]])
      : fail(`heuristics mode ${mode} requires a command: --qdevice-heuristics COMMAND`);
  }
  const commands = (heuristics.match(/(?:\\.?|"(?:\\.|[^"\\])*"?|[^;"\\])+/g) ?? [])
    .map((command) => command.trim())
    .filter((command) => command !== '');
  const settings: Setting[] = [[modePath, mode ?? 'sync']];
  for (const [index, command] of (commands.length === 0 ? [''] : commands).entries()) {
    const words = readHeuristicsCommand(command);
    if (!words.ok)
      return fail(`the heuristics command "${command}" ${words.fault.what}; ${words.fault.wayOut}`);
    const program = (words.value[0] ?? '').replace(/^.*\//, '').replace(/\W/g, '_');
    settings.push([`${HEURISTICS_PATH}.${HEURISTICS_COMMAND_PREFIX}${program}${index}`, command]);
  }
  return ok(settings);
}

function commandKeys(text: string): readonly string[] {
  const root = parseTree(text);
  const sections = root.ok ? sectionsAt(root.value, HEURISTICS_PATH.split('.')) : [];
  return sections
    .flatMap(({ entries }) => entries.map(({ key }) => key))
    .filter((key) => key.startsWith(HEURISTICS_COMMAND_PREFIX));
}

function withoutKey(text: string, path: string, key: string): string {
  const root = parseTree(text);
  const sections = root.ok ? sectionsAt(root.value, path.split('.')) : [];
  // Remove from the last section first, so that the line numbers of the others remain valid.
  return sections.reduceRight((rest, section) => removeKeyFromSection(rest, section, key), text);
}
