/** Derives a digest and the mentioned paths from a file's content. The daemon and the process of `bulk.ts` share this module. */
import { resolve } from 'node:path';
import { isHostFile, sha256, withoutAlignment, withoutCommentLines } from '@holdfast/base';

const PATH = /(?<=^|[\s"'=,(<>[]|\b(?:unix|file):)\/[\w.@+-]+\/[\w./@+*$%{}-]+/gm;
export const OUTPUT =
  /^\/(var\/)?(run|log|cache|spool|lock)\/|[._](log|out|err|pid|sock|socket|lock|db|sqlite3?|state)$/;
export const CONFIGURATION =
  /^\/etc\/|\.(conf|cfg|cnf|ini|toml|ya?ml|env|properties|pem|crt|key)$|(conf|config|settings)(\.json|\.xml)?$/;
/** Key stores, and directories from which a service reads every file. */
export const OTHER_SETTINGS = /\.(p12|pfx|jks|der|key)$|^\/etc\/.+(\/.+\.d|\/(certs|ssl|tls))$/;

export function shortDigest(text: string): string {
  return sha256(text).slice(0, 12);
}

/** Returns undefined for a binary file. */
export function significantTextIn(bytes: Buffer, encoding: BufferEncoding): string | undefined {
  return bytes.includes(0) ? undefined : withoutCommentLines(bytes.toString(encoding));
}

/** Ignores comments and spacing. Returns undefined for a binary file. */
export function textDigest(bytes: Buffer): string | undefined {
  const text = significantTextIn(bytes, 'latin1');
  return text === undefined ? undefined : shortDigest(withoutAlignment(text));
}

export function binaryDigest(size: number, checksum: string): string {
  return shortDigest(`${size} ${checksum}`);
}

/** Returns the absolute paths in a text, except those that contain a variable. */
export function pathsIn(text: string): readonly string[] {
  const paths = [...new Set(text.match(PATH))].filter((path) => !/[$%{]/.test(path));
  return paths.map((path) => resolve(path));
}

export function isConfiguration(path: string): boolean {
  return CONFIGURATION.test(path) && !OUTPUT.test(path) && !isState(path);
}

/** A service rewrites such a file itself, as Unbound does with its trust anchor. */
function isState(path: string): boolean {
  return path.startsWith('/var/lib/');
}

/** Returns the settings that a file names, such as certificates. A prefix like Postfix's `hash:` is skipped. */
export function referencesIn(bytes: Buffer): readonly string[] {
  const text = significantTextIn(bytes, 'utf8') ?? '';
  return pathsIn(text.replaceAll(/:(?=\/\w)/g, ' ')).filter(
    (path) =>
      (isConfiguration(path) || OTHER_SETTINGS.test(path)) && !isHostFile(path) && !isState(path),
  );
}
