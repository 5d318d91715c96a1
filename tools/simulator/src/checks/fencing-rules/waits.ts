/** Checks the head start of a pair and the wait for a watchdog in every view, whether or not a node is being fenced. */
import type { NodeName } from '@holdfast/base';
import { mergeNvSets } from '@holdfast/cib';
import { promisedResetMs, raceDelaysAgainst } from '@holdfast/controller';
import { fencePlanFor, waitOfFenceLevel } from '@holdfast/fencing';
import type { NodeMachine } from '@holdfast/node';
import type { World } from '@holdfast/world';
import { hasFenceForm } from '../../cluster/fence-forms.ts';
import { SKEW_MS } from '../../cluster/fencing.ts';
import { HEAD_START_MS } from '../../draw/by-hand.ts';
import { type ClusterDesign, isFencedByWatchdog } from '../../scenario/scenario.ts';
import { shortestWaitMs } from '../../steps/fencing-actions.ts';
import { isWired } from './device-runs.ts';

/** Returns the least time by which `node` is fenced later than `other`, or NaN if one of them cannot be fenced. */
function headStartMs({ controller, fencer }: NodeMachine, node: NodeName, other: NodeName): number {
  const waitOf = (target: NodeName, bound: 'leastMs' | 'mostMs'): number => {
    const [level] = fencePlanFor(fencer.config, { target, action: 'off' });
    if (level === undefined) return NaN;
    return waitOfFenceLevel(level, target)[bound] + raceDelaysAgainst(controller, target).addedMs;
  };
  return waitOf(node, 'leastMs') - waitOf(other, 'mostMs');
}

/** A node that was deleted lacks the attribute that selects its levels, so either node may have the head start. */
function hasLostLevels(cluster: ClusterDesign, { controller }: NodeMachine): boolean {
  const { nodes } = controller.store.configuration;
  const withRack = nodes.filter(({ attributes }) => mergeNvSets(attributes).has('rack'));
  return hasFenceForm(cluster, 'level-attributes') && withRack.length < cluster.nodes;
}

function lacksHeadStart(
  cluster: ClusterDesign,
  machine: NodeMachine,
  node: NodeName,
  other: NodeName,
): boolean {
  const { delay } = cluster;
  const leadMs = headStartMs(machine, node, other);
  if (delay?.style === 'priority')
    return Math.abs(leadMs + raceDelaysAgainst(machine.controller, node).priorityMs) <= SKEW_MS;
  if (hasLostLevels(cluster, machine))
    return Math.max(leadMs, headStartMs(machine, other, node)) < SKEW_MS;
  return delay?.node === node && leadMs < (delay.mistake === undefined ? SKEW_MS : HEAD_START_MS);
}

/** Reports `short-wait`. */
export function watchFenceWaits(world: World, cluster: ClusterDesign): void {
  const checked = new WeakMap<NodeMachine, readonly [object, string]>();
  const names = world.hosts.map(({ name }) => name);
  const isRace =
    cluster.delay !== undefined &&
    (cluster.rehearsedRelayMs ?? cluster.hasPreviousRelease) === undefined;
  world.on('stepped', ({ node, machine }) => {
    const {
      controller,
      fencer: { config },
    } = machine;
    const { view } = controller;
    const before = checked.get(machine);
    if (view.kind !== 'agreed' || (before?.[0] === config && before[1] === view.id)) return;
    checked.set(machine, [config, view.id]);
    checkWaits(node, machine);
  });
  function checkWaits(node: string, machine: NodeMachine): void {
    const {
      controller,
      fencer: { config },
    } = machine;
    const isComplete = config.disabledDevices?.some(({ id }) => isWired(world, id)) !== true;
    for (const target of names) {
      const resetMs = promisedResetMs(controller, target) ?? Infinity;
      if (isFencedByWatchdog(cluster) && resetMs < shortestWaitMs(cluster))
        world.report(
          'short-wait',
          `${node} would wait only ${resetMs} ms for the watchdog of ${target}`,
        );
      const other = names.find((each) => each !== target) ?? target;
      if (isRace && isComplete && lacksHeadStart(cluster, machine, target, other))
        world.report('short-wait', `${node} would give ${target} too short a head start`);
    }
  }
}
