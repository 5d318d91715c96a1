/**
 * Reduces a value to the parts that are known to be harmless, for readers who must not learn any secret: read-only
 * users, the dashboard and reports. `secret.ts` hides what it recognizes; this module hides what it does not.
 */
import { type ValueKind, valueKindOf } from './harmless-names.ts';
import { isSecretName, maskSecretValue, SECRET_IN_FILE, SECRET_MASK } from './secret.ts';

export type NamedValue = {
  readonly name: string;
  readonly value: string;
  /**
   * True if the value is passed to an agent. Otherwise it is an option or a node attribute, whose plain words are
   * shown under any name, because rules and the status depend on them.
   */
  readonly isParameter: boolean;
};

type Hide = (text: string) => string;

/** Longer values are hidden entirely, which also bounds the time that the patterns take. */
const LENGTH_MAX = 4096;

const NUMBER = /^[+-]?(\d{1,5}(\.\d+)?(ms|msec|s|sec|m|min|h|hr|d|%|[kmgt]i?b?)?|infinity)$/i;
const KEYWORD =
  /^(true|false|yes|no|on|off|auto|none|safe|always|never|localhost|defaults?|r[ow]|a?sync|_netdev|discard|(no_?)?(atime|diratime|relatime|dev|exec|suid|acl|root_squash|all_squash|subtree_check)|(in)?secure)$/i;
const PATH = /^\/[\w./*@-]*$/;
const ADDRESS = [
  /^\d{1,3}(\.\d{1,3}){3}([/:]\d{1,5})?$/,
  /^[\da-f]{0,4}(:[\da-f]{0,4}){2,7}(\/\d{1,3})?$/i,
  // A qualified host name, or a mail address.
  /^([\w.+-]+@)?([a-z\d-]+\.)+[a-z]{2,12}(:\d{1,5})?$/,
];

/** Returns true if the form of a word shows that it is a quantity, a keyword, a path or an address. */
export function isHarmlessWord(word: string): boolean {
  return [NUMBER, KEYWORD, PATH, ...ADDRESS].some((pattern) => pattern.test(word));
}

/** Returns the value with the mask in place of every part that is not known to be harmless. */
export function harmlessValue(given: NamedValue, privateNames: readonly string[] = []): string {
  const { name, value } = given;
  if (isSecretName(name, privateNames)) return maskSecretValue(name, value, privateNames);
  return maskSecretValue(
    name,
    reduce(given, () => SECRET_MASK),
    privateNames,
  );
}

/** Returns the parts of the value that are not known to be harmless. */
export function doubtfulParts(given: NamedValue): readonly string[] {
  const parts: string[] = [];
  reduce(given, (part) => {
    parts.push(part);
    return SECRET_MASK;
  });
  return parts;
}

function reduce(given: NamedValue, hide: Hide): string {
  const { name, value } = given;
  if (value.trim() === '' || value === SECRET_IN_FILE) return value;
  if (value.length > LENGTH_MAX || isSecretName(name)) return hide(value);
  return reduceUrl(value, hide) ?? reduceWords(given, hide);
}

function reduceWords({ name, value, isParameter }: NamedValue, hide: Hide): string {
  const kind = valueKindOf(name);
  if (hasHarmlessForm(name, value, kind)) return value;
  if (kind === 'command' || kind === 'variables') return reduceCommand(value, kind, hide);
  if (kind !== 'descriptive' && /^\/\S+\s/.test(value))
    return reduceCommand(value, 'command', hide);
  const isDescriptive = kind === 'descriptive' || (kind === 'unknown' && !isParameter);
  return isDescriptive && isPlainText(name, value) ? value : hide(value);
}

function hasHarmlessForm(name: string, value: string, kind: ValueKind): boolean {
  // The path of a request may be a token, and a number may be a PIN or a password among the arguments.
  if (/(ur[il]|endpoint)s?$/i.test(name) && kind === 'opaque' && value.startsWith('/'))
    return false;
  const words = value.trim().split(/[\s,;]+/);
  const allowsNumber = kind !== 'opaque' && words.length === 1;
  return words.every((word) => (NUMBER.test(word) ? allowsNumber : isHarmlessWord(word)));
}

/** Returns true if the text has no option, URL, quoting or `USER:PASSWORD`. `mount` takes `-L LABEL` as a device. */
function isPlainText(name: string, value: string): boolean {
  if (/(user|login|username)$/i.test(name) && /:(?!\d+$)/.test(value)) return false;
  return (
    /^-[LU] ?[\w-]+$/.test(value) ||
    !/(^|[\s=,])-(?!inf(inity)?$)-?[a-z]|:\/\/|[:/]\S*@|["'`$?&]/i.test(value)
  );
}

/** Other schemes, such as those of notification services, may have a token in place of the host. */
const SCHEME =
  /^(jdbc:)?(https?|wss?|s?ftps?|tcp|udp|tls|ssl|ssh|unix|file|nfs|smb|cifs|iscsi|ldaps?|smtps?|syslog|postgres(ql)?|mysql|mariadb|sqlite|sqlserver|gcomm|rediss?|amqps?|mqtts?|nats|etcd|mongodb|qemu|xen|lxc)(\+\w+)?:\/\/$/i;
const HOSTS = /^(([\w.-]+|\[[\da-f:.]+\])(:\d{1,5})?,?)?(,([\w.-]+|\[[\da-f:.]+\])(:\d{1,5})?)*$/i;

/** Keeps the scheme, the host and the port. Returns undefined if the value is not one URL. */
function reduceUrl(value: string, hide: Hide): string | undefined {
  const [, scheme, authority = '', separator = '', rest = ''] =
    /^((?:jdbc:)?[a-z][\w+.-]*:\/\/)([^\s/?#;]*)([/?#;]?)(\S*)$/i.exec(value) ?? [];
  if (scheme === undefined) return undefined;
  if (authority === '' && PATH.test(separator + rest)) return value;
  const at = authority.lastIndexOf('@');
  const host = authority.slice(at + 1);
  // If a password contains a slash, what looks like the host is a part of the password.
  if (!SCHEME.test(scheme) || !HOSTS.test(host) || rest.includes('@'))
    return scheme + hide(value.slice(scheme.length));
  const user = authority.slice(0, at + 1).replace(/.+(?=@)/, (text) => hide(text));
  return `${scheme}${user}${host}${separator}${hideRest(rest, hide)}`;
}

/** Reduces every URL in a message or a log. The text may be JSON or XML. */
export function harmlessUrls(text: string): string {
  if (!text.includes('://')) return text;
  return text.replace(
    /\b[a-z][\w+.-]{0,32}:\/\/[^\s"'<>\\]{0,4096}[^\s"'<>\\.,:;)]/gi,
    (url) => reduceUrl(url, () => SECRET_MASK) ?? url,
  );
}

const WORD = /^(\s*)((?:"(?:[^"\\]|\\.)*"|'[^']*'|\\.|[^\s"'\\])+)(?=\s|$)/s;
const ASSIGNMENT = /^(["']?)([a-z_][\w.]*=)([^=].*)$/is;
const SERVER_SETTING = /^(host|hostaddr|port)=[\w.,:/-]+$/;
/** A service check may be a port instead of a program. */
const PROGRAM = /^(["']?)([\w./][\w./+-]*|\[[\da-f:]+\])(:\d{1,5})?\1$/i;

/** Keeps the names of the leading variables and, in a command, the program. */
function reduceCommand(text: string, kind: 'command' | 'variables', hide: Hide): string {
  let shown = '';
  let rest = text;
  for (;;) {
    const [whole = '', blank = '', word = ''] = WORD.exec(rest) ?? [];
    const assignment = reduceAssignment(word, hide);
    if (assignment === undefined) {
      const program = kind === 'command' && PROGRAM.test(word) ? whole : '';
      return shown + program + hideRest(rest.slice(program.length), hide);
    }
    shown += blank + assignment;
    rest = rest.slice(whole.length);
  }
}

function reduceAssignment(word: string, hide: Hide): string | undefined {
  if (SERVER_SETTING.test(word)) return word;
  const [, quote = '', name, value = ''] = ASSIGNMENT.exec(word) ?? [];
  if (name === undefined) return undefined;
  const end = value.endsWith(quote) ? quote : '';
  return `${quote}${name}${hide(value.slice(0, value.length - end.length))}${end}`;
}

function hideRest(rest: string, hide: Hide): string {
  return rest.replace(/\S.*/s, (text) => hide(text));
}

/**
 * Reduces a command of the shell as the configuration history records it. A value follows `NAME=`, `--NAME` or
 * `set NAME`. The quoting of the record is ambiguous, so everything from the first quote to the last is one word.
 */
export function harmlessShellCommand(line: string, privateNames: readonly string[] = []): string {
  let previous = '';
  let isAfterSet = false;
  return line.replace(/(["'])(?:(.*)\1|(.*))|[^\s"']+/gs, (whole, quote?: string) => {
    const word = quote === undefined ? whole : whole.slice(1).replace(/["']$/, '');
    const [, prefix = '', name = previous] = /^(-{0,2}([\w.-]+)=)/.exec(word) ?? [];
    previous =
      prefix === '' && (isAfterSet || word.startsWith('--')) ? word.replace(/^--/, '') : '';
    isAfterSet = word === 'set';
    if (/^(--[a-z-]+|-[a-z])$/i.test(word)) return whole;
    const value = word.slice(prefix.length);
    const isParameter = /\s/.test(value);
    const shown = harmlessValue({ name, value, isParameter }, privateNames);
    return shown === value ? whole : `${quote ?? ''}${prefix}${shown}${quote ?? ''}`;
  });
}
