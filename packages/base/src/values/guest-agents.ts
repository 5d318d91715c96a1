/** Recognizes the agents of libvirt guests. */

/** Both agents have the path of the domain's definition in the parameter `config`. */
export function isGuestAgent(
  agent: { readonly provider: string; readonly type: string } | undefined,
): boolean {
  return agent?.type === 'VirtualDomain' || (agent?.provider === 'holdfast' && agent.type === 'vm');
}
