/** Configures the fence device of a new node, tests it from the other nodes, and prints the results as a table. */
import { formatDuration, milliseconds, nodeName } from '@holdfast/base';
import type { FenceDeviceSetup, FenceKind, SetupAnswers } from '@holdfast/bootstrap';
import type { FencePath } from '@holdfast/ipc';
import {
  clusterOption,
  newXmlElement,
  readConfiguration,
  RECOMMENDED_FAILURE_POLICY,
  withChildren,
  type XmlElement,
  withDefaultTimeZone,
} from '@holdfast/cib';
import { changeCibSection } from '@holdfast/crm-language';
import { type FenceLevel, fenceLevelsFor, readFencingConfig } from '@holdfast/fencing';
import { putObjectInDraft } from '../../../../core/draft/objects.ts';
import { commitDraft, withDraft } from '../../../../core/draft/draft.ts';
import { fetchCib } from '../../../../core/cib/change.ts';
import {
  callDaemonFromShell,
  type CrmShell,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../../../core/shell.ts';
import { withInheritedWatchdogLevel } from '../../watchdog/levels.ts';
import { configuredFenceDeviceId } from './configured-fencing.ts';
import { withFenceDelay } from './delay.ts';
import { withInheritedParameters } from './inherited.ts';
import { localTimeZone } from '../../../../host/time-zone.ts';
import { awaitAgent } from '../../../../core/agents.ts';

export type FenceSetup = {
  readonly kind: FenceKind;
  readonly node: string;
  readonly answers: SetupAnswers;
  /** The existing nodes, starting with the cluster's first node. Empty if this node creates the cluster. */
  readonly others: readonly string[];
};

/**
 * Creates the fence device, or updates it if it exists, because a setup may be repeated. A device shared by all nodes
 * is left as the first node configured it. The first node sets the cluster's defaults in the same commit.
 */
export function configureFencing(shell: CrmShell, setup: FenceSetup): Promise<ShellExitCode> {
  const { kind, node, answers, others } = setup;
  return withDraft(shell, async (draft) => {
    const shared =
      kind.isShared && others.length > 0 ? configuredFenceDeviceId(draft.cib, kind) : undefined;
    const answered = shared === undefined ? kind.devices(node, answers) : [];
    const devices = answered.map((device) => withInheritedParameters(shell, draft.cib, device));
    await Promise.all(devices.map(({ agent }) => awaitAgent(shell, `stonith:${agent}`)));
    for (const words of fencingCommands(kind, devices, others.length === 0)) {
      const put = await putObjectInDraft(shell, draft, words, true);
      if (put !== SHELL_EXIT_OK) return put;
    }
    if (others.length === 0) draft.cib = withDefaultTimeZone(draft.cib, localTimeZone());
    if (devices.length > 1) draft.cib = withCommonLevel(draft.cib, node, devices);
    const id = shared ?? devices[0]?.id;
    if (id !== undefined) {
      const delayed = withFenceDelay(draft.cib, { id, kind, node, others });
      if (!delayed.ok) return reportShellError(shell, delayed.fault);
      draft.cib = delayed.value;
    }
    draft.cib = withInheritedWatchdogLevel(draft.cib, node);
    return commitDraft(shell, false);
  });
}

/** Adds a level with all of the devices after the node's existing levels, unless it has such a level already. */
function withCommonLevel(
  cib: XmlElement,
  node: string,
  devices: readonly FenceDeviceSetup[],
): XmlElement {
  const ids = devices.map(({ id }) => id);
  const levels = fenceLevelsFor(
    readFencingConfig(readConfiguration(cib).configuration),
    nodeName(node),
  );
  if (levels.some((level) => ids.every((id) => level.devices.includes(id)))) return cib;
  const index = String((levels.at(-1)?.index ?? 0) + 1);
  const level = newXmlElement('fencing-level', {
    id: `fencing-${node}-supplies-${index}`,
    target: node,
    index,
    devices: ids.join(','),
  });
  return changeCibSection(cib, 'fencing-topology', (section) =>
    withChildren(section, [...section.children, level]),
  );
}

/** Returns the arguments of the `crm configure` commands that set up fencing. */
function fencingCommands(
  kind: FenceKind,
  devices: readonly FenceDeviceSetup[],
  isFirst: boolean,
): readonly (readonly string[])[] {
  // A joining node without a device must not disable fencing for the other nodes.
  const properties = {
    ...(isFirst || devices.length > 0 ? kind.properties : {}),
    ...(isFirst && { 'resume-policy': 'safe', 'fence-delay-waiver': 'true' }),
  };
  return [
    ...devices.map(({ id, agent, parameters }) => [
      'primitive',
      id,
      `stonith:${agent}`,
      'params',
      ...assignments(parameters),
    ]),
    Object.keys(properties).length === 0 ? [] : ['property', ...assignments(properties)],
    // Stickiness keeps running resources in place when another node joins.
    isFirst
      ? [
          'rsc_defaults',
          'resource-stickiness=100',
          ...assignments(RECOMMENDED_FAILURE_POLICY),
          'follow-link=true',
        ]
      : [],
  ].filter((words) => words.length > 0);
}

function assignments(values: Readonly<Record<string, string>>): readonly string[] {
  return Object.entries(values).map(([name, value]) => `${name}=${value}`);
}

/**
 * Asks every member to query the fence devices about every other member, and prints which nodes can fence which. No
 * node is powered off.
 */
export async function drillFencing(
  shell: CrmShell,
  nodes: readonly string[],
): Promise<ShellExitCode> {
  const faults: string[] = [];
  for (const node of nodes) {
    const drilled = await callDaemonFromShell(shell, 'fence.drill', {
      node,
      really: false,
      user: shell.options.user,
    });
    if (!drilled.ok) faults.push(`${node}: ${drilled.fault.message}`);
  }
  const status = await callDaemonFromShell(shell, 'fence.status', {});
  if (!status.ok) return reportShellDaemonFault(shell, status.fault);
  const paths = status.value.paths.filter(({ target }) => nodes.includes(target));
  shell.io.out('\nFencing path test results (no node was powered off):\n');
  for (const line of fencePathTable(paths)) shell.io.out(`  ${line}\n`);
  const read = await fetchCib(shell);
  const fencing = read.ok
    ? readFencingConfig(readConfiguration(read.value.cib).configuration)
    : undefined;
  const unfenced = nodes.filter(
    (node) =>
      !hasWorkingLevel(
        paths.filter(({ target }) => target === node),
        fencing === undefined ? [] : fenceLevelsFor(fencing, nodeName(node)),
      ),
  );
  for (const node of unfenced) shell.io.out(`  ${node}: CANNOT be fenced by any node\n`);
  for (const fault of faults) shell.io.err(`WARNING: ${fault}\n`);
  return unfenced.length === 0 ? SHELL_EXIT_OK : SHELL_EXIT_FAILED;
}

/** Returns true if one of a target's paths passed its test, and no device that is needed together with it failed. */
function hasWorkingLevel(paths: readonly FencePath[], levels: readonly FenceLevel[]): boolean {
  return paths.some(({ device, executor, last }) => {
    const hasFailed = (id: string): boolean =>
      paths.some(
        (path) => path.device === id && path.executor === executor && path.last?.isGood === false,
      );
    const isInWorkingLevel = levels.some(
      ({ devices }) => devices.includes(device) && !devices.some(hasFailed),
    );
    return last?.isGood === true && (levels.length === 0 || isInWorkingLevel);
  });
}

/** Returns a message for each weakness in the cluster's fencing. */
export async function fencingDangers(shell: CrmShell): Promise<readonly string[]> {
  const read = await fetchCib(shell);
  const race = await callDaemonFromShell(shell, 'fence.race', {});
  const isOff =
    read.ok && !clusterOption(readConfiguration(read.value.cib).configuration, 'stonith-enabled');
  if (isOff)
    return [
      'fencing is disabled (stonith-enabled); once each node has a device, run crm cluster init fence',
    ];
  return race.ok ? race.value.cuts.flatMap((cut) => (cut.isSafe ? [] : [cut.verdict])) : [];
}

function fencePathTable(paths: readonly FencePath[]): readonly string[] {
  const rows = paths.map(({ target, device, executor, last }) => {
    const time = last === null ? '' : ` in ${formatDuration(milliseconds(last.tookMs))}`;
    const result =
      last === null ? 'not tested' : last.isGood ? `responded${time}` : `FAILED: ${last.words}`;
    return [target, `by ${executor}`, `with ${device}`, result] as const;
  });
  const width = (column: number): number =>
    Math.max(0, ...rows.map((row) => (row[column] ?? '').length));
  return rows.map((row) =>
    row
      .map((cell, column) => cell.padEnd(column === row.length - 1 ? 0 : width(column)))
      .join('  '),
  );
}
