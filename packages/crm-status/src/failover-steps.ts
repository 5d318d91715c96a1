/** Divides a failover into steps. */
import type { Failover } from './failovers.ts';

export type FailoverStep = {
  readonly name: 'noticed' | 'agreed' | 'delayed' | 'fenced' | 'started';
  readonly ms: number;
};

export function failoverSteps({
  lastSeenMs,
  noticedMs,
  agreedMs,
  delayMs,
  fencedMs,
  resources,
}: Failover): readonly FailoverStep[] {
  const started = resources.flatMap(({ atMs }) => atMs ?? []);
  const ends = [
    ['noticed', noticedMs],
    ['agreed', agreedMs],
    ['delayed', delayMs === 0 ? null : agreedMs + delayMs],
    ['fenced', fencedMs],
    ['started', started.length === 0 ? null : Math.max(...started)],
  ] as const;
  const steps: FailoverStep[] = [];
  let fromMs = lastSeenMs;
  for (const [name, atMs] of ends) {
    if (atMs === null) continue;
    // A resource that does not require fencing may have started before fencing finished.
    if (fromMs !== null) steps.push({ name, ms: Math.max(0, atMs - fromMs) });
    fromMs = Math.max(fromMs ?? atMs, atMs);
  }
  return steps;
}
