/** Extracts failovers from one node's log, so that all timestamps in a failover come from the same clock. */
import type { LogFields } from '@holdfast/base';

export type DaemonLogLine = {
  readonly atMs: number;
  /** The node that wrote the log. */
  readonly node: string;
  readonly severity: string;
  /** The machine-readable event code, such as `fence-confirmed`. */
  readonly event: string;
  readonly text: string;
  readonly fields?: LogFields;
};

export function logFieldsOf({ fields = {} }: DaemonLogLine): LogFields {
  return fields;
}

export type RecoveredResource = {
  readonly resource: string;
  /** The task is `promote` if the instance was promoted on the lost node. */
  readonly task: 'start' | 'promote';
  /** Where and when the task succeeded, or null if it has not succeeded. */
  readonly node: string | null;
  readonly atMs: number | null;
};

export type Failover = {
  /** The lost node. `observer` is the node whose log recorded the failover. */
  readonly node: string;
  readonly observer: string;
  /** When the last token arrived, and when the search for members began. Null if the log does not contain the time. */
  readonly lastSeenMs: number | null;
  readonly noticedMs: number | null;
  /** When the remaining nodes agreed that the node was lost. */
  readonly agreedMs: number;
  /**
   * When the node was confirmed off, by a device or manually. Null if that has not happened yet or the cluster does
   * not use fencing.
   */
  readonly fencedMs: number | null;
  /** The part of the time until `fencedMs` that was spent in fencing delays. */
  readonly delayMs: number;
  /** What the node's power devices reported, or why there was no evidence. Null if the log does not say. */
  readonly powerEvidence: { readonly isPresent: boolean; readonly text: string } | null;
  /** The same for ARP and neighbor discovery. Absent if the log does not say. */
  readonly neighborEvidence?: NonNullable<Failover['powerEvidence']>;
  readonly isConfirmedByHand: boolean;
  readonly failedFences: number;
  readonly resources: readonly RecoveredResource[];
  /** True if the node also ran resources that are not listed. */
  readonly hasUnknownResources: boolean;
  /** When the node rejoined, if it did so before it was fenced or any resource moved. */
  readonly returnedMs: number | null;
  /** True if the observer's own daemon exited before any fencing or recovery. */
  readonly isAbandoned: boolean;
  readonly events: readonly DaemonLogLine[];
};

export type FailoverResourceKinds = {
  readonly isKnown: (resource: string) => boolean;
  /** Returns true for a clone instance. The instance itself does not move; only its promoted role does. */
  readonly isInstance: (resource: string) => boolean;
};

/** Returns the failovers in a node's log, oldest first. */
export function failoversInLog(
  { node: observer, events }: { readonly node: string; readonly events: readonly DaemonLogLine[] },
  { isKnown, isInstance }: FailoverResourceKinds,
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
    const power = findEvidenceReport('power', node, events, place);
    const neighbor = findEvidenceReport('neighbor', node, events, place);
    const before = [gather?.event === 'gather' ? gather : [], power ?? [], neighbor ?? []].flat();
    return [
      {
        node,
        observer,
        agreedMs: loss.atMs,
        hasUnknownResources: active.some(({ resource }) => !isKnown(resource)),
        ...notice,
        ...recovery,
        powerEvidence:
          power === undefined
            ? null
            : { isPresent: power.event === 'power-lost', text: power.text },
        ...(neighbor && {
          neighborEvidence: { isPresent: neighbor.event === 'neighbor-lost', text: neighbor.text },
        }),
        events: [...before, loss, ...recovery.events].sort((a, b) => a.atMs - b.atMs),
      },
    ];
  });
}

/** Returns the power monitor's finding for the node loss at `place`, between the node's last membership and fencing. */
function findEvidenceReport(
  kind: 'power' | 'neighbor',
  node: string,
  events: readonly DaemonLogLine[],
  place: number,
): DaemonLogLine | undefined {
  const isBoundary = (line: DaemonLogLine): boolean => {
    const fields = logFieldsOf(line);
    if (line.event === 'membership') return fields.members?.includes(node) === true;
    return line.event === 'start' || (line.event === 'fence-confirmed' && fields.node === node);
  };
  const from = events.slice(0, place).findLastIndex(isBoundary) + 1;
  const [period] = splitAt(events.slice(from), isBoundary);
  const reports = period.filter(
    (line) =>
      (line.event === `${kind}-lost` || line.event === `${kind}-unknown`) &&
      logFieldsOf(line).node === node,
  );
  return reports.at(-1);
}

type WantedResource = Pick<RecoveredResource, 'resource' | 'task'>;

function readNotice(gather: DaemonLogLine | undefined): Pick<Failover, 'lastSeenMs' | 'noticedMs'> {
  const silentMs = gather && logFieldsOf(gather).silentMs;
  if (gather === undefined || silentMs === undefined) return { lastSeenMs: null, noticedMs: null };
  return { lastSeenMs: gather.atMs - silentMs, noticedMs: gather.atMs };
}

type Recovery = Omit<
  Failover,
  | 'node'
  | 'observer'
  | 'hasUnknownResources'
  | 'agreedMs'
  | 'lastSeenMs'
  | 'noticedMs'
  | 'powerEvidence'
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
  // If the node rejoined without being fenced, later starts are not part of the recovery.
  const starts = firstStarts(proof === undefined ? absent : all);
  const found = wanted.map((each) => ({
    ...each,
    start: starts.get(`${each.resource} ${each.task}`),
  }));
  const progress = [proof, ...found.map(({ start }) => start?.event)].flatMap((each) => each ?? []);
  const ending = progress.length === 0 ? (back ?? end) : undefined;
  return {
    fencedMs: proof?.atMs ?? null,
    delayMs: tries
      .filter(({ event }) => event === 'fence-delay-ended')
      .reduce((sum, line) => sum + (logFieldsOf(line).tookMs ?? 0), 0),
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

/** Returns the events before the first match, and the match itself. */
function splitAt(
  events: readonly DaemonLogLine[],
  matches: (event: DaemonLogLine) => boolean,
): readonly [readonly DaemonLogLine[], DaemonLogLine | undefined] {
  const place = events.findIndex(matches);
  return place < 0 ? [events, undefined] : [events.slice(0, place), events[place]];
}

/** Returns the first successful start or promote of each resource, keyed by `RESOURCE TASK`. */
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
