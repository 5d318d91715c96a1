/** Recognizes the agents of addresses and of storage by their names. */
import { isBlockStorageAgent } from './storage-agents.ts';

type Agent = { readonly class: string; readonly type: string } | undefined;

const ADDRESS_AGENTS: ReadonlySet<string> = new Set(['address', 'IPaddr', 'IPaddr2', 'IPv6addr']);

export function isAddressAgent(agent: Agent): boolean {
  return agent?.class === 'ocf' && ADDRESS_AGENTS.has(agent.type);
}

export function isFilesystemAgent(agent: Agent): boolean {
  return agent?.class === 'ocf' && agent.type.toLowerCase() === 'filesystem';
}

export function isStorageAgent(agent: Agent): boolean {
  if (agent?.class !== 'ocf') return /\.(mount|automount|swap)$/.test(agent?.type ?? '');
  return isFilesystemAgent(agent) || isBlockStorageAgent(agent);
}
