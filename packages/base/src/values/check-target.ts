/** Parses the check of a service: a TCP port, a URL or a command. */
import { fail, ok, type Result } from '../errors/result.ts';
import { splitServiceWords } from '../text/service-words.ts';

export const CHECK_KINDS = ['tcp', 'url', 'command'] as const;

export type NetworkCheckTarget =
  | { readonly kind: 'tcp'; readonly host: string; readonly port: number }
  | { readonly kind: 'url'; readonly url: URL };

export type CheckTarget =
  | NetworkCheckTarget
  | {
      readonly kind: 'command';
      readonly command: readonly string[];
      readonly directory?: string | undefined;
    };

export const CHECK_NOTICES = ['check-refused', 'service-certificate'] as const;

/** Something that an administrator should know about a service that works. A restart would not change it. */
export type CheckNotice = {
  readonly code: (typeof CHECK_NOTICES)[number];
  readonly message: string;
};

/** The result of one attempt. It has passed unless it has a `failure`. */
export type CheckAnswer = {
  readonly failure?: string | undefined;
  readonly notices?: readonly CheckNotice[];
};

/**
 * How the cluster recovers from a failed check:
 *
 * - `move-alone`: the service moves, unless that would restart another service.
 * - `move`: the service moves.
 * - `count`: the failure counts toward `migration-threshold`.
 */
export const CHECK_RECOVERIES = ['move-alone', 'move', 'count'] as const;

export type CheckRecovery = (typeof CHECK_RECOVERIES)[number];

const PORT = /^(?:tcp:\/\/)?(?:([\w.-]+):|\[([\w:.%-]+)\]:)?(\d+)$/;

export function checkKindOf(text: string): CheckTarget['kind'] {
  if (PORT.test(text.trim())) return 'tcp';
  return /^\s*[^\s/]*:/.test(text) ? 'url' : 'command';
}

export function parseCheck(text: string, kind = checkKindOf(text)): Result<CheckTarget, string> {
  switch (kind) {
    case 'command': {
      const words = splitServiceWords(text);
      return words.ok ? ok({ kind, command: words.value }) : words;
    }
    case 'tcp':
      return parsePort(text.trim());
    case 'url':
      return parseUrl(text.trim());
  }
}

function parsePort(text: string): Result<CheckTarget, string> {
  const [, name, ipv6, digits] = PORT.exec(text) ?? [];
  const port = Number(digits);
  return port >= 1 && port <= 65_535
    ? ok({ kind: 'tcp', host: name ?? ipv6 ?? 'localhost', port })
    : fail(`"${text}" is not a valid port; write 8080, 127.0.0.1:8080 or [::1]:8080`);
}

/** The errors do not quote the URL, which may contain a password. */
function parseUrl(text: string): Result<CheckTarget, string> {
  if (!/^https?:\/\/\S+$/i.test(text) || !URL.canParse(text))
    return fail('expected an HTTP or HTTPS URL such as http://localhost:8080/health');
  const url = new URL(text);
  return url.username === '' && url.password === ''
    ? ok({ kind: 'url', url })
    : fail('the URL must not contain credentials; use a command for a check that logs in');
}
