/** The rules for recognizing secrets. Every output that hides secrets uses these functions. */
import { QUOTED_INPUT } from './quoted-input.ts';

/** The placeholder in the configuration for a resource-specific value that is stored in a file on every node. */
export const SECRET_IN_FILE = 'lrm://';

/** Shown in place of a secret. */
export const SECRET_MASK = '******';

/** Shorter values are not searched for in other text, because they would match parts of words. */
const LENGTH_MIN = 3;
/** Longer values are masked entirely instead of being searched for embedded secrets. */
const VALUE_LENGTH_MAX = 65_536;

/** The names of the parameters that agents declare as private in their metadata. */
type PrivateNames = readonly string[];

/** Matches `password`, `community`, `api_token`, `MYSQL_PWD`, a BMC's `kg`; not `password_file`. */
export function isSecretName(name: string, privateNames: PrivateNames = []): boolean {
  if (privateNames.includes(name) || /^(hexadecimal[_-])?kg$/i.test(name)) return true;
  // `PWD` is the working directory.
  if (/^[Pp]wd$/.test(name) || /(db|pg|admin|root|user|require)pass$/i.test(name)) return true;
  return (
    /passw|passphrase|community|secret(?!ar)|token|(api|private)[_-]?key|auth[_-]key|masterauth|(^|[_-])psk$|[_-]pwd$|(^|[_-])pass$/i.test(
      name,
    ) && !/_(script|file|path)$/i.test(name)
  );
}

/** Returns the value of a parameter as it may be shown: masked entirely, in part, or not at all. */
export function maskSecretValue(
  name: string,
  value: string,
  privateNames: PrivateNames = [],
): string {
  return replaceInValue(name, value, { privateNames, replace: () => SECRET_MASK });
}

/** Returns the parts of a parameter's value that `maskSecretValue` hides. */
export function secretsInValue(
  name: string,
  value: string,
  privateNames: PrivateNames = [],
): readonly string[] {
  const found: string[] = [];
  const replace = (secret: string): string => {
    if (secret !== SECRET_MASK) found.push(secret);
    return SECRET_MASK;
  };
  replaceInValue(name, value, { privateNames, replace });
  return found;
}

/** Masks anything that can be recognized as a secret in free text, such as a log or a command line. */
export function maskSecretsInText(text: string, privateNames: PrivateNames = []): string {
  return replaceInText(text, { privateNames, replace: () => SECRET_MASK });
}

/**
 * Masks a sentence, such as an error, a finding or a line of a plan. Unlike `maskSecretsInText`, it keeps the word
 * after "wrong password:" and the placeholders in advice. Call it before a text is shortened.
 */
export function maskSecretsInMessage(text: string): string {
  return replaceInText(text, { privateNames: [], replace: () => SECRET_MASK, isMessage: true });
}

/** Masks an agent's message, including the values of its secret parameters. */
export function redactSecrets(
  text: string,
  given: Readonly<Record<string, string>>,
  privateNames: PrivateNames = [],
): string {
  if (text === '') return text;
  return maskSecretsInMessage(redactSecretValues(text, secretsInParameters(given, privateNames)));
}

export function secretsInParameters(
  given: Readonly<Record<string, string>>,
  privateNames: PrivateNames,
): readonly string[] {
  return Object.entries(given).flatMap(([name, value]) =>
    secretsInValue(name, value, privateNames),
  );
}

/** Returns `text` with each of these values replaced by the mask. */
export function redactSecretValues(text: string, secrets: readonly string[]): string {
  return secrets
    .filter((value) => value.length >= LENGTH_MIN && text.includes(value))
    .sort((a, b) => b.length - a.length)
    .reduce((clean, value) => clean.replaceAll(value, SECRET_MASK), text);
}

type Replacer = {
  readonly privateNames: PrivateNames;
  readonly replace: (secret: string) => string;
  readonly isMessage?: boolean;
};

/**
 * Matches the names of webhook URLs, whose path is a credential. `recipient` stands for the address of an alert
 * recipient.
 */
const WEBHOOK_NAME = /^recipient$|webhook|hook[_-]?url/i;
const URL_PATH = /^(https?:\/\/[^/]+\/)(.+)$/s;

function replaceInValue(name: string, value: string, replacer: Replacer): string {
  if (value === '') return value;
  if (isSecretName(name, replacer.privateNames) || value.length > VALUE_LENGTH_MAX)
    return replacer.replace(value);
  const [, server, path = ''] = (WEBHOOK_NAME.test(name) ? URL_PATH.exec(value) : null) ?? [];
  if (server !== undefined) return replaceInText(server, replacer) + replacer.replace(path);
  return /[=:]|--/.test(value) ? replaceInText(value, replacer) : value;
}

// Repetitions before a required character are bounded, so that the search takes linear time.
const KEY_BLOCK =
  /-----BEGIN [A-Z ]{0,32}PRIVATE KEY-----[\s\S]*?(?:-----END [A-Z ]{0,32}PRIVATE KEY-----|$)/g;
/** Matches the secret in drbd.conf and in the output of DRBD's programs. Its groups are those of `PREFIXED`. */
export const DRBD_SECRET_SETTING =
  /((?<![\w-])shared-secret(?:\s|#.{0,256}\n){0,64})("(?:[^"\\]|\\.){0,256}"|\\+".{0,256}?"(?=;)|(?<=\s)[^\s;"#]{1,256}(?=\s{0,64}[;#]))/g;
/** Each pattern has two groups: the text before the secret, and the secret. */
const PREFIXED: readonly RegExp[] = [
  ...QUOTED_INPUT,
  DRBD_SECRET_SETTING,
  /([?&](?:key|auth|sig|signature|jwt)=)([^\s"'<>&\\]+)/gi,
  /(:\/\/[^\s/:@"']{0,256}:)([^\s/"']{1,1024})(?=@)/g,
  // A generated password may contain slashes that were not escaped. Digits before a slash are a port.
  /(:\/\/[^\s/:@"'[]{1,256}:)(?!\d*\/)([^\s/"'@]{1,256}\/[^\s"'@]{0,256})(?=@)/g,
  /(\bhttps?:\/\/(?:hooks\.[^\s/"']{1,256}|[^\s"'<>]{1,256}?\/(?:web)?hook(?:s|b2)?)\/)([^\s"'<>\\]+)/gi,
  /((?:webhook|hook_url)\w{0,32}=["']?https?:\/\/[^\s/"']{1,256}\/)([^\s"'<>\\]+)/gi,
  /(\bcurl\b[^\n|;]{0,512}?\s(?:-u|--user)\s{0,8}["']?[^\s:"']{1,256}:)([^\s"']+)/g,
  /(\/\/api\.telegram\.org\/bot\d{1,20}:)([\w-]+)/g,
  /(\bauthorization\\*["']?\s*[:=]\s*\\*["']?(?:basic|bearer)\s+)([\w.~+/=-]+)/gi,
];
/** The start of `name=x`, `name: x`, `"name":"x"` or `--name x`. */
const ASSIGNMENT = /(?<![\w.-])(?:([\w.-]+)(?:\\*["'])?\s*[=:]\s*|(--[\w-]+)\s+)/g;
/** A value ends at the matching closing quote, which is escaped if the text is inside JSON. */
const VALUE = /(\\*["'])((?:(?!\1)(?:\\[\s\S]|[^\\])){0,65536})\1|\\*["']?([^\s"'<>]+)/y;
/** Matches values of Totem's `token` timeouts, which are not secret despite their name. */
const RING_TIME = /^\d{1,6}$/;
/** Matches placeholders, shell substitutions, and the words that follow the name of an option in a sentence. */
const NOT_A_VALUE =
  /^(\$[({]|\*{6}[,;.:)]$|(PASSWORD|SECRET|TOKEN|VALUE|\u2026|\.{3}|lrm:\/\/|and|or|is|must|needs|cannot)[,;.)]?$)/;

function replaceInText(text: string, replacer: Replacer): string {
  const { replace } = replacer;
  const clean = PREFIXED.reduce(
    (rest, pattern) =>
      rest.replace(pattern, (_, prefix: string, secret: string) => prefix + replace(secret)),
    text.replace(KEY_BLOCK, (key) => replace(key)),
  );
  return replaceAssigned(clean, replacer);
}

function replaceAssigned(text: string, { privateNames, replace, isMessage }: Replacer): string {
  let result = '';
  let done = 0;
  for (const { 0: start, 1: assigned, 2: option = '', index } of text.matchAll(ASSIGNMENT)) {
    const name = (assigned ?? option).split('.').at(-1)?.replace(/^--/, '') ?? '';
    if (index < done || !isSecretName(name, privateNames)) continue;
    const value = readAssignedSecret(text, index + start.length, name);
    if (value === undefined) continue;
    const { quote, secret, end } = value;
    if (isMessage === true && isProse(text.charAt(index - 1), start, secret)) continue;
    result += `${text.slice(done, index)}${start}${quote}${replace(secret)}${quote}`;
    done = end;
  }
  return result + text.slice(done);
}

/** In a message, `name: x` is an assignment only after a quote, as in a header or in JSON. */
function isProse(before: string, start: string, value: string): boolean {
  if (NOT_A_VALUE.test(value) || /^--no-|-(file|stdin)\W+$/.test(start)) return true;
  return start.trimEnd().endsWith(':') && (!/["']/.test(before) || start.includes("':"));
}

function readAssignedSecret(
  text: string,
  from: number,
  name: string,
): { readonly quote: string; readonly secret: string; readonly end: number } | undefined {
  VALUE.lastIndex = from;
  const [whole, quote = '', quoted, bare = ''] = VALUE.exec(text) ?? [];
  const secret = quoted ?? bare;
  if (whole === undefined || (name.startsWith('token') && RING_TIME.test(secret))) return undefined;
  return { quote, secret, end: from + whole.length };
}
