/** Detects fence devices that have become slow, from the power monitor's periodic queries. */

type Response = { readonly sentAt: number; readonly receivedAt: number };
type QueriedPath = {
  readonly device: { readonly id: string };
  readonly baseline: Response | undefined;
};
type SlowQuery = { readonly device: string; readonly tookMs: number };

/** The fastest of this many responses counts, so that a retransmission or a busy moment does not. */
const RESPONSES = 3;

/** Returns a function to call after each query. It reports whole seconds, so that its result rarely changes. */
export function trackSlowQueries(): (paths: readonly QueriedPath[]) => readonly SlowQuery[] {
  const recent = new WeakMap<QueriedPath, readonly Response[]>();
  return (paths) =>
    paths.flatMap((path) => {
      const { device, baseline } = path;
      const known = recent.get(path) ?? [];
      const isNew = baseline !== undefined && baseline.sentAt !== known.at(-1)?.sentAt;
      const responses = isNew ? [...known, baseline].slice(-RESPONSES) : known;
      recent.set(path, responses);
      if (responses.length < RESPONSES) return [];
      const fastestMs = Math.min(...responses.map(({ sentAt, receivedAt }) => receivedAt - sentAt));
      const tookMs = 1000 * Math.floor(fastestMs / 1000);
      return tookMs === 0 ? [] : [{ device: device.id, tookMs }];
    });
}
