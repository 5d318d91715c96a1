/** The invariants that relate the view, the replica and the witness list to each other. */
import { InvariantError, type NodeId, type NodeName } from '@holdfast/base';
import { isCibNodeDown } from '@holdfast/cib';
import type { ControllerState } from '../state.ts';

export function checkViewInvariants(state: ControllerState): void {
  const { view, config, witness } = state;
  for (const name of witness.left.keys())
    if (witness.down.has(name))
      throw new InvariantError(`a node that left resources running is not down: ${name}`);
  if (view.kind === 'none') return;
  if (!view.members.includes(config.self))
    throw new InvariantError(
      `this node is a member of its own view: view ${view.id} has ${view.members.join(', ')}`,
    );
  for (const [id, name] of config.names)
    if (view.members.includes(id)) checkWitnessedMember(state, name);
  if (view.kind === 'agreed') checkReplica(state, view.members);
}

function checkReplica(state: ControllerState, members: readonly NodeId[]): void {
  const { seniority } = state.replica;
  if (seniority.length !== members.length || members.some((id) => !seniority.includes(id)))
    throw new InvariantError(
      `the DC is chosen from exactly the members: members ${members.join(', ')}, by seniority ${seniority.join(', ')}`,
    );
  for (const [id, name] of state.config.names)
    if (members.includes(id)) checkMemberRecord(state, name);
    else checkAbsentRecord(state, name);
}

/** A member that has sent its goodbye or has been fenced remains in the view until the ring notices. */
function checkWitnessedMember({ witness, replica, local }: ControllerState, name: NodeName): void {
  if (!witness.down.has(name) || witness.departing.has(name) || replica.fenced.has(name)) return;
  if (local.fenceEnds.some(({ target, outcome }) => target === name && outcome === 'fenced'))
    return;
  throw new InvariantError(`a member is listed as down only if it has left or was fenced: ${name}`);
}

function checkMemberRecord({ replica, witness }: ControllerState, name: NodeName): void {
  const node = replica.nodes.get(name);
  // A member that a reload has added to the node list has no record until the next view.
  if (node === undefined) return;
  if (node.inCluster !== true || (node.expected === 'down' && !witness.departing.has(name)))
    throw new InvariantError(`a member is never recorded as absent or confirmed off: ${name}`);
}

function checkAbsentRecord({ replica, witness }: ControllerState, name: NodeName): void {
  const node = replica.nodes.get(name);
  if (node?.inCluster === true)
    throw new InvariantError(`an absent node is never recorded as a member: ${name}`);
  if (!witness.down.has(name) && isCibNodeDown(node))
    throw new InvariantError(
      `an absent node is recorded as down only if the witness rule confirms it: ${name}`,
    );
}
