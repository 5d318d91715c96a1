/** Finds what a message could quote from the parts of a value that are not known to be harmless. */
import { splitServiceWords } from '../text/service-words.ts';
import { doubtfulParts, isHarmlessWord, type NamedValue } from './harmless.ts';
import { SECRET_MASK } from './secret.ts';

const LENGTH_MIN = 6;
const LENGTH_MAX = 4096;
/** Masking a word such as `status` or `--force` wherever it occurs would make the messages unreadable. */
const ORDINARY = /^([A-Z]?[a-z]{1,10}|--[a-z-]+|\d+|WARNING|NOTICE|CRITICAL)$/;

/** Returns the hidden parts of the value, and their words, that are distinctive enough to be masked in any text. */
export function doubtfulWords(given: NamedValue): readonly string[] {
  const words = doubtfulParts(given).flatMap((part) =>
    part.length > LENGTH_MAX ? [] : [part, ...wordsOf(part).flatMap(piecesOf)],
  );
  return [...new Set(words)].filter(
    (word) =>
      word.length >= LENGTH_MIN &&
      !ORDINARY.test(word) &&
      !isHarmlessWord(word) &&
      !word.includes(SECRET_MASK),
  );
}

/** A quoted word may be a command line itself, as after `sh -c`. */
function wordsOf(text: string): readonly string[] {
  const quoted = splitServiceWords(text);
  return [...(quoted.ok ? quoted.value : []), ...text.split(/[\s"']+/)];
}

/** Returns the word, the value of an option such as `-pVALUE` or `--name=VALUE`, and the fields of a URL or a DSN. */
function piecesOf(word: string): readonly string[] {
  const value = word.replace(/^(-[a-z]|[\w.-]+=)/i, '');
  if (isHarmlessWord(word) || isHarmlessWord(value)) return [];
  const fields = value.split(/[\s/?#&:;,@()]+/).map((field) => field.replace(/^\w+=(?=[^=])/, ''));
  // A URL keeps its host, because the fields cover the rest.
  return word.includes('://') ? fields : [word, value, ...fields];
}
