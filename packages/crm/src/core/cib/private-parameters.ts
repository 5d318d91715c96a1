/** The parameters that the agents of a configuration declare as private. */
import { isSecretName } from '@holdfast/base';
import { cibAgentParameters, privateAgentParameters, type XmlElement } from '@holdfast/cib';
import { callDaemonFromShell, type CrmShell } from '../shell.ts';

const knownByShell = new WeakMap<CrmShell, Map<string, readonly string[]>>();

function cacheOf(shell: CrmShell): Map<string, readonly string[]> {
  const known = knownByShell.get(shell) ?? new Map<string, readonly string[]>();
  knownByShell.set(shell, known);
  return known;
}

type Lookup = {
  /** Whether to run this host's agents if the daemon does not respond. */
  readonly mayRunLocally?: boolean;
  /** Restricts the lookup to agents that have a parameter for which this returns true. */
  readonly isRelevant?: (name: string) => boolean;
};

export async function fetchPrivateNames(
  shell: CrmShell,
  cibs: readonly XmlElement[],
  { mayRunLocally = false, isRelevant = () => true }: Lookup = {},
): Promise<readonly string[]> {
  const known = cacheOf(shell);
  if (shell.cibFile !== undefined && !mayRunLocally) return knownPrivateNames(shell);
  const agents = cibs
    .flatMap((cib) => [...cibAgentParameters(cib)])
    .filter(([, names]) => [...names].some((name) => !isSecretName(name) && isRelevant(name)))
    .map(([agent]) => agent);
  const unanswered: string[] = [];
  for (const agent of new Set(agents)) {
    if (known.has(agent)) continue;
    const answer = await callDaemonFromShell(shell, 'agent.metadata', { agent });
    if (answer.ok) known.set(agent, privateAgentParameters(answer.value.xml));
    else if (answer.fault.code !== 'unknown-agent') unanswered.push(agent);
  }
  if (mayRunLocally && unanswered.length > 0) await readLocally(shell, unanswered, cibs);
  return knownPrivateNames(shell);
}

/** Returns the private parameters of the agents whose metadata this shell has fetched. */
export function knownPrivateNames(shell: CrmShell): readonly string[] {
  return [...cacheOf(shell).values()].flat();
}

/** Remembers metadata that the shell has fetched for another purpose. */
export function rememberPrivateNames(shell: CrmShell, agent: string, metadata: string): void {
  cacheOf(shell).set(agent, privateAgentParameters(metadata));
}

async function readLocally(
  shell: CrmShell,
  agents: readonly string[],
  cibs: readonly XmlElement[],
): Promise<void> {
  if (process.geteuid?.() !== 0) return;
  const { withLocalAgents } = await import('../../host/local-agents.ts');
  await withLocalAgents(shell.options.root, async ({ queryMetadata }) => {
    for (const agent of agents) {
      const xml = await queryMetadata(agent);
      // If the query timed out, any parameter may be private.
      const names = xml.ok
        ? privateAgentParameters(xml.value)
        : cibs.flatMap((cib) => [...(cibAgentParameters(cib).get(agent) ?? [])]);
      cacheOf(shell).set(agent, names);
    }
  });
}
