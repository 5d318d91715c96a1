/** Implements the part of `crm verify` that requires an agent: checking the service's own configuration files. */
import { type CibFault, type Configuration, everyResource } from '@holdfast/cib';
import { formatAgentName } from '@holdfast/base';
import type { ClusterStatus } from '@holdfast/ipc';
import { callDaemonFromShell, type CrmShell } from '../../core/shell.ts';

/**
 * Agents whose validate-all action is read-only and gives a meaningful result on a node where the resource is not
 * running.
 */
const CHECKED_AGENTS: ReadonlySet<string> = new Set(['ocf:holdfast:postgres']);
/** The codes of the warnings that validate-all would report on another node. */
const SETUP_WARNING = /^setup-/;

export async function verifyAgentSetup(
  shell: CrmShell,
  configuration: Configuration,
  { node: self, resourceWarnings = [] }: ClusterStatus,
): Promise<readonly CibFault[]> {
  const faults: CibFault[] = [];
  for (const each of everyResource(configuration.resources)) {
    if (each.kind !== 'primitive' || !CHECKED_AGENTS.has(formatAgentName(each.agent))) continue;
    const { id: resource, agent } = each;
    const request = { resource, task: 'validate-all', user: shell.options.user } as const;
    // A user who is not allowed to run agents sees only the warnings that monitor operations have reported.
    const result = await callDaemonFromShell(shell, 'resource.run', request);
    const { rc = 0, reason = '', warnings } = result.ok ? result.value : {};
    const own = [...(rc === 0 ? [] : [reason]), ...(warnings ?? [])];
    const reported = resourceWarnings
      .filter((warning) => warning.resource === resource && SETUP_WARNING.test(warning.code))
      .filter(({ node }) => node !== self || !result.ok);
    for (const { node, message } of [
      ...own.map((text) => ({ node: self, message: text })),
      ...reported,
    ])
      faults.push({
        ...{ severity: 'warning', element: resource, attribute: 'type', value: agent.type },
        what: `on ${node}: ${message}`,
      });
  }
  return faults;
}
