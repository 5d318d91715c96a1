/**
 * When the DC asks the scheduler. While changes of the configuration keep coming, it asks about several at once:
 * asked about each, the scheduler would take a processor for itself, and every result would be out of date. Where all
 * results are, the DC holds the next change back until one is not: nothing is ever decided on an older configuration.
 */
import { type Instant, instantAfter, milliseconds } from '@holdfast/base';
import type { ClusterCommand } from '../commands.ts';
import {
  emitControllerEffect,
  logControllerEvent,
  multicastClusterCommand,
} from '../emit-effects.ts';
import { dcVisibleCib } from '../operations/operations-under-way.ts';
import type { ControllerState } from '../state.ts';
import { cibSnapshot } from './cib-snapshot.ts';
import type { TransitionRunner } from './runner-state.ts';

/** After a result, changes of the configuration wait for so many times as long as it took: a tenth of a processor. */
const REST_FACTOR = 9;
const REST_MS_MAX = 300;
/** While every rest ends with a change that waits, each is twice as long as the last, up to this. */
const BACKOFF_MS_MAX = 100;

/** For so long the DC may decide nothing while the configuration changes. */
const OVERTAKEN_MS_MAX = milliseconds(500);
/** Changes do not wait for a scheduler that takes longer. */
const HELD_MS_MAX = milliseconds(5000);

/** Is the changed configuration a reason to decide anew, now? */
export function lookAtChangedConfiguration(deciding: TransitionRunner, now: Instant): void {
  const { phase, restsUntil, heldChanges } = deciding;
  if (!deciding.isConfigurationNew || phase.kind === 'scheduling') return;
  if (
    heldChanges === undefined &&
    phase.kind === 'idle' &&
    restsUntil !== undefined &&
    now < restsUntil
  ) {
    deciding.isRestAwaited = true;
    return;
  }
  deciding.isConfigurationNew = false;
  deciding.dirty ??= 'the configuration changed';
}

export function askScheduler(state: ControllerState, now: Instant): void {
  const { transitionRunner: deciding } = state;
  deciding.lastSeq += 1;
  deciding.phase = { kind: 'scheduling', seq: deciding.lastSeq };
  const { dirty: why = '' } = deciding;
  logControllerEvent(state, 'debug', 'schedule', `running the scheduler: ${why}`);
  deciding.dirty = undefined;
  deciding.isConfigurationNew = false;
  deciding.askedAt = now;
  deciding.recheckAt = undefined;
  const { overtakenSince } = deciding;
  if (overtakenSince !== undefined && now - overtakenSince >= OVERTAKEN_MS_MAX)
    deciding.heldChanges ??= { until: instantAfter(now, HELD_MS_MAX), words: [] };
  emitControllerEffect(state, {
    kind: 'schedule',
    seq: deciding.lastSeq,
    why,
    cib: dcVisibleCib(state, cibSnapshot(state), now),
  });
}

/** False: the result is out of date. */
export function endSchedulerCall(deciding: TransitionRunner, now: Instant): boolean {
  const tookMs = now - (deciding.askedAt ?? now);
  const backoffMs = deciding.isRestAwaited ? Math.min(2 * deciding.restMs, BACKOFF_MS_MAX) : 0;
  deciding.restMs = Math.max(Math.min(REST_FACTOR * tookMs, REST_MS_MAX), backoffMs);
  deciding.isRestAwaited = false;
  deciding.phase = { kind: 'idle' };
  deciding.restsUntil = instantAfter(now, milliseconds(deciding.restMs));
  const isNew = deciding.dirty === undefined && !deciding.isConfigurationNew;
  if (isNew) deciding.overtakenSince = undefined;
  else if (deciding.isConfigurationNew) deciding.overtakenSince ??= now;
  return isNew;
}

/** Without the DC's word that it has prepared a change, nobody puts that in force. True: it is said later. */
export function holdPreparedChange(deciding: TransitionRunner, word: ClusterCommand): boolean {
  deciding.heldChanges?.words.push(word);
  return deciding.heldChanges !== undefined;
}

/** When the scheduler's result was not overtaken, or was waited for too long. */
export function releaseHeldChanges(state: ControllerState, now: Instant): void {
  const { heldChanges, overtakenSince } = state.transitionRunner;
  if (heldChanges === undefined) return;
  if (overtakenSince !== undefined) {
    if (now < heldChanges.until) return;
    state.transitionRunner.overtakenSince = now;
  }
  state.transitionRunner.heldChanges = undefined;
  for (const word of heldChanges.words) multicastClusterCommand(state, word);
}
