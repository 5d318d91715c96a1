/** Failovers as one node has logged them: all times of one come from one clock. */
import { type DaemonLogLine, logFieldsOf } from '../host/daemon-log.ts';
import type { NodeHistory } from './node-history.ts';

export type RecoveredResource = {
  readonly resource: string;
  /** `promote` for an instance that was promoted on the lost node. */
  readonly task: 'start' | 'promote';
  /** Where and when that succeeded; null: it has not. */
  readonly node: string | null;
  readonly atMs: number | null;
};

export type Failover = {
  /** The node that was lost, and the one whose log tells it. */
  readonly node: string;
  readonly observer: string;
  /** The last token, and when the search for members began; null: the log does not have it. */
  readonly lastSeenMs: number | null;
  readonly noticedMs: number | null;
  /** The others have agreed that it is lost. */
  readonly agreedMs: number;
  /** Proven or confirmed off; null: not yet, or the cluster does without. */
  readonly fencedMs: number | null;
  readonly isConfirmedByHand: boolean;
  readonly failedFences: number;
  readonly resources: readonly RecoveredResource[];
  /** It ran others too, which are left out. */
  readonly hasUnknownResources: boolean;
  /** It was a member again before it was fenced or anything had moved. */
  readonly returnedMs: number | null;
  /** The observer's own daemon ended before anything was fenced or recovered. */
  readonly isAbandoned: boolean;
  readonly events: readonly DaemonLogLine[];
};

type ResourceKinds = {
  readonly isKnown: (resource: string) => boolean;
  /** Of a clone: such an instance does not move, only its promotion does. */
  readonly isInstance: (resource: string) => boolean;
};

/** The oldest first. */
export function findFailovers(
  { node: observer, events }: Pick<NodeHistory, 'node' | 'events'>,
  { isKnown, isInstance }: ResourceKinds,
): readonly Failover[] {
  return events.flatMap((loss, place) => {
    const { node, active } = loss.event === 'node-lost' ? logFieldsOf(loss) : {};
    if (node === undefined || active === undefined) return [];
    const gather = events
      .slice(0, place)
      .findLast(({ event }) => event === 'gather' || event === 'start');
    const wanted = active
      .filter(
        ({ resource, isPromoted }) => isKnown(resource) && (isPromoted || !isInstance(resource)),
      )
      .map(({ resource, isPromoted }): WantedResource => ({
        resource,
        task: isPromoted ? 'promote' : 'start',
      }));
    const recovery = readRecovery(node, wanted, events.slice(place + 1));
    const notice = readNotice(gather);
    const before = gather?.event === 'gather' ? [gather] : [];
    return [
      {
        node,
        observer,
        agreedMs: loss.atMs,
        hasUnknownResources: active.some(({ resource }) => !isKnown(resource)),
        ...notice,
        ...recovery,
        events: [...before, loss, ...recovery.events],
      },
    ];
  });
}

type WantedResource = Pick<RecoveredResource, 'resource' | 'task'>;

function readNotice(gather: DaemonLogLine | undefined): Pick<Failover, 'lastSeenMs' | 'noticedMs'> {
  const silentMs = gather && logFieldsOf(gather).silentMs;
  if (gather === undefined || silentMs === undefined) return { lastSeenMs: null, noticedMs: null };
  return { lastSeenMs: gather.atMs - silentMs, noticedMs: gather.atMs };
}

type Recovery = Omit<
  Failover,
  'node' | 'observer' | 'hasUnknownResources' | 'agreedMs' | 'lastSeenMs' | 'noticedMs'
>;

function readRecovery(
  node: string,
  wanted: readonly WantedResource[],
  later: readonly DaemonLogLine[],
): Recovery {
  const isAboutNode = (line: DaemonLogLine): boolean => logFieldsOf(line).node === node;
  const [all, end] = splitAt(
    later,
    (line) => line.event === 'start' || (line.event === 'node-lost' && isAboutNode(line)),
  );
  const [absent, back] = splitAt(
    all,
    (line) => line.event === 'membership' && logFieldsOf(line).members?.includes(node) === true,
  );
  const fences = absent.filter((line) => line.event.startsWith('fence-') && isAboutNode(line));
  const [tries, proof] = splitAt(fences, (line) => logFieldsOf(line).isOff === true);
  // Where it came back unfenced, what starts later is no recovery from its loss.
  const starts = firstStarts(proof === undefined ? absent : all);
  const found = wanted.map((each) => ({
    ...each,
    start: starts.get(`${each.resource} ${each.task}`),
  }));
  const progress = [proof, ...found.map(({ start }) => start?.event)].flatMap((each) => each ?? []);
  const ending = progress.length === 0 ? (back ?? end) : undefined;
  return {
    fencedMs: proof?.atMs ?? null,
    isConfirmedByHand: proof?.event === 'fence-by-hand',
    failedFences: tries.filter(({ event }) => event === 'fence-failed').length,
    resources: found.map(({ resource, task, start }) => ({
      resource,
      task,
      node: start?.node ?? null,
      atMs: start?.event.atMs ?? null,
    })),
    returnedMs: ending?.event === 'membership' ? ending.atMs : null,
    isAbandoned: ending?.event === 'start',
    events: [...tries, ...progress].sort((a, b) => a.atMs - b.atMs),
  };
}

/** The events before the first that matches, and that one. */
function splitAt(
  events: readonly DaemonLogLine[],
  matches: (event: DaemonLogLine) => boolean,
): readonly [readonly DaemonLogLine[], DaemonLogLine | undefined] {
  const place = events.findIndex(matches);
  return place < 0 ? [events, undefined] : [events.slice(0, place), events[place]];
}

/** By `RESOURCE TASK`. */
function firstStarts(
  events: readonly DaemonLogLine[],
): ReadonlyMap<string, { readonly node: string; readonly event: DaemonLogLine }> {
  const starts = new Map<string, { readonly node: string; readonly event: DaemonLogLine }>();
  for (const event of events) {
    if (event.event !== 'op-done') continue;
    const { node, operation } = logFieldsOf(event);
    if (node === undefined || operation === undefined) continue;
    const key = `${operation.resource.replace(/:\d+$/, '')} ${operation.task}`;
    if (!starts.has(key)) starts.set(key, { node, event });
  }
  return starts;
}
