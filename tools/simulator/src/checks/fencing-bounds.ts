/** Checks that the fencings and self-resets in a technician's history are bounded. */
import { OCF } from '@holdfast/base';
import type { Host, World } from '@holdfast/world';

export const PER_RESOURCE_MAX = 2;
/** The number of times that one node may go down before the next fault or repair. */
const PER_MOVE_MAX = 3;

/** A stop that only the loss of all peers has made necessary does not count toward the limit (decision 27). */
function isStopOfOutage({ daemon }: Host, resource: string): boolean {
  if (daemon === undefined) return false;
  const { view, quorum, local } = daemon.node.controller;
  const isCutOff =
    quorum.kind === 'inquorate' && view.kind === 'agreed' && view.members.length === 1;
  return isCutOff && !(`fail-count-${resource}#start_0` in local.own.transientAttributes);
}

export class FencingBounds {
  readonly #sinceMove = new Map<string, number>();
  /** The nodes on which the broken resource has failed to stop since they booted and since the last move. */
  readonly #stuck = new Set<string>();
  /** The fencings for the resource that each node can know of. A node that resets itself alone may never tell others. */
  readonly #known = new Map<string, number>();
  /** The nodes whose latest fencing was ordered from outside their ring. It needs no failed stop as a reason. */
  readonly #lost = new Set<string>();
  readonly #members = new Map<string, readonly string[]>();

  constructor(world: World, broken: string) {
    world.on('operation-ended', ({ node, op, rc }) => {
      const isFailedStop = op.resource === broken && op.task === 'stop' && rc !== OCF.ok;
      if (isFailedStop && !isStopOfOutage(world.host(node), broken)) this.#stuck.add(node);
    });
    world.on('stepped', ({ node, machine: { controller } }) => {
      const { view } = controller;
      if (view.kind !== 'agreed') return;
      const members = world.hosts
        .filter(({ id }) => view.members.includes(id))
        .map(({ name }) => name);
      if (members.join() === this.#members.get(node)?.join()) return;
      this.#members.set(node, members);
      this.#known.set(node, Math.max(0, ...members.map((each) => this.#known.get(each) ?? 0)));
    });
    world.on('fence-ordered', ({ node, victims }) => {
      for (const victim of victims)
        if (this.#members.get(node)?.includes(victim) === true) this.#lost.delete(victim);
        else this.#lost.add(victim);
    });
    world.on('powered-off', ({ node, cause }) => {
      const wasLost = this.#lost.delete(node) && cause === 'fence';
      const wasStuck = this.#stuck.delete(node) && !wasLost;
      const members = this.#members.get(node) ?? [];
      this.#members.delete(node);
      if (cause === 'supply') return;
      if (wasStuck) this.#countForResource(node, members, world, broken);
      const count = (this.#sinceMove.get(node) ?? 0) + 1;
      this.#sinceMove.set(node, count);
      if (count > PER_MOVE_MAX)
        world.report(
          'fence-bound',
          `${node} has been fenced or reset ${count} times without a new fault`,
        );
    });
  }

  #countForResource(node: string, members: readonly string[], world: World, broken: string): void {
    // A failed stop is a new fault, and its reboot can cost the witnesses of every absent node.
    this.#sinceMove.clear();
    const count = (this.#known.get(node) ?? 0) + 1;
    for (const each of members) this.#known.set(each, count);
    if (count > PER_RESOURCE_MAX)
      world.report('fence-bound', `${broken} has caused ${count} fencings or resets`);
  }

  onMove(): void {
    this.#sinceMove.clear();
    this.#stuck.clear();
  }

  onResourceRepaired(): void {
    this.#known.clear();
  }
}
