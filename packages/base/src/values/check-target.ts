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

/** The result of one attempt. Only `failed` starts a recovery, and only `passed` shows that the service works. */
export type CheckAnswer = { readonly notices?: readonly CheckNotice[] } & (
  | { readonly result: 'passed' }
  | {
      readonly result: 'failed';
      readonly reason: string;
      /** Set if the application itself has answered with an error, so that it is not still starting. */
      readonly isDefinite?: boolean;
      /** Set if the server has announced how long it will be unavailable. */
      readonly postponeMs?: number;
    }
  | {
      readonly result: 'unknown';
      readonly reason: string;
      /** Set if the server has responded, so that it has started and the check names the right port. */
      readonly hasResponded?: boolean;
    }
);

/**
 * How the cluster recovers from a failed check:
 *
 * - `move-alone`: the service moves, unless that would restart another service.
 * - `move`: the service moves.
 * - `move-address`: a clone's instance restarts, and its address stays away from the node until a cleanup.
 * - `count`: the failure counts toward `migration-threshold`.
 */
export const CHECK_RECOVERIES = ['move-alone', 'move', 'move-address', 'count'] as const;

export type CheckRecovery = (typeof CHECK_RECOVERIES)[number];

const PORT = /^(?:tcp:\/\/)?(?:([\w.-]+):|\[([\w:.%-]+)\]:)?(\d+)$/;

/** Returns the reason why the answer does not show that a client is served, which may also be a refusal. */
export function clientFailureOf(answer: CheckAnswer): string | undefined {
  if (answer.result === 'passed')
    return answer.notices?.find(({ code }) => code === 'check-refused')?.message;
  return answer.result === 'failed' ? answer.reason : `the result is not known: ${answer.reason}`;
}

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
