/** Measures how long a patch interrupts each service. All interruptions in one phase count as one move. */
import type { PatchState } from '@holdfast/ipc';
import type { PatchService } from './protocol.ts';

type Served = { readonly at: number; readonly nodes: readonly string[]; isLatest: boolean };

export type OutageMeter = {
  /** When and where each service was last seen serving. */
  readonly served: Map<string, Served>;
  /** The outages that have ended and are not in the state yet. */
  readonly ended: Map<string, number>;
  /** The services whose last outage in the state belongs to the current phase. */
  readonly continued: Set<string>;
};

export function newOutageMeter(): OutageMeter {
  return { served: new Map(), ended: new Map(), continued: new Set() };
}

/** A move that falls between two observations counts with their distance. */
export function measureOutages(
  meter: OutageMeter,
  services: readonly PatchService[],
  now: number,
): void {
  for (const name of meter.served.keys())
    if (!services.some((each) => each.name === name)) meter.served.delete(name);
  for (const service of services) measureService(meter, service, now);
}

function measureService(
  { served, ended }: OutageMeter,
  { name, nodes, isPlaced, checks }: PatchService,
  now: number,
): void {
  const last = served.get(name);
  const hasStayed = last?.isLatest === true && nodes.some((each) => last.nodes.includes(each));
  const isServed = isPlaced && (hasStayed ? checks !== 'failed' : checks === 'passed');
  if (isServed) served.set(name, { at: now, nodes, isLatest: true });
  if (last === undefined) return;
  if (!isServed) last.isLatest = false;
  else if (!hasStayed) ended.set(name, (ended.get(name) ?? 0) + Math.round(now - last.at));
}

/** Moves the ended outages from the meter into the list. */
export function withOutages(
  services: PatchState['services'],
  { ended, continued }: OutageMeter,
): PatchState['services'] {
  const all = new Map(services.map(({ name, outagesMs }) => [name, [...outagesMs]]));
  for (const [name, ms] of ended) {
    const outagesMs = all.get(name) ?? [];
    const earlierMs = continued.has(name) ? outagesMs.pop() : 0;
    all.set(name, [...outagesMs, ms + (earlierMs ?? 0)]);
    continued.add(name);
  }
  ended.clear();
  return [...all].map(([name, outagesMs]) => ({ name, outagesMs }));
}
