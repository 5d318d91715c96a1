/** Reduces the texts of a report to what is known to be harmless. */
import {
  environmentFiles,
  harmlessUrls,
  maskSecretsInText,
  harmlessValue,
  redactSecretValues,
  SECRET_MASK,
} from '@holdfast/base';
import {
  formatXml,
  harmlessCib,
  type HiddenText,
  parseXml,
  replaceHiddenTexts,
} from '@holdfast/cib';

/**
 * Values shorter than this are masked only when they follow their parameter name, because they would otherwise match
 * parts of ordinary words.
 */
const LENGTH_MIN = 4;

/** `name` is the path of the file that contains the text. */
export type Redactor = (text: string, name?: string) => string;

/** Returns a function that makes text safe to share. The values in `known` are masked wherever they occur. */
export function createRedactor(
  known: readonly string[],
  privateNames: readonly string[] = [],
  hidden: readonly HiddenText[] = [],
): Redactor {
  const spellings = [...new Set(known.flatMap((value) => [value, ...value.split('\n')]))]
    .map((value) => value.trim())
    .filter((value) => value.length >= LENGTH_MIN && value !== 'lrm://')
    .flatMap(spellingsOf);
  const secrets = [...new Set(spellings)];
  const quotations = [...new Map(hidden.flatMap(spellingsOfHidden))];
  return (text, name = '') => {
    const reduced = replaceHiddenTexts(reduceFile(name, text, privateNames), quotations);
    return harmlessUrls(removeNamedSecrets(redactSecretValues(reduced, secrets), privateNames));
  };
}

/** A variable in an environment file, whose quoted value may span lines. */
const VARIABLE = /^([ \t#]*(?:export[ \t]+)?(\w+)=)((?:"[^"]*"|'[^']*'|.)*)/gm;
/** A command of the quorum device's heuristics. */
const HEURISTIC = /^([ \t#]*(exec)_[^\s:]*[ \t]*:[ \t]*)(.*)/gm;

function reduceFile(file: string, text: string, privateNames: readonly string[]): string {
  const reduce = (_: string, prefix: string, name: string, value: string): string =>
    prefix + harmlessValue({ name, value, isParameter: true });
  if (environmentFiles('holdfast').some((path) => file.endsWith(path)))
    return text.replace(VARIABLE, reduce);
  return file.endsWith('corosync.conf')
    ? text.replace(HEURISTIC, reduce)
    : reduceCibFile(text, privateNames);
}

/** Masks a CIB by its structure, which also covers another node's file with values that are unknown here. */
function reduceCibFile(text: string, privateNames: readonly string[]): string {
  const [header] = /^(<!--.*-->\s*)?(?=<cib[\s>])/.exec(text) ?? [];
  const parsed = header === undefined ? undefined : parseXml(text.slice(header.length));
  return parsed?.ok === true
    ? `${header ?? ''}${formatXml(harmlessCib(parsed.value, privateNames))}`
    : text;
}

function spellingsOfHidden([text, shown]: HiddenText): readonly HiddenText[] {
  const replacements = spellingsOf(shown);
  return spellingsOf(text).map((spelling, index) => [spelling, replacements[index] ?? shown]);
}

/** Returns the value as it appears in plain text, JSON, XML, URLs and base64. */
function spellingsOf(value: string): readonly string[] {
  const xml = value.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
  const quoted = xml.replaceAll('"', '&quot;');
  return [
    value,
    JSON.stringify(value).slice(1, -1),
    xml,
    quoted,
    quoted.replaceAll("'", '&apos;'),
    encodeURIComponent(value),
    Buffer.from(value).toString('base64').replace(/=+$/, ''),
  ];
}

/**
 * Matches the rollback data of a change that is awaiting confirmation. This data contains old values that are no
 * longer in the active configuration.
 */
const UNCONFIRMED = /(\bunconfirmed-commits=")[^"]*/g;
/** The quotes of an element are escaped when it is inside JSON. */
const ELEMENT = /<(\w+)\s[^<>]*>/g;

/** Masks earlier secrets, whose values are no longer known, in logs and old configurations. */
function removeNamedSecrets(text: string, privateNames: readonly string[]): string {
  const clean = text
    .replace(UNCONFIRMED, `$1${SECRET_MASK}`)
    .replace(ELEMENT, (tag, element: string) => maskElement(tag, element, privateNames));
  return maskSecretsInText(clean, privateNames);
}

function maskElement(tag: string, element: string, privateNames: readonly string[]): string {
  const [, , name = element] = /\bname=(\\*["'])(.*?)\1/.exec(tag) ?? [];
  return tag.replace(
    /\bvalue=(\\*["'])([\s\S]*?)\1/,
    (_, quote: string, value: string) =>
      `value=${quote}${harmlessValue({ name, value, isParameter: false }, privateNames)}${quote}`,
  );
}
