/** Why this node does not have an agent. */
import { agentModulesFolder } from './agent-modules.ts';
import type { AgentRunnerTools } from './work.ts';

type Sought = {
  /** For the sentence: `ocf:local:tea`. */
  readonly what: string;
  readonly type: string;
  /** Where executables are looked for. */
  readonly folders: readonly string[];
};

/** Its file may be there, and be none that can be used: then that is told. */
export function whyAgentIsMissing(
  { host, root }: Pick<AgentRunnerTools, 'host' | 'root'>,
  { what, type, folders }: Sought,
): string {
  const broken = host.broken.find(({ path }) => path.split(/[/.]/).includes(type));
  if (broken !== undefined) return `${what} cannot be used: ${broken.reason} (${broken.path})`;
  const where = [agentModulesFolder(root), ...folders].join(', ');
  return `${what} is not installed: not found in ${where}`;
}
