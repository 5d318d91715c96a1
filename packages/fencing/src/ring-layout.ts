/** Checks the nodes and quorum settings of corosync.conf, for a running daemon and for a file alike. */
import { clusterOption, type Configuration } from '@holdfast/cib';
import { type ArbitratorPlacement, arbitratorPlacementWarnings } from './arbitrator-placement.ts';
import { readFencingConfig } from './configuration.ts';

export type RingLayout = {
  readonly isTwoNode: boolean;
  readonly arbitrator: ArbitratorPlacement | undefined;
};

/** Without a configuration, returns the warnings that corosync.conf alone justifies. */
export function ringLayoutWarnings(
  { isTwoNode, arbitrator }: RingLayout,
  configuration?: Configuration,
): readonly string[] {
  return [
    ...(arbitrator ? arbitratorPlacementWarnings(arbitrator, configuration) : []),
    ...(isTwoNode && configuration ? twoNodeWarnings(configuration) : []),
  ];
}

function twoNodeWarnings(configuration: Configuration): readonly string[] {
  const isOn = clusterOption(configuration, 'stonith-enabled');
  const hasDevice = readFencingConfig(configuration).devices.length > 0;
  if (isOn && hasDevice) return [];
  const why = isOn ? 'no fence device is in use' : 'fencing is disabled';
  return [
    `two_node is set, but ${why}: if the nodes lose contact, both will have quorum and may start the same resources; configure a fence device for each node`,
  ];
}
