/** Redacts secrets from text, both by known value and by parameter name. */
import {
  maskSecretsInText,
  maskSecretValue,
  redactSecretValues,
  SECRET_MASK,
} from '@holdfast/base';

/**
 * Values shorter than this are masked only when they follow their parameter name, because they would otherwise match
 * parts of ordinary words.
 */
const LENGTH_MIN = 4;

/** Returns a function that makes text safe to share. The values in `known` are masked wherever they occur. */
export function createRedactor(
  known: readonly string[],
  privateNames: readonly string[] = [],
): (text: string) => string {
  const spellings = [...new Set(known.flatMap((value) => [value, ...value.split('\n')]))]
    .map((value) => value.trim())
    .filter((value) => value.length >= LENGTH_MIN && value !== 'lrm://')
    .flatMap(spellingsOf);
  const secrets = [...new Set(spellings)];
  return (text) => removeNamedSecrets(redactSecretValues(text, secrets), privateNames);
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
      `value=${quote}${maskSecretValue(name, value, privateNames)}${quote}`,
  );
}
