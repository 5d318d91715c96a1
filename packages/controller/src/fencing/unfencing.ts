/** Unfencing, which restores a node's access to its storage before any resource starts there (B5.7, C6.8.1). */
import { type Instant, type NodeName, score } from '@holdfast/base';
import type { Configuration, NvSet, Primitive, Resource } from '@holdfast/cib';
import type { TransientNodeAttributes } from '@holdfast/attributes';
import type { FenceGraphAction } from '@holdfast/transition';
import { emitEffect, multicastClusterCommand } from '../emit-effects.ts';
import { type ControllerState, wallClockMs } from '../state.ts';
import { requestSchedule } from '../dc/scheduling-state.ts';

const UNFENCED = '#node-unfenced';

/** Records on the DC that a node was unfenced, and with which device parameters, so that it is not unfenced again. */
export function recordUnfencing(
  state: ControllerState,
  { target: node, digests = {} }: FenceGraphAction,
  now: Instant,
): void {
  const at = String(Math.floor(wallClockMs(state, now) / 1000));
  for (const [name, value] of Object.entries({ ...digests, [UNFENCED]: at }))
    multicastClusterCommand(state, { kind: 'attribute', node, name, value });
  state.transitionRunner.unrecordedUnfencings.add(node);
}

/** Ends the scheduler's wait for an unfencing record when the last of its attributes has been applied. */
export function confirmUnfencingRecord(
  { transitionRunner }: ControllerState,
  { node, name }: { readonly node: NodeName; readonly name: string },
): void {
  if (name === UNFENCED) transitionRunner.unrecordedUnfencings.delete(node);
}

/**
 * Returns the attributes with which a node is admitted. A node that has been absent may have been cut off from its
 * storage without a reboot, so its own record of having been unfenced does not count.
 */
export function withCurrentUnfencing(
  { replica }: ControllerState,
  name: NodeName,
  attributes: TransientNodeAttributes,
): TransientNodeAttributes {
  const { [UNFENCED]: offered, ...others } = attributes.transientAttributes;
  const known = replica.nodes.get(name)?.transientAttributes[UNFENCED];
  const isCurrent = offered === undefined || (known !== undefined && !replica.fenced.has(name));
  return isCurrent ? attributes : { ...attributes, transientAttributes: others };
}

export function onUnfencingAgents(state: ControllerState, agents: readonly string[]): void {
  state.unfencingAgents = new Set(agents);
  requestSchedule(state, "a fence agent's metadata requires unfencing");
  emitEffect(state, { kind: 'in-force', configuration: withImpliedUnfencing(state) });
}

/**
 * Returns the configuration with `provides=unfencing` on every device whose agent requires unfencing. The metadata is
 * that of this host, so the result must not decide anything that every member computes for itself.
 */
export function withImpliedUnfencing(
  { unfencingAgents: agents, store }: ControllerState,
  configuration: Configuration = store.configuration,
): Configuration {
  if (agents.size === 0) return configuration;
  return {
    ...configuration,
    resources: configuration.resources.map((each) => withProvides(each, agents)),
  };
}

function withProvides<Kind extends Resource>(resource: Kind, agents: ReadonlySet<string>): Kind {
  switch (resource.kind) {
    case 'primitive':
      return requiresUnfencing(resource, agents)
        ? { ...resource, meta: [...resource.meta, providesSet(resource.id)] }
        : resource;
    case 'group':
      return { ...resource, members: resource.members.map((each) => withProvides(each, agents)) };
    case 'clone':
      return { ...resource, child: withProvides(resource.child, agents) };
    case 'bundle':
      return resource;
  }
}

function requiresUnfencing({ agent }: Primitive, agents: ReadonlySet<string>): boolean {
  return agent.class === 'stonith' && agents.has(agent.type);
}

function providesSet(device: string): NvSet {
  const id = `${device}-implied-unfencing`;
  const pairs = [{ id: `${id}-provides`, name: 'provides', value: 'unfencing' }];
  return { id, score: score(0), rule: undefined, pairs };
}
