/** Decides whether a daemon may rely on what its predecessor on the same host knew about stopped nodes. */
import { clusterOption, type Configuration } from '@holdfast/cib';
import { isSbdFenceDevice, readFencingConfig } from '@holdfast/fencing';
import type { ControllerConfig } from '../inputs-and-effects.ts';
import type { StoppedNodes } from './witness-state.ts';

/**
 * Returns the list that the previous daemon left, or undefined if the nodes on it may have taken over since.
 *
 * Other nodes must fence this one before they take over. Fencing by power erases the list, which is valid for only one
 * boot. SBD does not reset a node whose daemon is stopped, and fabric fencing resets no node at all.
 */
export function usableStoppedNodes(
  kept: StoppedNodes | undefined,
  { self, votes, partitionRules }: ControllerConfig,
  configuration: Configuration,
): StoppedNodes | undefined {
  if (kept === undefined) return undefined;
  const otherVotes = [...votes].reduce((sum, [id, count]) => (id === self ? sum : sum + count), 0);
  const mayOthersTakeOver =
    partitionRules.coldStartVotes <= otherVotes ||
    clusterOption(configuration, 'no-quorum-policy') === 'ignore';
  const mayOutliveFencing = readFencingConfig(configuration).devices.some(
    (device) => isSbdFenceDevice(device) || device.isUnfencing === true,
  );
  return mayOthersTakeOver && mayOutliveFencing ? undefined : kept;
}
