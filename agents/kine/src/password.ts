/** Keeps the password of a PostgreSQL URL off Kine's command line, which all users can read. */
import { unescape } from 'node:querystring';

const IN_AUTHORITY = /^(.*?postgres(?:ql)?:\/\/[^/@:]*):([^/]*)(@.*)$/;
const IN_QUERY = /^(.*?postgres(?:ql)?:\/\/.*[?&])password=([^&]*)&?(.*)$/;

/** As in PostgreSQL's client library, the last password counts. */
export function withoutPassword(words: readonly string[]): {
  readonly command: readonly string[];
  readonly password: string | undefined;
} {
  let password: string | undefined;
  const remove = (word: string, pattern: RegExp): string => {
    const [, before, secret = '', after = ''] = pattern.exec(word) ?? [];
    if (before === undefined) return word;
    // Kine reads a plus sign in the query as a space.
    password = unescape(pattern === IN_QUERY ? secret.replaceAll('+', ' ') : secret);
    return (before + after).replace(/[?&]$/, '');
  };
  const command = words.map((word) => remove(remove(word, IN_AUTHORITY), IN_QUERY));
  return { command, password };
}
