/** Warnings about resources that never prevent a commit: timeouts, and other managers on the hosts. */
import { isGuestAgent, isServiceClass } from '@holdfast/base';
import { firstChild, type XmlElement } from '@holdfast/cib';
import { readClusterFromXml } from '@holdfast/crm-status';
import { type ClusterResource, operationOptionsOf, primitivesOf } from '@holdfast/status';
import { fetchAgentMetadata } from '../agents.ts';
import { callDaemonFromShell, type CrmShell, printShellWarning } from '../shell.ts';
import { interleaveWarnings } from './crmsh-defaults.ts';
import { adviceWarnings, type TimedResource, timedResource } from './timeout-warnings.ts';

type Examined = { readonly part: ClusterResource; readonly timed: TimedResource };

/**
 * Prints the warnings for a committed configuration. If `before` is given, they are limited to the resources that are
 * new or have another agent or other timeouts.
 */
export async function printResourceWarnings(
  shell: CrmShell,
  cib: XmlElement,
  before?: XmlElement,
): Promise<void> {
  for (const text of interleaveWarnings(cib, before)) printShellWarning(shell, text);
  if (before !== undefined && hasSameResources(cib, before)) return;
  const known = before && primitivesByKey(shell, before);
  const changed = [...primitivesByKey(shell, cib)].flatMap(([key, each]) =>
    known?.has(key) === true ? [] : [each],
  );
  const old = new Map([...(known?.values() ?? [])].map(({ timed }) => [timed.id, timed]));
  const warnings = await Promise.all([
    ...changed.map(({ timed }) => newAdviceWarnings(shell, timed, old.get(timed.id))),
    unitWarnings(
      shell,
      changed.map(({ part }) => part),
    ),
  ]);
  for (const text of warnings.flat()) printShellWarning(shell, text);
}

/** A draft shares its unchanged sections with the original, so most commits need not be read. */
function hasSameResources(one: XmlElement, other: XmlElement): boolean {
  const section = (cib: XmlElement, name: string): XmlElement | undefined =>
    firstChild(firstChild(cib, 'configuration'), name);
  return ['resources', 'rsc_defaults', 'op_defaults'].every(
    (name) => section(one, name) === section(other, name),
  );
}

function primitivesByKey(shell: CrmShell, cib: XmlElement): ReadonlyMap<string, Examined> {
  const cluster = readClusterFromXml(cib, shell.io.now());
  const parts = cluster.resources.flatMap(primitivesOf).filter(({ isRemoved }) => !isRemoved);
  return new Map(
    parts.map((part) => {
      const timed = timedResource(cluster, part);
      const stop = operationOptionsOf(cluster, part, 'stop', 0).get('timeout');
      return [JSON.stringify([timed, stop]), { part, timed }];
    }),
  );
}

async function newAdviceWarnings(
  shell: CrmShell,
  resource: TimedResource,
  before: TimedResource | undefined,
): Promise<readonly string[]> {
  if (resource.operations.length === 0) return [];
  const metadata = await fetchAgentMetadata(shell, resource.agent);
  const actions = metadata.ok ? metadata.value.actions : [];
  const known = before === undefined ? [] : adviceWarnings(before, actions);
  return adviceWarnings(resource, actions).filter((text) => !known.includes(text));
}

async function unitWarnings(
  shell: CrmShell,
  primitives: readonly ClusterResource[],
): Promise<readonly string[]> {
  const ids = primitives
    .filter(({ agent }) => isServiceClass(agent?.class ?? '') || isGuestAgent(agent))
    .map(({ xmlId }) => xmlId);
  if (ids.length === 0 || shell.cibFile !== undefined) return [];
  const answer = await callDaemonFromShell(shell, 'agent.units', {});
  return (answer.ok ? answer.value.warnings : [])
    .filter(({ resource }) => ids.includes(resource))
    .map(({ resource, node, message }) => `${resource} on ${node}: ${message}`);
}
