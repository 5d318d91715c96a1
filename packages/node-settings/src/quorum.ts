/** Converts the quorum section of corosync.conf to the configuration of the quorum state machine. */
import { fail, ok, type Result } from '@holdfast/base';
import {
  type ConfNode,
  confSectionDigests,
  type CorosyncConf,
  describeConfFault,
  effectiveQuorumConf,
} from '@holdfast/corosync-conf';
import type { QuorumConfig } from '@holdfast/quorum';

/** Returns the configuration of the quorum state machine, or error messages if the options contradict each other. */
export function quorumConfig(
  conf: CorosyncConf,
  self: ConfNode,
): Result<QuorumConfig, readonly string[]> {
  const effective = effectiveQuorumConf(conf, self.id);
  if (!effective.ok) return fail(effective.fault.map(describeConfFault));
  const names = new Map(conf.nodes.map((node) => [node.id, node.name]));
  return ok({ ...effective.value, names, digests: { ...confSectionDigests(conf) } });
}
