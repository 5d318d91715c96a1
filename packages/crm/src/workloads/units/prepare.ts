/** Checks that a node has the unit or the command of a resource, and keeps the host from starting the unit itself. */
import { fail, isBelow, systemdUnitName } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import { isHotStandbySetup } from '@holdfast/status';
import { findSingleResources } from '../../host/cluster-units.ts';
import {
  type ConfiguredPrimitive,
  type HostContext,
  type Preparation,
  preparationOf,
} from '../common/preparation.ts';
import { ownerOf } from '../common/setups.ts';
import { releaseUnitSteps } from '../common/units.ts';
import { inspectProgram, programName, type ServiceProgram } from './program.ts';

/** Returns undefined if the primitive runs neither a unit nor a command. */
export function configuredProgram({
  agent,
  parameters: { command, user = 'root' },
}: ConfiguredPrimitive): ServiceProgram | undefined {
  if (agent.class === 'systemd') return { kind: 'unit', unit: systemdUnitName(agent.type) };
  return agent.type === 'service' && command !== undefined
    ? { kind: 'command', command, user }
    : undefined;
}

function isStartedOnlyByCluster(cib: XmlElement, id: string): boolean {
  const setup = ownerOf(cib, id);
  return (
    (setup !== undefined && isHotStandbySetup(setup)) || findSingleResources(cib).ids.includes(id)
  );
}

/** A package may have been installed or upgraded after the node joined. */
export async function prepareProgram(
  { purpose, nodes: [, node], cib, primitives }: HostContext,
  primitive: ConfiguredPrimitive,
): Promise<Preparation> {
  const { id } = primitive;
  const program = configuredProgram(primitive);
  if (program === undefined || !isStartedOnlyByCluster(cib, id)) return preparationOf([]);
  const name = programName(program);
  const isOnVolume = primitives.some(
    ({ parameters: { directory } }) => directory !== undefined && isBelow(directory, name),
  );
  // The agent may find a command that is not an absolute path in its own directory or PATH.
  if (program.kind === 'command' && (isOnVolume || !name.startsWith('/'))) return preparationOf([]);
  const facts = await inspectProgram(node, program);
  if (!facts.ok) return fail([facts.fault]);
  const { isPresent, isActive } = facts.value;
  const missing = isPresent
    ? []
    : [`${node.name}: ${id} needs the ${program.kind} ${name}; install it`];
  if (missing.length > 0 && purpose !== 'replace') return fail(missing);
  const state = { ...facts.value, isActive: isActive && purpose !== 'repair' };
  return preparationOf(program.kind === 'unit' ? releaseUnitSteps(name, state) : [], missing);
}
