/** Feeds mutated lines, files and bytes to the parsers that need no cluster, and checks the results for anomalies. */
import { type Prng } from '@holdfast/base';
import { decodeTextFile } from '@holdfast/base/encoding';
import {
  describeCibFault,
  emptyCib,
  formatXml,
  parseXml,
  readCibElement,
  sameXml,
  type XmlElement,
} from '@holdfast/cib';
import { describeConfFault, parseCorosyncConf } from '@holdfast/corosync-conf';
import { everyCrmObject, joinContinuedLines, splitCommandLine } from '@holdfast/crm-language';
import { verifyCibWithFencing } from '@holdfast/fencing';
import {
  loadConfiguration,
  putConfigurationLine,
  showConfiguration,
} from '@holdfast/crm-language/test/support/configuration-lines.js';
import { mutateBytes, mutateLine, mutateText } from './mutate.js';
import { COROSYNC_CONF, SHELL_LINES } from './sound-input.js';

/** Descriptions of the anomalies found, or an empty list. */
export type Strangeness = readonly string[];

export const SOUND_CIB = loadConfiguration(emptyCib(), SHELL_LINES.join('\n'));
const SOUND_XML = formatXml(SOUND_CIB);
const SOUND_SCRIPT = `${SHELL_LINES.join('\n')}\n# für später\n`;

function drawLine(dice: Prng): string {
  return mutateLine(SHELL_LINES[dice.below(SHELL_LINES.length)] ?? '', SHELL_LINES, dice);
}

/**
 * A line must be accepted or rejected as a whole: no object may disappear, and the displayed result must be parsable.
 */
export function tryLine(dice: Prng): Strangeness {
  const line = drawLine(dice);
  const put = putConfigurationLine(SOUND_CIB, line, { isUpdate: true });
  if (!put.ok) return isSentence(put.fault) ? [] : [`${line}: ${put.fault}`];
  // The topology is a single object, so a line without levels empties it.
  if (/^\s*fencing_topology\s*$/.test(line)) return [];
  const isLost = everyCrmObject(SOUND_CIB).length > everyCrmObject(put.value).length;
  // Showing the whole configuration is slow, so only a sample is checked.
  const text = dice.chance(1, 16) ? showConfiguration(put.value) : '';
  const isBroken = joinContinuedLines(text).some((each) => !splitCommandLine(each.text).ok);
  return isLost || isBroken ? [line] : [];
}

const SOUND_WORDS = SHELL_LINES.map((line) => JSON.stringify(splitCommandLine(line)));

/** Mutating one line of a script must not change how the other lines are parsed. */
export function tryNeighbours(dice: Prng): Strangeness {
  const { text, line, after } = mutateText(SHELL_LINES.join('\n'), dice);
  // A quote or backslash may legitimately continue into the next line.
  if (/["'\\\n\r]/.test(after)) return [];
  const read = joinContinuedLines(text).map((each) => JSON.stringify(splitCommandLine(each.text)));
  const isSame = SOUND_WORDS.every((each, index) => index === line - 1 || read[index] === each);
  return isSame ? [] : [after];
}

/** An error must be reported at the mutated line, or at a later line where the parser could not continue. */
export function tryXml(dice: Prng): Strangeness {
  const { text: spoilt, line, after } = mutateText(SOUND_XML, dice);
  // Encode and decode the text, as saving it to a file would.
  const text = Buffer.from(spoilt).toString();
  const read = parseXml(text);
  if (!read.ok) {
    const { fault } = read;
    const isPlaced = fault.line >= line && fault.line <= text.split('\n').length;
    return isPlaced && isSentence(fault.what)
      ? []
      : [`line ${line}: ${after}: said of line ${fault.line}: ${fault.what}`];
  }
  return judgeTree(read.value).map((what) => `line ${line}: ${after}: ${what}`);
}

function judgeTree(root: XmlElement): Strangeness {
  const again = parseXml(formatXml(root));
  const faults = verifyCibWithFencing(root).map(describeCibFault);
  readCibElement(root);
  return [
    ...(again.ok && sameXml(again.value, root) ? [] : ['is another document once it is written']),
    ...faults.filter((fault) => !isSentence(fault)),
  ];
}

export function tryCorosyncConf(dice: Prng): Strangeness {
  const { text, line, after } = mutateText(COROSYNC_CONF, dice);
  const read = parseCorosyncConf(text, 'corosync.conf');
  const said = read.ok ? read.value.warnings : read.fault;
  const lines = text.split('\n').length;
  const isSaid = said.every(
    (fault) => fault.line >= 1 && fault.line <= lines && isSentence(describeConfFault(fault)),
  );
  return isSaid && (read.ok || said.length > 0) ? [] : [`line ${line}: ${after}`];
}

const SAVED: readonly Buffer[] = [
  Buffer.from(SOUND_SCRIPT),
  Buffer.from(`\ufeff${SOUND_SCRIPT}`, 'utf16le'),
  Buffer.from(SOUND_SCRIPT, 'latin1'),
];

/** The bytes must be decoded as text, or rejected with a line number. */
export function tryBytes(dice: Prng): Strangeness {
  const bytes = mutateBytes(SAVED[dice.below(SAVED.length)] ?? Buffer.of(), dice);
  const read = decodeTextFile(bytes);
  return read.ok || /^line \d+/.test(read.fault) ? [] : [read.fault];
}

export function isSentence(text: string): boolean {
  return text.length > 8 && !/undefined(?! entity)|\[object|NaN/.test(text);
}
