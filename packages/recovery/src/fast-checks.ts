/**
 * Runs the fast check of each hot standby on this node, and publishes its result for the scheduler. It restarts nothing:
 * that is left to the ordinary check.
 */
import {
  type CheckAnswer,
  formatDuration,
  milliseconds,
  note,
  type Note,
  resourceId,
} from '@holdfast/base';
import { isSuspensionWarning } from '@holdfast/executor';
import {
  type CheckedService,
  type ClusterNode,
  FAST_CHECK_PREFIX,
  type FastCheckState,
  type HotStandby,
  hotStandbys,
  isInstanceRunning,
  primitivesOf,
  topAncestorOf,
} from '@holdfast/status';
import { isInMaintenance } from './circumstances.ts';
import { followAlarms, type FalseAlarms, newFalseAlarms, patienceMs } from './false-alarms.ts';
import { passIdOf } from './passes.ts';
import type { CheckSituation } from './protocol.ts';
import { REASON_MAX } from './review.ts';

type Situation = Pick<CheckSituation, 'cluster' | 'self' | 'services' | 'executor'>;

export type FastCheckInput =
  /** Is due every second. */
  | { readonly kind: 'review'; readonly situation: Situation }
  | {
      readonly kind: 'answer';
      readonly attempt: number;
      readonly answer: CheckAnswer;
      readonly tookMs: number;
      /** The longest time during the attempt in which the daemon could not have read a response. */
      readonly pauseMs: number;
    };

export type FastCheckEffect =
  /** Runs the check once, after `delayMs`. Exactly one `answer` must follow. */
  | {
      readonly kind: 'check';
      readonly attempt: number;
      readonly service: CheckedService;
      readonly delayMs: number;
      readonly timeoutMs: number;
    }
  | { readonly kind: 'attribute'; readonly name: string; readonly value: FastCheckState | null }
  | Note;

/** The attempts while the instance keeps running. */
type Series = {
  /** The result of `passIdOf`. */
  readonly start: string;
  attempt: number;
  timeoutMs: number;
  result: FastCheckState | undefined;
  failingSince: number | undefined;
  passingSince: number | undefined;
  decidedAt: number;
};

type Watched = {
  readonly hot: HotStandby;
  readonly service: CheckedService;
  readonly alarms: FalseAlarms;
  readonly isSuspended: boolean;
  series: Series | undefined;
};

export type FastChecks = { watched: ReadonlyMap<string, Watched>; lastAttempt: number };

/** An HTTP check costs about 2 ms of CPU time, and a hot standby may use 1% of a core. */
const INTERVAL_MS = 333;
/** One error can be a worker that is being replaced, so a second attempt confirms it. */
const CONFIRM_MS = 50;
/** A common cause ends for both nodes at nearly the same time, and the address must not move in between. */
const RETURN_MS = 3000;
/** The last result is withdrawn if the attempts have had none for this long. */
const UNKNOWN_MS = 5000;

export function newFastChecks(): FastChecks {
  return { watched: new Map(), lastAttempt: 0 };
}

export function stepFastChecks(
  state: FastChecks,
  input: FastCheckInput,
  now: number,
): readonly FastCheckEffect[] {
  if (input.kind === 'review') return review(state, input.situation, now);
  const watched = [...state.watched.values()].find(
    ({ series }) => series?.attempt === input.attempt,
  );
  if (watched?.series === undefined) return [];
  const { series, hot } = watched;
  const before = series.result;
  const isUnconfirmed = takeAnswer(watched, series, input, now);
  const delayMs = isUnconfirmed ? CONFIRM_MS : Math.max(0, INTERVAL_MS - input.tookMs);
  const next = nextAttempt(state, watched, series, delayMs);
  if (series.result === before) return [next];
  return [attributeOf(watched), ...changeNotes(hot, before, series.result, input.answer), next];
}

function review(state: FastChecks, situation: Situation, now: number): FastCheckEffect[] {
  const { cluster, self, services } = situation;
  const effects: FastCheckEffect[] = [];
  const wanted = new Map<string, FastCheckState | null>();
  const all = hotStandbys(cluster).flatMap((hot) => {
    const isSuspended = hasSuspendedProgram(hot, situation);
    if (isSuspended) wanted.set(attributeName(hot), 'suspended');
    // A check of any other host would not examine this node's instance, and a command is too expensive.
    const service = services.findLast(
      ({ resource, isLoopback }) => isLoopback && topAncestorOf(resource) === hot.clone,
    );
    if (service === undefined) return [];
    const { alarms = newFalseAlarms(), series } = state.watched.get(hot.clone.xmlId) ?? {};
    const watched = { hot, service, alarms, series, isSuspended };
    if (followAlarms(alarms, { hot, service, cluster }, now))
      effects.push(onFalseAlarm(watched, now));
    effects.push(...followInstance(state, watched, self, now));
    return watched;
  });
  state.watched = new Map(all.map((watched) => [watched.hot.clone.xmlId, watched]));
  for (const { name, value } of all.map(attributeOf)) wanted.set(name, value);
  const { attributes } = self;
  for (const name of new Set([...wanted.keys(), ...attributes.keys()])) {
    const value = wanted.get(name) ?? null;
    if (name.startsWith(FAST_CHECK_PREFIX) && value !== (attributes.get(name) ?? null))
      effects.push({ kind: 'attribute', name, value });
  }
  return effects;
}

function hasSuspendedProgram({ clone }: HotStandby, { executor }: Situation): boolean {
  return primitivesOf(clone).some(({ xmlId }) =>
    executor.warnings.get(resourceId(xmlId))?.active.some(isSuspensionWarning),
  );
}

function followInstance(
  state: FastChecks,
  watched: Watched,
  self: ClusterNode,
  now: number,
): FastCheckEffect[] {
  const { hot, service } = watched;
  const start = passIdOf(service, self);
  if (isInMaintenance(service, self) || !isInstanceRunning(hot.clone, self))
    watched.series = undefined;
  else if (watched.series?.start !== start) {
    watched.series = {
      ...{ start, attempt: 0, timeoutMs: 0, decidedAt: now },
      ...{ result: undefined, failingSince: undefined, passingSince: undefined },
    };
    return [nextAttempt(state, watched, watched.series, 0)];
  }
  return [];
}

function patienceOf(watched: Watched): number {
  return patienceMs(watched.alarms, watched.hot.limitMs, watched.service.timeoutMs);
}

function nextAttempt(
  state: FastChecks,
  watched: Watched,
  series: Series,
  delayMs: number,
): FastCheckEffect {
  state.lastAttempt += 1;
  series.attempt = state.lastAttempt;
  series.timeoutMs = Math.max(watched.hot.limitMs, patienceOf(watched));
  const { attempt, timeoutMs } = series;
  return { kind: 'check', attempt, service: watched.service, delayMs, timeoutMs };
}

/** Returns true if the next attempt must follow soon. */
function takeAnswer(
  watched: Watched,
  series: Series,
  { answer, tookMs, pauseMs }: FastCheckInput & { kind: 'answer' },
  now: number,
): boolean {
  if (answer.result !== 'passed' || tookMs > watched.hot.limitMs) watched.alarms.strainedAt = now;
  const isTimeout = tookMs > series.timeoutMs - CONFIRM_MS;
  // A daemon that was busy or paused has not given the service its time.
  const isLate = isTimeout && pauseMs > series.timeoutMs / 2;
  if (answer.result === 'passed') takePass(series, now);
  else if (answer.result === 'failed' && !isLate)
    return takeFailure(series, { since: now - tookMs, isTimeout }, patienceOf(watched), now);
  else if (now - series.decidedAt >= UNKNOWN_MS) series.result = undefined;
  return false;
}

function takePass(series: Series, now: number): void {
  series.decidedAt = now;
  series.failingSince = undefined;
  series.passingSince ??= now;
  const hasFailed = series.result === 'failing' || series.result === 'returned';
  series.result = hasFailed && now - series.passingSince < RETURN_MS ? 'returned' : 'passing';
}

function takeFailure(
  series: Series,
  { since, isTimeout }: { readonly since: number; readonly isTimeout: boolean },
  patience: number,
  now: number,
): boolean {
  const isConfirmed = isTimeout || series.failingSince !== undefined;
  series.decidedAt = now;
  series.passingSince = undefined;
  series.failingSince ??= since;
  if (isConfirmed && now - series.failingSince > patience - CONFIRM_MS) series.result = 'failing';
  return !isConfirmed;
}

/** The other node is about to pass again, so a failure that is shorter than the new patience must be withdrawn first. */
function onFalseAlarm(watched: Watched, now: number): Note {
  const { series, hot } = watched;
  const patience = patienceOf(watched);
  if (series?.result === 'failing' && now - (series.failingSince ?? now) < patience)
    series.result = undefined;
  const resource = hot.clone.xmlId;
  const text = `${resource} has recovered by itself after its address moved, as it would from an overload; its fast check must now fail for ${formatDuration(milliseconds(patience))}`;
  return note('notice', 'fast-check-limit', text, { resource });
}

function attributeName({ clone }: HotStandby): string {
  return `${FAST_CHECK_PREFIX}${clone.xmlId}`;
}

function attributeOf({
  hot,
  series,
  isSuspended,
}: Watched): FastCheckEffect & { kind: 'attribute' } {
  const value = isSuspended ? 'suspended' : (series?.result ?? null);
  return { kind: 'attribute', name: attributeName(hot), value };
}

function changeNotes(
  { clone: { xmlId: resource } }: HotStandby,
  before: FastCheckState | undefined,
  after: FastCheckState | undefined,
  answer: CheckAnswer,
): Note[] {
  if (after === 'passing' && before === 'returned')
    return [note('notice', 'fast-check', `${resource}: the fast check passes again`, { resource })];
  if (after !== 'failing' || before === 'returned' || answer.result === 'passed') return [];
  const text = `${resource}: the fast check failed: ${answer.reason.slice(0, REASON_MAX)}`;
  return [note('warning', 'fast-check', text, { resource })];
}
