/** Checks that a node is fenced only for a cause, and that there is no fencing loop. */
import { OCF } from '@holdfast/base';
import { clusterOption } from '@holdfast/cib';
import type { Operation } from '@holdfast/executor';
import type { World } from '@holdfast/world';
import type { Waivers } from '../run/waivers.ts';
import { type ClusterDesign, lowersExpectedVotes, waitsForAll } from '../scenario/scenario.ts';
import { mayResume } from './resuming.ts';

/** Maximum number of times that a node may be fenced after all faults have been repaired. */
const AFTER_REPAIR_MAX = 2;
/** The time for which fencing operations that began before the repair may still take effect. */
const AFTERMATH_MS = 20_000;

export class FencingChecker {
  /** The number of fencing operations that have switched off a running node. */
  count = 0;
  /** The nodes that an operator has asked to fence. */
  readonly requested = new Set<string>();
  readonly #world: World;
  readonly #cluster: ClusterDesign;
  readonly #waivers: Waivers;
  /** The nodes that have failed to stop a resource since the cluster was last idle. */
  readonly #suspects = new Set<string>();
  readonly #stopping = new WeakSet<Operation>();
  /** The nodes whose daemon has been in a ring with another node. */
  readonly #accompanied = new Set<string>();
  /** The number of times that each node may still be fenced. Undefined until all faults have been repaired. */
  #allowances: Map<string, number> | undefined;

  constructor(world: World, cluster: ClusterDesign, waivers: Waivers) {
    this.#world = world;
    this.#cluster = cluster;
    this.#waivers = waivers;
    this.#watchCauses();
    world.on('daemon-started', ({ node }) => this.#accompanied.delete(node));
    world.on('fence-ordered', ({ node, victims }) => {
      for (const victim of victims) if (!this.requested.has(victim)) this.#checkOrder(node, victim);
    });
    world.on('powered-off', ({ node, cause }) => {
      if (cause === 'fence') this.#onFenced(node);
    });
  }

  onIdle(): void {
    this.#suspects.clear();
  }

  /**
   * If a minority may act, an absent node stays down only while all members know that (the witness rule). A node that
   * has just booted knows nothing, so when it rejoins, a node that is still booting may be fenced once more.
   */
  onRepair(): void {
    // Several partitions that all ignore quorum keep fencing each other until one has won.
    if (this.#waivers.has('no-lone-fencing') && this.#cluster.nodes > 2) return;
    const mayMinorityAct =
      lowersExpectedVotes(this.#cluster) || this.#waivers.has('no-lone-fencing');
    this.#world.queue.after(AFTERMATH_MS, () => {
      this.#allowances = new Map(
        this.#world.hosts.map(({ name }) => [name, AFTER_REPAIR_MAX + Number(mayMinorityAct)]),
      );
    });
  }

  /** Allows one more fencing operation, because a manual power-on can defeat the one that is in progress. */
  onManualSwitch(element: string): void {
    for (const node of this.#world.hardware.nodesPoweredBy(element)) this.#allow(node, 1);
  }

  #watchCauses(): void {
    const world = this.#world;
    world.on('membership', ({ node, membership: { kind, members } }) => {
      if (kind === 'regular' && members.length > 1) this.#accompanied.add(node);
    });
    world.on('operation-started', ({ node, op }) => {
      // The cluster gives up on a stop that does not finish in time, for example because the node is blocked.
      if (op.task === 'stop')
        world.queue.after(op.timeoutMs, () => this.#stopping.has(op) && this.#suspects.add(node));
      if (op.task === 'stop') this.#stopping.add(op);
    });
    world.on('operation-ended', ({ node, op, rc }) => {
      this.#stopping.delete(op);
      if (op.task === 'stop' && rc !== OCF.ok) this.#suspects.add(node);
    });
    world.on('requested', ({ request }) => {
      if (request.kind === 'fence') this.requested.add(request.node);
    });
  }

  /** Returns the reason why the node has no right to fence the victim now, or undefined if it has. */
  #objection(node: string, victim: string): string | undefined {
    const controller = this.#world.host(node).daemon?.node.controller;
    if (controller?.view.kind !== 'agreed' || controller.quorum.kind === 'pending')
      return undefined;
    const policy = clusterOption(controller.store.configuration, 'no-quorum-policy');
    const isMember = controller.view.members.includes(this.#world.host(victim).id);
    if (
      isMember &&
      !this.#suspects.has(victim) &&
      (controller.quorum.kind === 'quorate' || policy !== 'fence')
    )
      return 'which is a member and has not failed to stop a resource';
    return isMember || controller.quorum.kind === 'quorate' || this.#waivers.has('no-lone-fencing')
      ? undefined
      : 'but has no quorum';
  }

  #checkOrder(node: string, victim: string): void {
    const objection = this.#objection(node, victim);
    if (objection !== undefined)
      this.#world.report('needless-fence', `${node} fences ${victim}, ${objection}`);
    const mayActAlone =
      mayResume(this.#world.host(node), this.#cluster) ||
      this.#waivers.has('no-lone-fencing') ||
      (!waitsForAll(this.#cluster) && this.#cluster.nodes === 2) ||
      this.#cluster.arbitrator === 'lms';
    if (!this.#accompanied.has(node) && !mayActAlone && node !== victim)
      this.#world.report(
        'fence-loop',
        `${node} fences ${victim} without having seen any peer since it started`,
      );
  }

  #onFenced(node: string): void {
    this.count += 1;
    if (this.#allow(node, -1) < 0 && !this.requested.has(node))
      this.#world.report(
        'fence-loop',
        `${node} is fenced again and again after all faults have been repaired`,
      );
  }

  #allow(node: string, change: number): number {
    const left = (this.#allowances?.get(node) ?? Infinity) + change;
    this.#allowances?.set(node, left);
    return left;
  }
}
