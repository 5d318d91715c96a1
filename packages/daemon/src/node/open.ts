/** Creates this node's state machine from corosync.conf and the state on disk. */
import { randomUUID } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { type Milliseconds, wallClockNow } from '@holdfast/base';
import type { SbdAnnouncement } from '@holdfast/fencing';
import { newNodeMachine, type NodeDisk, type NodeMachine } from '@holdfast/node';
import { nodeMachineSettings } from '@holdfast/node-settings';
import type { DaemonConfiguration } from '../config/node-configuration.ts';

export function openNodeMachine(
  { conf, self, quorum }: DaemonConfiguration,
  disk: NodeDisk,
  { watchdogMs, sbd }: { watchdogMs: Milliseconds | undefined; sbd: SbdAnnouncement },
): NodeMachine {
  const config = {
    ...nodeMachineSettings(conf, self, quorum),
    incarnation: randomUUID(),
    seed: wallClockNow() % 2 ** 31,
    watchdogMs,
    sbd,
    cores: availableParallelism(),
  };
  return newNodeMachine(config, disk);
}
