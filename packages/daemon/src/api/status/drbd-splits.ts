/**
 * Finds the DRBD volumes that are in split brain. One node cannot tell a split brain from a connection that was closed
 * by hand, so the data generations of the disconnected copies are compared across the members.
 */
import type { NodeName } from '@holdfast/base';
import { compareGenerations, type DrbdGenerationsByResource } from '@holdfast/drbd';
import type { DrbdVolumeFacts } from '@holdfast/ipc';
import type { NodeDriver } from '../../node/driver.ts';

const RESPONSE_MS_MAX = 2500;

/** Returns the volumes with `isSplitBrain`, unless a disconnected volume could not be compared with any other copy. */
export async function withSplitBrains(
  { diagnostics, parts }: NodeDriver,
  volumes: readonly DrbdVolumeFacts[],
): Promise<readonly DrbdVolumeFacts[]> {
  const isApart = ({ peers }: DrbdVolumeFacts): boolean =>
    peers.some(({ connection }) => connection === 'StandAlone' || connection === 'Connecting');
  const params = { resources: [...new Set(volumes.filter(isApart).map((each) => each.resource))] };
  const ask = async (node: NodeName): Promise<DrbdGenerationsByResource> => {
    if (params.resources.length === 0) return {};
    const request = { method: 'drbd.generations', params } as const;
    const response = await diagnostics.call(request, node, RESPONSE_MS_MAX);
    return response.ok ? response.value : {};
  };
  const { self } = parts.confFile.configured;
  const others = parts.node.power.members.map(({ name }) => name).filter((n) => n !== self.name);
  const [own = {}, ...copies] = await Promise.all([self.name, ...others].map(ask));
  return volumes.map((volume) => {
    if (!isApart(volume)) return { ...volume, isSplitBrain: false };
    const relations = copies.flatMap(
      (copy) => compareGenerations(own[volume.resource] ?? [], copy[volume.resource] ?? []) ?? [],
    );
    return relations.length === 0
      ? volume
      : { ...volume, isSplitBrain: relations.includes('diverged') };
  });
}
