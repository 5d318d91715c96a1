/**
 * Records when the events in the replicated state happened, on this member's monotonic clock.
 *
 * A timestamp comes from the wall clock of the node that wrote it. That clock may be wrong, and may have been set
 * since. Subtracting a timestamp from the local time would let a failure expire before it has been recovered. The
 * timestamp therefore only identifies the event: each member notes when the event was delivered, and passes its age on
 * to members that join later. These times are not replicated state, so members of any version can share a ring.
 */
import { instant, type Instant, type NodeId, type NodeName } from '@holdfast/base';
import type { CibNodeState, HistoryEntry } from '@holdfast/cib';
import type { ClusterCommand, ViewOffer } from '../commands.ts';
import { failureStamp, isCountedFailure } from '../operations/operation-history.ts';
import { type ControllerState, localNodeName, nodeNameOf, wallClockMs } from '../state.ts';
import { unconfirmedUntilMs } from '../store/unconfirmed-commits.ts';

/** Smaller differences are explained by delivery times, and by timestamps in whole seconds. */
export const CLOCK_TOLERANCE_MS = 2000;
/** The number of new events after which those that are no longer recorded are dropped. */
const UNUSED_EVENTS_MAX = 256;
/** Only recent fencing operations are compared with each other. */
const FENCES_TIMED = 32;

/** The node that an event concerns, and its timestamp. */
type EventId = readonly [node: NodeName, stampMs: number];

export function isFailureTimeAttribute(name: string): boolean {
  return name.startsWith('last-failure-');
}

function eventsOfNode(
  name: NodeName,
  { history, transientAttributes }: Pick<CibNodeState, 'history' | 'transientAttributes'>,
): readonly EventId[] {
  const seconds = new Set(history.flatMap(({ ops }) => ops.map((op) => op.lastRcChange)));
  for (const [attribute, value] of Object.entries(transientAttributes))
    if (attribute === 'shutdown' || isFailureTimeAttribute(attribute)) seconds.add(Number(value));
  return [...seconds].map((each) => [name, each * 1000]);
}

function nodeEvents(state: ControllerState): readonly EventId[] {
  return [
    ...eventsOfNode(localNodeName(state), state.local.own),
    ...[...state.replica.nodes].flatMap(([name, node]) => eventsOfNode(name, node)),
    ...[...state.agreement.underWay.values()].flatMap(({ node, before }) =>
      (before?.ops ?? []).map(({ lastRcChange }): EventId => [node, lastRcChange * 1000]),
    ),
  ];
}

function recordedEvents(state: ControllerState): readonly EventId[] {
  const { shutdownLocks, fences, proofs } = state.replica;
  return [
    ...nodeEvents(state),
    ...shutdownLocks.map(({ node, since }): EventId => [node, since * 1000]),
    ...proofs.map(({ target, atMs }): EventId => [target, atMs]),
    ...fences.slice(-FENCES_TIMED).flatMap(({ target, startedAtMs, endedAtMs }): EventId[] => [
      [target, startedAtMs],
      [target, endedAtMs ?? 0],
    ]),
  ];
}

function timeOf({ eventTimes }: ControllerState, [node, stampMs]: EventId): Instant | undefined {
  return eventTimes.byNode.get(node)?.get(stampMs);
}

/** If a clock that was set back repeats a timestamp, the later event counts, so that nothing expires early. */
function noteEvent(state: ControllerState, [node, stampMs]: EventId, at: number): void {
  if (!Number.isFinite(stampMs) || stampMs <= 0) return;
  const { eventTimes } = state;
  const times = eventTimes.byNode.get(node) ?? new Map<number, Instant>();
  if (at - (times.get(stampMs) ?? -Infinity) <= CLOCK_TOLERANCE_MS) return;
  eventTimes.byNode.set(node, times.set(stampMs, instant(at)));
  eventTimes.added += 1;
}

function dropUnusedEvents(state: ControllerState): void {
  const kept = recordedEvents(state).map((id) => ({ id, at: timeOf(state, id) }));
  state.eventTimes.byNode.clear();
  for (const { id, at } of kept) if (at !== undefined) noteEvent(state, id, at);
  state.eventTimes.added = 0;
}

/** Notes an operation that has just ended. Its timestamp is that of its start, and a failure also has one for its end. */
export function noteOperationTime(
  state: ControllerState,
  node: NodeName,
  entry: HistoryEntry,
  now: Instant,
): void {
  noteEvent(state, [node, entry.lastRcChange * 1000], now - entry.execMs);
  if (isCountedFailure(entry)) noteEvent(state, [node, failureStamp(entry) * 1000], now);
}

/** Notes the event that a command reports, if any. Call this before the command is applied. */
export function noteCommandTime(
  state: ControllerState,
  command: ClusterCommand,
  now: Instant,
): void {
  if (state.eventTimes.added > UNUSED_EVENTS_MAX) dropUnusedEvents(state);
  if (command.kind === 'result' || command.kind === 'operation-lost')
    noteOperationTime(state, command.action.node, command.entry, now);
  else if (command.kind === 'simulated-failure')
    noteEvent(state, [command.node, Math.floor(command.atMs / 1000) * 1000], now);
  else if (command.kind === 'attribute' && command.name === 'shutdown')
    noteEvent(state, [command.node, Number(command.value) * 1000], now);
  else if (command.kind === 'drill-end')
    noteEvent(state, [command.proof.target, command.proof.atMs], now);
  else if ('atMs' in command && 'target' in command)
    noteEvent(state, [command.target, command.atMs], now);
}

export function eventAgesOffer(
  state: ControllerState,
  now: Instant,
): Pick<ViewOffer, 'atMs' | 'ages' | 'confirmation'> {
  dropUnusedEvents(state);
  const ages = [...state.eventTimes.byNode].flatMap(([node, times]) =>
    [...times].map(([stampMs, at]) => [node, stampMs, Math.round(now - at)] as const),
  );
  const atMs = wallClockMs(state, now);
  const { unconfirmed } = state;
  if (unconfirmed === undefined) return { atMs, ages };
  return {
    atMs,
    ages,
    confirmation: { untilMs: unconfirmed.untilMs, inMs: unconfirmed.dueAt - now },
  };
}

/**
 * Learns of later events that have repeated a known timestamp, which happens with whole seconds after a clock was set
 * back. The ages are compared with this member's own offer, so that a slow agreement makes no event younger.
 */
function adoptRepeatedEvents(
  state: ControllerState,
  offers: ReadonlyMap<NodeId, ViewOffer>,
  now: Instant,
): void {
  const lowestAges = new Map<string, number>();
  for (const [node, stampMs, ageMs] of [...offers.values()].flatMap(({ ages }) => ages)) {
    const key = `${node} ${stampMs}`;
    if (stampMs % 1000 === 0) lowestAges.set(key, Math.min(ageMs, lowestAges.get(key) ?? ageMs));
  }
  for (const [node, stampMs, ageMs] of offers.get(state.config.self)?.ages ?? []) {
    const at = timeOf(state, [node, stampMs]);
    const lowestMs = lowestAges.get(`${node} ${stampMs}`);
    if (at !== undefined && lowestMs !== undefined)
      noteEvent(state, [node, stampMs], Math.min(now, at + ageMs - lowestMs));
  }
}

/**
 * Learns the times of the events that this member has not witnessed. If no member reports an age, the timestamp is
 * compared with the clock of its own node.
 */
export function adoptEventAges(
  state: ControllerState,
  offers: ReadonlyMap<NodeId, ViewOffer>,
  now: Instant,
): void {
  const adopt = (id: EventId, ageMs: number): void => {
    if (timeOf(state, id) === undefined) noteEvent(state, id, now - Math.max(0, ageMs));
  };
  adoptRepeatedEvents(state, offers, now);
  const untilMs = unconfirmedUntilMs(state.store.root);
  for (const { ages, confirmation } of offers.values()) {
    for (const [node, stampMs, ageMs] of ages) adopt([node, stampMs], ageMs);
    if (
      untilMs !== undefined &&
      confirmation?.untilMs === untilMs &&
      state.unconfirmed?.untilMs !== untilMs
    )
      state.unconfirmed = { untilMs, dueAt: instant(now + confirmation.inMs) };
  }
  const clocks = new Map([...offers].map(([id, { atMs }]) => [nodeNameOf(state, id), atMs]));
  for (const [node, stampMs] of nodeEvents(state)) {
    const clockMs = clocks.get(node);
    if (clockMs !== undefined) adopt([node, stampMs], clockMs - stampMs);
  }
}

/** Returns the time of an event on the local wall clock. A timestamp that is about right, or unknown, is unchanged. */
export function localEventTimeMs(state: ControllerState, node: NodeName, stampMs: number): number {
  const at = timeOf(state, [node, stampMs]);
  if (at === undefined || state.wallOffsetMs === 0) return stampMs;
  const localMs = Math.round(at + state.wallOffsetMs);
  return Math.abs(localMs - stampMs) <= CLOCK_TOLERANCE_MS ? stampMs : localMs;
}
