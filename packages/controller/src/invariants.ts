/** The invariants of the controller. Those of the views and of the configuration store have their own files. */
import { InvariantError } from '@holdfast/base';
import { checkTransitionInvariants } from '@holdfast/transition';
import { activeDcWalks } from './dc/draining.ts';
import type { DcWalk, TransitionRunner } from './dc/runner-state.ts';
import type { ControllerState } from './state.ts';
import { checkStoreInvariants, checkStoreRuntimeInvariants } from './store/invariants.ts';
import { checkViewInvariants } from './view/invariants.ts';

/** Checks the invariants that no peer, file or operator can violate. The daemon runs this check after every step. */
export function checkControllerRuntimeInvariants(state: ControllerState): void {
  const { view, transitionRunner, replica, config, store } = state;
  const { batch } = state.ring;
  const kind = transitionRunner.draining.length > 0 ? 'draining' : transitionRunner.phase.kind;
  if (kind !== 'idle' && (view.kind !== 'agreed' || state.quorum.kind === 'pending'))
    throw new InvariantError(
      `a transition runs only in a view that is agreed and counted: phase ${kind}, view ${view.kind}`,
    );
  if (kind !== 'idle' && replica.seniority[0] !== config.self)
    throw new InvariantError(
      `only the DC runs a transition: node ${config.self}, members by seniority ${replica.seniority.join(', ')}`,
    );
  if (batch !== undefined && view.kind !== 'agreed')
    throw new InvariantError(`a batch does not outlive its view: batch ${batch.id}`);
  if (store.prepared !== undefined && store.prepared.id !== batch?.id)
    throw new InvariantError(
      `the prepared configuration belongs to the current batch: prepared ${store.prepared.id}`,
    );
  checkStoreRuntimeInvariants(store);
}

/** Checks all invariants of the controller, including those of its current transition. */
export function checkControllerInvariants(state: ControllerState): void {
  checkControllerRuntimeInvariants(state);
  checkViewInvariants(state);
  checkStoreInvariants(state);
  checkTransitionRunner(state);
  checkPendingFences(state);
  checkLocalOperations(state);
  checkLeaving(state);
}

function checkTransitionRunner({
  transitionRunner,
  scheduling: { dirty },
  agreement: { fencesInFlight },
}: ControllerState): void {
  const { phase } = transitionRunner;
  const [fence] = fencesInFlight;
  if (fence !== undefined && (phase.kind === 'scheduling' || phase.kind === 'walking'))
    throw new InvariantError(
      `the DC waits while earlier fencing may still power off a member: ${fence.executor} is fencing ${fence.target}`,
    );
  for (const walk of activeDcWalks(transitionRunner))
    checkWalk(transitionRunner, walk, walk === phase ? dirty : 'it is draining');
}

function checkWalk(
  { completed }: TransitionRunner,
  walk: DcWalk,
  outdated: string | undefined,
): void {
  const { transition, inFlight, number } = walk;
  checkTransitionInvariants(transition);
  const ended = completed.filter((each) => each.walk === walk);
  if (transition.isFinished || inFlight.size + ended.length !== transition.inFlight)
    throw new InvariantError(
      `the DC waits for exactly the actions in flight: transition ${number} has ${transition.inFlight}, and the DC waits for ${inFlight.size}`,
    );
  if (outdated !== undefined && !transition.isAborted)
    throw new InvariantError(
      `an outdated transition is aborted: transition ${number} continues although ${outdated}`,
    );
}

function checkPendingFences({
  view,
  replica,
  agreement: { expectedFenceEnds },
}: ControllerState): void {
  if (view.kind !== 'agreed') return;
  for (const { state, id, target, origin, originLife } of replica.fences) {
    // An earlier executor may have announced a result, which ends the operation when it is delivered.
    if (state !== 'pending' || expectedFenceEnds.has(id)) continue;
    const isMember = replica.nodes.get(origin)?.inCluster === true;
    if (!isMember || replica.incarnations.get(origin) !== originLife)
      throw new InvariantError(
        `a pending fencing operation is assigned to a running member: ${id} against ${target} is assigned to ${origin}`,
      );
  }
}

function checkLocalOperations({ local }: ControllerState): void {
  for (const key of local.before.keys())
    if (!local.running.has(key))
      throw new InvariantError(
        `history is saved for rollback only while its operation is pending: operation ${key}`,
      );
}

function checkLeaving({ witness, waiting, leavingSince }: ControllerState): void {
  if (witness.isDisarming && witness.announced !== 'refused')
    throw new InvariantError(
      `a node that is about to disarm its watchdog has withdrawn its promise: the promise is ${witness.announced}`,
    );
  if (leavingSince !== undefined) return;
  for (const [id, { kind }] of waiting)
    if (kind === 'stopping')
      throw new InvariantError(
        `a stop request waits only while the node is leaving: request ${id}`,
      );
}
