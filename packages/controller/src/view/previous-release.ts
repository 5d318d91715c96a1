/** What a member with 0.6.0 needs during a rolling upgrade. Remove in 0.8.0, except for the two constants. */
import type { ControllerState } from '../state.ts';

/** The oldest release that can be in a cluster with this one, and its ring protocol. */
export const PREVIOUS_RELEASE = '0.6.0';
export const PREVIOUS_PROTOCOL = 10;

/**
 * Without `containsFaults`, 0.6.0 bans resources with non-ASCII names from the sender. Without `canYield`, it believes
 * that the sender never yields in a split.
 */
export const OFFER_FOR_PREVIOUS_RELEASE = { containsFaults: true, canYield: true } as const;

/**
 * Returns true if a node was last seen in a ring of 0.6.0. That release applies the fencing delays as configured, and
 * with a quorum device it implies neither `wait_for_all` nor `resume-policy`.
 */
export function hasPreviousRelease({ config, releases }: ControllerState): boolean {
  return [...config.names.keys()].some((id) => releases.protocols.get(id) === PREVIOUS_PROTOCOL);
}

/** Returns true if the members know the default monitors, which 0.6.0 would take for removed operations. */
export function hasDefaultMonitors({ config, releases }: ControllerState): boolean {
  return (releases.protocols.get(config.self) ?? 0) > PREVIOUS_PROTOCOL;
}
