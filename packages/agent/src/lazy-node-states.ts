/** Loads the XML parser only if an agent needs it. */
import type * as NodeStates from './node-states.ts';

/** Returns the state of each node that the cluster has seen. Rejects if the cluster does not respond. */
export const readNodeStates: typeof NodeStates.readNodeStates = async (caller, options) =>
  (await import('./node-states.ts')).readNodeStates(caller, options);
