/** Follows each container from one observation to the next, and applies its restart policy. All functions are pure. */
import type { ComposeService } from '@holdfast/compose';
import { type Container, isActive } from './containers.ts';

/** All times are monotonic. */
export type History = {
  /** The engine's start time, which identifies the current run. */
  readonly startedAt: string;
  /** When the current run was requested or first seen. Undefined before the first attempt. */
  readonly runSince?: number;
  readonly firstRunAt?: number;
  /** Set from a request of the agent until the next observation. */
  readonly isRequested?: boolean;
  /** The engine's error for that request. */
  readonly error?: string | undefined;
  /** The end of the current run. */
  readonly end?: { readonly at: number; readonly isManual: boolean } | undefined;
  /** The exit status of the latest run that ended by itself. */
  readonly exitCode?: number;
  /** The consecutive runs that were shorter than `STEADY_MS`. */
  readonly shortRuns: number;
  /** The consecutive failures without a run of `RECOVERED_MS` between them. */
  readonly crashes: number;
  readonly restarts: number;
  readonly hasWorked?: boolean;
  /** Whether any run has listened on a port, and whether the current one has. */
  readonly hasListened?: boolean;
  readonly isListening?: boolean;
  readonly downSince?: number | undefined;
};

export type Observation = {
  /** The status is `removed` if the engine no longer has the container. */
  readonly container: Container;
  readonly service: Pick<ComposeService, 'isJob' | 'restart' | 'dependencies' | 'hasPorts'>;
  /** Whether a user has stopped the container, or is stopping it. */
  readonly isStoppedByHand: boolean;
  readonly hasProcess: boolean;
  readonly isListening: boolean;
  /** Whether the container is left in the network namespace of an earlier run of another one. */
  readonly isCutOff: boolean;
};

/**
 * - `waiting`: not yet started, because of its dependencies
 * - `resting`: has exited with status 0, and will be restarted
 * - `failing`: is unhealthy, or has failed and does not yet run steadily again
 * - `ended`: will not be restarted, and is not a `finished` job
 */
export type Condition =
  | 'waiting'
  | 'starting'
  | 'working'
  | 'resting'
  | 'finished'
  | 'suspended'
  | 'failing'
  | 'ended';

export type Member = Observation & {
  readonly history: History;
  readonly condition: Condition;
};

/** Docker resets its restart delay after a run of this length. */
export const STEADY_MS = 10_000;
export const RECOVERED_MS = 30_000;
/** How long a container may take to open its port, or to find its database. */
export const WARM_UP_MS = 5 * 60_000;
const STABLE_MS = 3000;
const FIRST_DELAY_MS = 100;
const LONGEST_DELAY_MS = 60_000;
/** Clients may be waiting for a container that fails, so its first attempts are closer together than Docker's. */
const PROMPT_DELAY_MS = 4000;
const PROMPT_RESTARTS = 200;

export const NEW_HISTORY: History = { startedAt: '', shortRuns: 0, crashes: 0, restarts: 0 };

/** Returns the history of a container that was started without one. */
export function assumedHistory({ startedAt }: Container, now: number): History {
  return { ...NEW_HISTORY, startedAt, runSince: now - STEADY_MS, hasWorked: true };
}

export function withRequest(history: History, now: number, error: string | undefined): History {
  const { firstRunAt = now, restarts, end } = history;
  return {
    ...history,
    runSince: now,
    firstRunAt,
    restarts: end === undefined ? restarts : restarts + 1,
    isRequested: true,
    isListening: false,
    error,
    end: undefined,
  };
}

export function observe(before: History, seen: Observation, now: number): Member {
  const run = withRun(before, seen.container, now);
  const history = isActive(seen.container) ? whileActive(run, seen, now) : withEnd(run, seen, now);
  const condition = conditionOf(seen, history, now);
  const isDown = condition === 'failing' || condition === 'ended';
  return {
    ...seen,
    condition,
    history: {
      ...history,
      hasWorked: history.hasWorked === true || condition === 'working',
      downSince: isDown ? (history.downSince ?? now) : undefined,
    },
  };
}

/** Returns when a container that has ended is started again, or undefined if it is not. */
export function restartTime(seen: Observation, history: History): number | undefined {
  const { end, exitCode, shortRuns } = history;
  if (end === undefined || end.isManual || seen.container.status === 'removed') return undefined;
  if (!isRestarted(seen, history, end.at)) return undefined;
  const isPrompt = (exitCode !== 0 || isServer(seen, history)) && shortRuns <= PROMPT_RESTARTS;
  const delayMs = shortRuns <= 1 ? 0 : FIRST_DELAY_MS * 2 ** (shortRuns - 1);
  return end.at + Math.min(delayMs, isPrompt ? PROMPT_DELAY_MS : LONGEST_DELAY_MS);
}

export function isServer({ service }: Observation, { hasListened }: History): boolean {
  return service.hasPorts || hasListened === true;
}

export function runMs({ runSince }: History, now: number): number {
  return now - (runSince ?? now);
}

function isRestarted({ service }: Observation, history: History, now: number): boolean {
  const { restart, isJob } = service;
  const { exitCode, restarts, hasWorked, firstRunAt = -Infinity } = history;
  if (exitCode === 0) return restart.when === 'always' && !isJob;
  switch (restart.when) {
    case 'always':
      return true;
    case 'on-failure':
      return restart.attemptsMax === 0 || restarts < restart.attemptsMax;
    case 'no':
      // An application may exit because its database is not ready, and no user is present to start it again.
      return !isJob && hasWorked !== true && now - firstRunAt < WARM_UP_MS;
  }
}

/** A start by a user resets the counters, as it does in Docker. */
function withRun(history: History, { startedAt, status }: Container, now: number): History {
  if (history.isRequested === true) return { ...history, startedAt, isRequested: false };
  if (startedAt === history.startedAt || status === 'created') return history;
  const { hasWorked = false, hasListened = false } = history;
  return { ...NEW_HISTORY, startedAt, runSince: now, hasWorked, hasListened };
}

function whileActive(history: History, seen: Observation, now: number): History {
  return {
    ...history,
    end: undefined,
    crashes: runMs(history, now) < RECOVERED_MS ? history.crashes : 0,
    ...(seen.isListening && { isListening: true, hasListened: true }),
  };
}

function withEnd(history: History, seen: Observation, now: number): History {
  if (history.end !== undefined || history.runSince === undefined) return history;
  const end = { at: now, isManual: seen.isStoppedByHand };
  if (end.isManual) return { ...history, end };
  const exitCode = seen.container.exitCode || Number(history.error !== undefined);
  const lastedMs = runMs(history, now);
  const earlier = lastedMs < RECOVERED_MS ? history.crashes : 0;
  return {
    ...history,
    end,
    exitCode,
    shortRuns: lastedMs < STEADY_MS ? history.shortRuns + 1 : 0,
    crashes: exitCode === 0 ? 0 : earlier + 1,
  };
}

function conditionOf(seen: Observation, history: History, now: number): Condition {
  const { container, service } = seen;
  if (container.status === 'removed') return removedCondition(seen, history);
  if (isActive(container)) return activeCondition(seen, history, now);
  if (history.end === undefined) return 'waiting';
  if (history.end.isManual) return 'suspended';
  const isClean = history.exitCode === 0;
  if (restartTime(seen, history) === undefined)
    return isClean && service.isJob ? 'finished' : 'ended';
  return isClean && !isServer(seen, history) ? 'resting' : 'failing';
}

/** Pruning removes finished jobs, but also those that have not yet run. */
function removedCondition({ service }: Observation, { exitCode, hasWorked }: History): Condition {
  const hasSucceeded = exitCode === undefined ? hasWorked === true : exitCode === 0;
  return service.isJob && hasSucceeded ? 'finished' : 'ended';
}

function activeCondition(seen: Observation, history: History, now: number): Condition {
  const { status, health } = seen.container;
  if (status === 'paused' || seen.isStoppedByHand) return 'suspended';
  if (health === 'unhealthy' || !seen.hasProcess) return 'failing';
  const upMs = runMs(history, now);
  if (isLooping(seen, history) && (upMs < STEADY_MS || health === 'starting')) return 'failing';
  return upMs < STABLE_MS || health === 'starting' || isOpening(history, upMs)
    ? 'starting'
    : 'working';
}

function isOpening({ hasListened, isListening }: History, upMs: number): boolean {
  return hasListened === true && isListening !== true && upMs < WARM_UP_MS;
}

function isLooping(seen: Observation, history: History): boolean {
  return history.crashes > 1 || (history.shortRuns > 1 && isServer(seen, history));
}
