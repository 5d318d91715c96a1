/** The other node's part in a firewall test. */
import type { NodeName, Result } from '@holdfast/base';
import type { RpcFault } from '@holdfast/ipc';
import type { PortProbeRequest, PortProbeResult, PreflightRequest } from '@holdfast/runners';

export type ProbeFromMember = (
  node: NodeName,
  request: PortProbeRequest,
) => Promise<Result<readonly PortProbeResult[], RpcFault>>;

export function preflightPeer(name: NodeName, probe: ProbeFromMember): PreflightRequest['peer'] {
  return {
    name,
    probePorts: async (request) => {
      const answer = await probe(name, request);
      if (answer.ok) return answer.value;
      // 0.6.0 cannot take part, and an upgrade must not change the readiness.
      return answer.fault.code === 'unsupported'
        ? { kind: 'skipped', why: `${name} has an older release` }
        : { kind: 'interrupted', why: answer.fault.message };
    },
  };
}
