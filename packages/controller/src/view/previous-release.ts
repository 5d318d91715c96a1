/** Recognizes a node of 0.6.0 during a rolling upgrade. Remove this file in 0.8.0. */
import type { ControllerState } from '../state.ts';

/**
 * Returns true if a node ran 0.6.0 when it was last a member. Such a node applies the fencing delays as configured, and
 * with a quorum device it implies neither `wait_for_all` nor `resume-policy`.
 */
export function hasPreviousRelease({ config, resume }: ControllerState): boolean {
  return [...config.names.keys()].some((id) => resume.hasSafeDefaults.get(id) === false);
}
