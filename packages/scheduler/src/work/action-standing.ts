/**
 * Changes whether an action is required and whether it is runnable.
 *
 * The caller must supply a cause for every change. A cause is a string constant or an existing object, so passing it
 * costs nothing. The cause is recorded only if an explanation was requested.
 */
import type { ActionCause, ScheduledAction } from './action.ts';

type Changed = { isOptional: boolean; isRunnable: boolean };

export function requireAction(action: ScheduledAction, cause: ActionCause): void {
  if (action.isOptional && action.rare !== undefined) action.rare.needCause = cause;
  const changed: Changed = action;
  changed.isOptional = false;
}

/** Makes the action optional, so that it runs only if another action requires it. */
export function spareAction(action: ScheduledAction, cause: ActionCause): void {
  if (!action.isOptional && action.rare !== undefined) action.rare.needCause = cause;
  const changed: Changed = action;
  changed.isOptional = true;
}

export function blockAction(action: ScheduledAction, cause: ActionCause): void {
  if (action.isRunnable && action.rare !== undefined) action.rare.blockCause = cause;
  const changed: Changed = action;
  changed.isRunnable = false;
}

/** Makes the action runnable and clears the cause that blocked it. */
export function unblockAction(action: ScheduledAction): void {
  if (action.rare !== undefined) action.rare.blockCause = undefined;
  const changed: Changed = action;
  changed.isRunnable = true;
}
