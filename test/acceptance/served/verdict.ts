/** Judges a run by what the client and the receiver of the heartbeats have observed. */

/** The longest time for which the heartbeat may hide an outage. */
const HIDDEN_MS_MAX = 60_000;
/** The cluster may see the service return before the client's next request has completed. */
const RECOVERY_MARGIN_MS = 3000;

export type Heartbeat = {
  readonly kind: 'heartbeat';
  readonly atMs: number;
  readonly node: string;
  readonly ok: boolean;
  readonly text: string;
};

export type Observation =
  | Heartbeat
  | { readonly kind: 'written'; readonly atMs: number; readonly order: number }
  | { readonly kind: 'served'; readonly atMs: number }
  /** The time is that at which the order was placed. */
  | { readonly kind: 'failed'; readonly atMs: number }
  /** Another host has taken over the service's address. */
  | { readonly kind: 'moved'; readonly atMs: number };

export type Period = { readonly fromMs: number; readonly toMs: number };

export const lengthOf = ({ fromMs, toMs }: Period): number => toMs - fromMs;

/** Returns the parts of the period that are longer than `gapMs`, and in which no order was completed. */
export function outagesIn(
  observations: readonly Observation[],
  { fromMs, toMs }: Period,
  gapMs: number,
): readonly Period[] {
  const ends = observations
    .filter(({ kind, atMs }) => kind === 'served' && atMs > fromMs && atMs < toMs)
    .map(({ atMs }) => atMs);
  return [...ends, toMs]
    .map((end, index) => ({ fromMs: ends[index - 1] ?? fromMs, toMs: end }))
    .filter((each) => lengthOf(each) > gapMs);
}

/**
 * Describes how the heartbeat has hidden the outage, or returns undefined. A receiver shows the last heartbeat, so
 * silence hides an outage too, unless no host has been able to send.
 */
export function hiddenOutage(
  observations: readonly Observation[],
  { fromMs, toMs }: Period,
  couldSend: boolean,
): string | undefined {
  const dueMs = fromMs + HIDDEN_MS_MAX;
  const endMs = toMs - RECOVERY_MARGIN_MS;
  if (endMs <= dueMs) return undefined;
  const heartbeats = observations.filter((each) => each.kind === 'heartbeat');
  const late = heartbeats.find(({ ok, atMs }) => ok && atMs > dueMs && atMs < endMs);
  if (late !== undefined)
    return `${late.node} sent "ok" after ${Math.round((late.atMs - fromMs) / 1000)} s of an outage`;
  const latest = new Map(
    heartbeats.filter(({ atMs }) => atMs <= dueMs).map(({ node, ok }) => [node, ok]),
  );
  return couldSend && [...latest.values()].every(Boolean)
    ? 'no heartbeat reported an outage within a minute'
    : undefined;
}
