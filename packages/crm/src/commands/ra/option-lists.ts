/** Describes the cluster's options like an agent, for the names under which crmsh's `ra info` shows them. */
import { OPTION_LISTS } from '@holdfast/pacemaker-tools';
import type { ShellAgentMetadata } from '../../core/agents.ts';

const CLUSTER = /^(cluster|pengine|crmd|cib|pacemaker-(schedulerd|controld|based))$/;
const FENCING = /^(stonithd|pacemaker-fenced)$/;

/** Returns undefined if `name` is not one of those names. */
export function optionListMetadata(name: string): ShellAgentMetadata | undefined {
  if (!CLUSTER.test(name) && !FENCING.test(name)) return undefined;
  const { summary, options } = OPTION_LISTS[CLUSTER.test(name) ? 'cluster' : 'fencing'];
  const parameters = options.map(({ name: option, type, fallback, meaning }) => ({
    name: option,
    type: typeof type === 'string' ? type : type.join('|'),
    fallback: fallback === '' ? undefined : fallback,
    meaning,
    description: '',
    oldNames: [],
    choices: [],
    isRequired: false,
  }));
  const command = CLUSTER.test(name) ? 'property' : 'primitive';
  const description = `Set them with crm configure ${command}.`;
  return { name, summary, description, parameters, actions: [] };
}
