/** Tells an agent of replicated data whether another node could still take over. */
import { type AgentContext, describeFailedCommand, type RunOptions } from './agent-context.ts';
import { isFencingEnabled } from './resumption.ts';
import { readXmlTags, type XmlTag } from './xml-tags.ts';

/** An `unclean` node is absent and not confirmed off, so it could still be promoted. */
export type NodeState = 'member' | 'down' | 'unclean';

/** Returns the state of each node that the cluster has seen. Rejects if the cluster does not respond. */
export async function readNodeStates(
  caller: Pick<AgentContext, 'run'>,
  options: RunOptions = {},
): Promise<ReadonlyMap<string, NodeState>> {
  const command = ['cibadmin', '--query', '--no-children', '--xpath', '//node_state'];
  const ran = await caller.run(command, options);
  if (ran.code !== 0) throw new Error(`cannot query the cluster: ${describeFailedCommand(ran)}`);
  const nodes = new Map<string, NodeState>();
  for (const { attributes } of readXmlTags(ran.stdout, 'node_state'))
    nodes.set(attributes['uname'] ?? '', stateOf(attributes));
  if (![...nodes.values()].includes('unclean') || (await isFencingEnabled(caller))) return nodes;
  // Without fencing the cluster assumes that an absent node is off, and so must the agent.
  return new Map([...nodes].map(([name, state]) => [name, state === 'unclean' ? 'down' : state]));
}

/** Newer versions of Pacemaker store the time at which the node joined; older versions store `true`. */
function stateOf(attributes: XmlTag['attributes']): NodeState {
  const isSet = (name: string): boolean =>
    !['false', 'offline', '0'].includes(attributes[name] ?? 'false');
  if (isSet('in_ccm')) return isSet('crmd') ? 'member' : 'unclean';
  return attributes['expected'] === 'down' ? 'down' : 'unclean';
}
