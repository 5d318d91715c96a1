/** Failovers as one node has logged them: all times of one come from one clock. */
import type { DaemonLogLine } from '../host/daemon-log.ts';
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
    const [, node, ran] =
      (loss.event === 'node-lost' && /^(\S+) is lost; it ran (.*)$/.exec(loss.text)) || [];
    if (node === undefined || ran === undefined) return [];
    const gather = events
      .slice(0, place)
      .findLast(({ event }) => event === 'gather' || event === 'start');
    const wanted = parseResources(ran).filter(
      ({ resource, task }) => isKnown(resource) && (task === 'promote' || !isInstance(resource)),
    );
    const recovery = readRecovery(node, wanted, events.slice(place + 1));
    const notice = readNotice(gather);
    const before = gather?.event === 'gather' ? [gather] : [];
    return [
      {
        node,
        observer,
        agreedMs: loss.atMs,
        hasUnknownResources: parseResources(ran).some(({ resource }) => !isKnown(resource)),
        ...notice,
        ...recovery,
        events: [...before, loss, ...recovery.events],
      },
    ];
  });
}

type WantedResource = Pick<RecoveredResource, 'resource' | 'task'>;

function parseResources(ran: string): readonly WantedResource[] {
  if (ran === 'no resources') return [];
  return ran.split(', ').map((each) => {
    const [resource = '', role] = each.split(' ');
    return { resource, task: role === undefined ? 'start' : 'promote' };
  });
}

function readNotice(gather: DaemonLogLine | undefined): Pick<Failover, 'lastSeenMs' | 'noticedMs'> {
  const [, silentMs] = /the last token came (\d+) ms ago$/.exec(gather?.text ?? '') ?? [];
  if (gather === undefined || silentMs === undefined) return { lastSeenMs: null, noticedMs: null };
  return { lastSeenMs: gather.atMs - Number(silentMs), noticedMs: gather.atMs };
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
  const [all, end] = splitAt(
    later,
    ({ event, text }) =>
      event === 'start' || (event === 'node-lost' && text.startsWith(`${node} `)),
  );
  const [absent, back] = splitAt(
    all,
    ({ event, text }) => event === 'membership' && text.split(/[:,] /).includes(node),
  );
  const fences = absent.filter(
    ({ event, text }) => event.startsWith('fence-') && text.split(/[\s:;]+/).includes(node),
  );
  const [tries, proof] = splitAt(
    fences,
    ({ event, text }) =>
      event === 'fence-by-hand' ||
      (event === 'fence-confirmed' && text.startsWith(`${node} is fenced`)),
  );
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
    const [, resource, task, node] =
      /^(\S+?)(?::\d+)? (start|promote) on (\S+): /.exec(event.text) ?? [];
    const key = `${resource ?? ''} ${task ?? ''}`;
    if (node !== undefined && !starts.has(key)) starts.set(key, { node, event });
  }
  return starts;
}
