/** The results of a service check, and what the cluster does about them. */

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

/** The delay of a recovery for a server that has announced its maintenance. The times are monotonic. */
export type CheckPostponement = {
  /** The first failure, from which the limit counts. */
  readonly since: number;
  /** The latest end that the server has announced. */
  readonly announced: number;
  /** No recovery begins before this time. */
  readonly until: number;
};

const POSTPONEMENT_MS_MAX = 30 * 60_000;

/**
 * Returns the postponement after a failed attempt. A maintenance page renews its announcement with every response, so
 * only the limit ends it. After any other failure, such as a restart during the upgrade, the last announcement holds.
 */
export function postponementAfter(
  known: CheckPostponement | undefined,
  { postponeMs }: CheckAnswer & { readonly result: 'failed' },
  now: number,
  failingSince = now,
): CheckPostponement | undefined {
  if (postponeMs === undefined)
    return known && { ...known, until: Math.min(known.until, known.announced) };
  const since = known?.since ?? failingSince;
  return { since, announced: now + postponeMs, until: since + POSTPONEMENT_MS_MAX };
}

/** Returns the reason why the answer does not show that a client is served, which may also be a refusal. */
export function clientFailureOf(answer: CheckAnswer): string | undefined {
  if (answer.result === 'passed')
    return answer.notices?.find(({ code }) => code === 'check-refused')?.message;
  return answer.result === 'failed' ? answer.reason : `the result is not known: ${answer.reason}`;
}
