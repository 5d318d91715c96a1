/** Texts without secrets: by the values that are known, and by the names that values stand behind. */
import {
  maskSecretsInText,
  maskSecretValue,
  redactSecretValues,
  SECRET_MASK,
} from '@holdfast/base';

/** Shorter values are masked behind their names only: everywhere else they would tear holes into words. */
const LENGTH_MIN = 4;

/** Makes texts fit to be given away. `known`: values that are secrets wherever they stand. */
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

/** As JSON, XML, an address on the web and base64 have the same value. */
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

/** The way back from a change that waits for a confirmation: values that are not in force. */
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
