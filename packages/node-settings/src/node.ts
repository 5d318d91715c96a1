/** Collects the settings that the node state machine takes from corosync.conf. */
import { type Milliseconds, milliseconds, type NodeId, type NodeName } from '@holdfast/base';
import type { ConfNode, CorosyncConf } from '@holdfast/corosync-conf';
import type { QdeviceClientConfig } from '@holdfast/qdevice';
import type { QuorumConfig } from '@holdfast/quorum';
import { qdeviceConfig } from './qdevice.ts';
import { ringTimeoutsFromConf } from './ring.ts';

/** The part of a node's configuration that does not depend on the host or on the run of the daemon. */
export type NodeMachineSettings = {
  readonly self: NodeId;
  readonly clusterName: string;
  readonly names: ReadonlyMap<NodeId, NodeName>;
  readonly quorum: QuorumConfig;
  readonly qdevice: QdeviceClientConfig | undefined;
  readonly frozenAfterMs: Milliseconds;
  readonly outputWaitMs: Milliseconds;
};

/**
 * An agent that hangs in the kernel cannot be killed. In that case, the timeout is reported without the agent's
 * output.
 */
const OUTPUT_WAIT = milliseconds(1000);

export function nodeMachineSettings(
  conf: CorosyncConf,
  self: ConfNode,
  quorum: QuorumConfig,
): NodeMachineSettings {
  return {
    self: self.id,
    clusterName: conf.totem.clusterName ?? '',
    names: new Map(conf.nodes.map((each) => [each.id, each.name])),
    quorum,
    qdevice: qdeviceConfig(conf, self),
    frozenAfterMs: ringTimeoutsFromConf(conf).tokenMs,
    outputWaitMs: OUTPUT_WAIT,
  };
}
