/** Reads the quorum.device.heuristics section (T7.27). */
import { fail, milliseconds, ok, type Result } from '@holdfast/base';
import type { CheckedSection } from '../check/check.ts';
import { addRefusal, addWarning, type ConfFindings } from '../fault.ts';
import type {
  HeuristicsCommandConf,
  QuorumDeviceConf,
  QuorumDeviceHeuristicsConf,
} from '../model.ts';
import { HEURISTICS_COMMAND_PREFIX } from '../schema.ts';

export const HEURISTICS_PATH = 'quorum.device.heuristics';

/** The same limit as in Corosync. */
const COMMANDS_MAX = 32;

/** Returns the heuristics settings, or undefined if no heuristics are run. */
export function readHeuristicsSection(
  section: CheckedSection | undefined,
  device: Pick<QuorumDeviceConf, 'timeoutMs' | 'syncTimeoutMs'>,
  found: ConfFindings,
): QuorumDeviceHeuristicsConf | undefined {
  if (section === undefined) return undefined;
  const place = { line: section.line, key: HEURISTICS_PATH };
  const mode = section.texts.get('mode')?.value;
  if (mode === undefined)
    addWarning(found, place, 'has no mode and is disabled', 'add mode: sync or mode: on');
  if (mode !== 'on' && mode !== 'sync') return undefined;
  const commands = readCommands(section, found);
  if (commands.length === 0) return undefined;
  const integer = (key: string): number | undefined => section.integers.get(key)?.value;
  return {
    mode,
    timeoutMs: milliseconds(integer('timeout') ?? Math.floor(device.timeoutMs / 2)),
    syncTimeoutMs: milliseconds(integer('sync_timeout') ?? Math.floor(device.syncTimeoutMs / 2)),
    isSyncTimeoutWritten: section.integers.has('sync_timeout'),
    intervalMs: milliseconds(integer('interval') ?? 3 * device.timeoutMs),
    commands,
  };
}

function readCommands(section: CheckedSection, found: ConfFindings): HeuristicsCommandConf[] {
  const written = [...section.texts].filter(([key]) => key.startsWith(HEURISTICS_COMMAND_PREFIX));
  const whole = { line: section.line, key: HEURISTICS_PATH };
  if (written.length === 0)
    addWarning(found, whole, 'has no command and is disabled', 'add exec_NAME: /path/to/program');
  if (written.length > COMMANDS_MAX) {
    const what = `has ${written.length} commands, but at most ${COMMANDS_MAX} are allowed`;
    addRefusal(found, whole, what, 'combine some of them into one script');
  }
  return written.flatMap(([name, { value: text, line }]) => {
    const place = { line, key: `${HEURISTICS_PATH}.${name}`, value: text };
    const words = readHeuristicsCommand(text);
    if (!words.ok) {
      addRefusal(found, place, words.fault.what, words.fault.wayOut);
      return [];
    }
    const odd = /\s('|(?:\|\|?|&&|;|<|\d?>>?)(?=\s|\/))/.exec(text.replace(QUOTED, ''))?.[1];
    if (odd !== undefined) {
      const what = `is run without a shell, so ${odd} is passed literally`;
      addWarning(found, place, what, 'use /bin/sh -c "…", with double quotes');
    }
    return [{ name, text, words: words.value }];
  });
}

const QUOTED = /\\.|"(?:\\.|[^"\\])*"/g;

type CommandFault = { readonly what: string; readonly wayOut: string };

/**
 * Splits a command into program and arguments. Only backslashes and double quotes are special, and PATH is not
 * searched.
 */
export function readHeuristicsCommand(text: string): Result<readonly string[], CommandFault> {
  if (/["\\]/.test(text.replace(QUOTED, '')))
    return fail({
      what: 'has an unclosed quote or ends with a backslash',
      wayOut: 'close the quote, or use \\" for a literal quote',
    });
  const words = (text.match(/(?:\\.|"(?:\\.|[^"\\])*"|[^\s"\\])+/g) ?? []).map((word) =>
    word.replace(QUOTED, (part) =>
      part.startsWith('"') ? part.slice(1, -1).replace(/\\(["\\])/g, '$1') : part.slice(1),
    ),
  );
  if (words[0]?.startsWith('/') === true) return ok(words);
  return fail({
    what: 'does not start with the absolute path of a program',
    wayOut: 'use a full path, as in /usr/bin/ping -c 1 192.0.2.1',
  });
}
