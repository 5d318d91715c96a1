/** The methods of `crm cluster rehearse`. The daemons run the rehearsal, and the client only follows it. */
import {
  flag,
  integer,
  list,
  oneOf,
  optional,
  orNull,
  record,
  text,
  texts,
  type ValueOf,
  word,
} from '../schema-parts.ts';
import { nothing } from './common.ts';
import { rehearsalResult } from './readiness.ts';

export const REHEARSAL_TIMEOUT_MS = { min: 1000, max: 3_600_000 } as const;

const timeout = integer(REHEARSAL_TIMEOUT_MS.min, REHEARSAL_TIMEOUT_MS.max);

const rehearsalRequest = record({
  user: word,
  powerCycle: flag,
  /** URLs and shell commands. If there are none, the open ports of the floating addresses are checked. */
  checks: list(word),
  /** The limit for each move and each boot. */
  timeoutMs: timeout,
  checkTimeoutMs: timeout,
  /** Records a refusal as a failure, and skips the rehearsal if another node's timer was first. */
  isScheduled: flag,
  /** Sets the shortest safe fencing delay if the rehearsal passes. */
  setDelay: optional(flag),
});

export type RehearsalRequest = ValueOf<typeof rehearsalRequest>;

const rehearsalRound = record({
  /** The node that is vacated. */
  node: text,
  /** The node that acts as the client while the services are on `node`. */
  peer: text,
  /** `isLive` marks a live migration. */
  moves: list(
    record({ resource: text, task: oneOf('start', 'promote'), to: text, isLive: optional(flag) }),
  ),
  /** `isTentative` marks a port that may belong to a program outside the cluster, which only the move reveals. */
  checks: list(record({ target: text, label: text, isTentative: flag })),
  /** One device of each fencing level that is drilled. */
  devices: texts,
  /** The one of `devices` that represents the node's watchdog. */
  watchdog: optional(text),
  /** The resources that stay on the node, and that a power cycle therefore interrupts. */
  remaining: texts,
});

export type RehearsalRound = ValueOf<typeof rehearsalRound>;

export const REHEARSAL_METHODS = {
  /** Asks every member whether a change to the hosts or a rehearsal is in progress, since they exclude each other. */
  'change.status': {
    params: nothing,
    result: record({
      /** Describes the running change and its process. */
      running: orNull(text),
      isRehearsing: flag,
    }),
  },
  /** Runs the preflight and client checks, and changes nothing. Fails with `unsafe` if the cluster is not ready. */
  'rehearsal.plan': { params: rehearsalRequest, result: record({ rounds: list(rehearsalRound) }) },
  /** Starts a rehearsal. `id` is null if a scheduled rehearsal was skipped. */
  'rehearsal.start': { params: rehearsalRequest, result: record({ id: orNull(text) }) },
  /** Returns the progress. The rehearsal is canceled if the client that started it does not call this for 10 s. */
  'rehearsal.follow': {
    params: record({ id: word, cancel: flag }),
    result: record({
      steps: texts,
      result: orNull(rehearsalResult),
      /** The result so far, if all moves have passed and this node is power-cycled next. The client may then exit. */
      interim: optional(rehearsalResult),
    }),
  },
};
