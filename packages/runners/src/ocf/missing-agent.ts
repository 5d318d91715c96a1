/** Explains why an agent is not available on this node. */
import { agentModulesDirectory, isModuleNamed } from '../plugins/discovery.ts';
import type { AgentRunnerTools } from '../types.ts';

type Sought = {
  /** The agent as named in the message, such as `ocf:local:tea`. */
  readonly what: string;
  readonly type: string;
  /** The directories that are searched for executables. */
  readonly folders: readonly string[];
};

/** Returns the reason why an agent is unavailable. If its file exists but is unusable, the message says so. */
export function whyAgentIsMissing(
  { host, root }: Pick<AgentRunnerTools, 'host' | 'root'>,
  { what, type, folders }: Sought,
): string {
  const broken = host.broken.find(({ path }) => isModuleNamed(path, type));
  if (broken !== undefined) return `${what} cannot be used: ${broken.reason} (${broken.path})`;
  const where = [agentModulesDirectory(root), ...folders].join(', ');
  return `${what} is not installed: not found in ${where}`;
}
