/** Creates this node's state machine from corosync.conf and the state on disk. */
import { randomUUID } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { type Milliseconds, milliseconds, wallClockNow } from '@holdfast/base';
import type { SbdAnnouncement } from '@holdfast/fencing';
import { newNodeMachine, type NodeDisk, type NodeMachine } from '@holdfast/node';
import type { DaemonConfiguration } from '../config/node-configuration.ts';
import { qdeviceConfig } from '../qdevice/config.ts';
import { ringTimeoutsFromConf } from '../config/ring-options.ts';

/**
 * An agent that hangs in the kernel cannot be killed. In that case, the timeout is reported without the agent's
 * output.
 */
const OUTPUT_WAIT = milliseconds(1000);

export function openNodeMachine(
  { conf, self, quorum }: DaemonConfiguration,
  disk: NodeDisk,
  { watchdogMs, sbd }: { watchdogMs: Milliseconds | undefined; sbd: SbdAnnouncement },
): NodeMachine {
  const config = {
    self: self.id,
    clusterName: conf.totem.clusterName ?? '',
    names: new Map(conf.nodes.map((each) => [each.id, each.name])),
    quorum,
    qdevice: qdeviceConfig(conf, self),
    incarnation: randomUUID(),
    seed: wallClockNow() % 2 ** 31,
    frozenAfterMs: ringTimeoutsFromConf(conf).tokenMs,
    outputWaitMs: OUTPUT_WAIT,
    watchdogMs,
    sbd,
    cores: availableParallelism(),
  };
  return newNodeMachine(config, disk);
}
