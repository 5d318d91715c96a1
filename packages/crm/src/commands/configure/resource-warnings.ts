/** Warnings about resources that never prevent a commit: monitors, stop timeouts and systemd units. */
import {
  formatAgentName,
  formatDuration,
  isServiceClass,
  milliseconds,
  parseDurationLeniently,
} from '@holdfast/base';
import {
  type Configuration,
  configuredTimeoutMs,
  DEFAULT_OPERATION_TIMEOUT_MS,
  everyResource,
  firstChild,
  type Primitive,
  readConfiguration,
  type XmlElement,
} from '@holdfast/cib';
import { findingText, unmonitoredFinding } from '@holdfast/crm-status';
import { isOperationDisabled } from '@holdfast/status';
import { fetchAgentMetadata } from '../../core/agents.ts';
import { callDaemonFromShell, type CrmShell, printShellWarning } from '../../core/shell.ts';

/**
 * Prints the warnings for a committed configuration. If `before` is given, they are limited to the resources that are
 * new or have another agent or stop timeout.
 */
export async function printResourceWarnings(
  shell: CrmShell,
  cib: XmlElement,
  before?: XmlElement,
): Promise<void> {
  if (before !== undefined && hasSameResources(cib, before)) return;
  printMonitorWarnings(shell, cib, before);
  const { configuration } = readConfiguration(cib);
  const known = before && primitivesByKey(readConfiguration(before).configuration);
  const primitives = [...primitivesByKey(configuration)].flatMap(([key, primitive]) =>
    known?.has(key) === true ? [] : [primitive],
  );
  const warnings = await Promise.all([
    ...primitives.map((primitive) => stopTimeoutWarnings(shell, configuration, primitive)),
    unitWarnings(shell, primitives),
  ]);
  for (const text of warnings.flat()) printShellWarning(shell, text);
}

/** Warns about the primitives that are not monitored, unless that was already so in `before`. */
export function printMonitorWarnings(shell: CrmShell, cib: XmlElement, before?: XmlElement): void {
  const warnings = monitorWarnings(cib);
  const known = new Set(before && warnings.length > 0 ? monitorWarnings(before) : []);
  for (const text of warnings) if (!known.has(text)) printShellWarning(shell, text);
}

/** The verification of the CIB already reports a monitor that is enabled but lacks an interval or a role. */
function monitorWarnings(cib: XmlElement): readonly string[] {
  const { configuration } = readConfiguration(cib);
  return [...everyResource(configuration.resources)]
    .filter((each) => each.kind === 'primitive')
    .filter(({ operations }) =>
      operations.every((op) => op.name !== 'monitor' || isOperationDisabled(op)),
    )
    .flatMap((each) => unmonitoredFinding(each, false) ?? [])
    .map(findingText);
}

/** A draft shares its unchanged sections with the original, so most commits need not be read. */
function hasSameResources(one: XmlElement, other: XmlElement): boolean {
  const section = (cib: XmlElement, name: string): XmlElement | undefined =>
    firstChild(firstChild(cib, 'configuration'), name);
  return ['resources', 'op_defaults'].every((name) => section(one, name) === section(other, name));
}

function primitivesByKey(configuration: Configuration): ReadonlyMap<string, Primitive> {
  const keyOf = (each: Primitive): string =>
    [each.id, formatAgentName(each.agent), configuredTimeoutMs(configuration, each, 'stop')].join();
  const primitives = [...everyResource(configuration.resources)].filter(
    (each) => each.kind === 'primitive',
  );
  return new Map(primitives.map((each) => [keyOf(each), each]));
}

async function stopTimeoutWarnings(
  shell: CrmShell,
  configuration: Configuration,
  primitive: Primitive,
): Promise<readonly string[]> {
  // Stopping a fence device runs no agent, and each node checks the timeouts of its own units.
  if (/^(stonith|systemd)$/.test(primitive.agent.class)) return [];
  const agent = formatAgentName(primitive.agent);
  const metadata = await fetchAgentMetadata(shell, agent);
  const actions = metadata.ok ? metadata.value.actions : [];
  const advisedMs = parseDurationLeniently(
    actions.find(({ name }) => name === 'stop')?.['timeout'],
  );
  const configuredMs = configuredTimeoutMs(configuration, primitive, 'stop');
  const timeoutMs = milliseconds(configuredMs ?? DEFAULT_OPERATION_TIMEOUT_MS);
  if (advisedMs === undefined || timeoutMs >= advisedMs) return [];
  const which = configuredMs === undefined ? 'default stop timeout' : 'stop timeout';
  return [
    `${primitive.id}: the ${which} of ${formatDuration(timeoutMs)} is shorter than ${agent} advises, and a stop that times out gets the node fenced; set op stop timeout=${Math.ceil(advisedMs / 1000)}s`,
  ];
}

async function unitWarnings(
  shell: CrmShell,
  primitives: readonly Primitive[],
): Promise<readonly string[]> {
  const ids = primitives.filter(({ agent }) => isServiceClass(agent.class)).map(({ id }) => id);
  if (ids.length === 0 || shell.cibFile !== undefined) return [];
  // An older daemon does not support this request.
  const answer = await callDaemonFromShell(shell, 'agent.units', {});
  return (answer.ok ? answer.value.warnings : [])
    .filter(({ resource }) => ids.includes(resource))
    .map(({ resource, node, message }) => `${resource} on ${node}: ${message}`);
}
