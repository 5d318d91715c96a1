/** Creates this node's state machine from corosync.conf and the state on disk. */
import { randomUUID } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { wallClockNow } from '@holdfast/base';
import { newNodeMachine, type NodeConfig, type NodeDisk, type NodeMachine } from '@holdfast/node';
import { nodeMachineSettings } from '@holdfast/node-settings';
import type { DaemonConfiguration } from '../config/node-configuration.ts';

export function openNodeMachine(
  { conf, self, quorum }: DaemonConfiguration,
  disk: NodeDisk,
  host: Pick<NodeConfig, 'watchdogMs' | 'sbd' | 'bootId' | 'canMissPauses' | 'canBorrowAddresses'>,
): NodeMachine {
  const config = {
    ...nodeMachineSettings(conf, self, quorum),
    incarnation: randomUUID(),
    seed: wallClockNow() % 2 ** 31,
    ...host,
    canProbeNeighbors: true,
    cores: availableParallelism(),
  };
  return newNodeMachine(config, disk);
}
