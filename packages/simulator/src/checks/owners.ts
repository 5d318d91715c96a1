/**
 * Checks that a resource never runs on two nodes and is recovered only after fencing. Uses the actual state of the
 * services, never the cluster's view of it.
 */
import type { NodeName } from '@holdfast/base';
import type { SimulatedHostIdentity } from '../host-setup.ts';
import { type SimulationContext, reportViolation } from '../simulation-context.ts';

/** Records that a node lost power while it was running a resource. */
type Loss = { readonly node: NodeName; readonly at: number };

export class OwnershipChecker {
  readonly #stage: SimulationContext;
  readonly #active = new Map<string, Set<NodeName>>();
  readonly #losses = new Map<string, Loss>();
  /** Latest time at which each node was confirmed off, by a device or by its watchdog timeout. */
  readonly #provenAt = new Map<NodeName, number>();
  /** Start time of the latest incarnation of each node that was seen in another node's ring. */
  readonly #backAt = new Map<NodeName, number>();

  constructor(stage: SimulationContext) {
    this.#stage = stage;
  }

  started(host: SimulatedHostIdentity, resource: string): void {
    const owners = this.ownersOf(resource);
    const others = [...owners].filter((name) => name !== host.name);
    if (others.length > 0) {
      reportViolation(
        this.#stage,
        'two-owners',
        `${resource} starts on ${host.name} while it is active on ${others.join(', ')}`,
      );
    }
    this.#checkLoss(host, resource);
    owners.add(host.name);
    this.#losses.delete(resource);
  }

  stopped(host: SimulatedHostIdentity, resource: string): void {
    this.ownersOf(resource).delete(host.name);
  }

  lost(host: SimulatedHostIdentity, resources: readonly string[]): void {
    for (const resource of resources) {
      this.ownersOf(resource).delete(host.name);
      this.#losses.set(resource, { node: host.name, at: this.#stage.agenda.now() });
    }
  }

  /**
   * Records that the node was confirmed off at time `at`. The default is the current time, for a confirmation that a
   * device has just given.
   */
  proven(node: NodeName, at = this.#stage.agenda.now()): void {
    this.#provenAt.set(node, Math.max(at, this.#provenAt.get(node) ?? -1));
  }

  back(node: NodeName, startedAt: number): void {
    this.#backAt.set(node, startedAt);
  }

  ownersOf(resource: string): Set<NodeName> {
    const found = this.#active.get(resource);
    if (found !== undefined) return found;
    const made = new Set<NodeName>();
    this.#active.set(resource, made);
    return made;
  }

  #checkLoss(host: SimulatedHostIdentity, resource: string): void {
    const loss = this.#losses.get(resource);
    if (loss === undefined || loss.node === host.name) return;
    const proof = Math.max(this.#provenAt.get(loss.node) ?? -1, this.#backAt.get(loss.node) ?? -1);
    if (proof >= loss.at) return;
    reportViolation(
      this.#stage,
      'fenced-before-recovered',
      `${resource} starts on ${host.name}, but its previous node ${loss.node} lost power at ${loss.at} ms and has neither been confirmed off (by a fence device or watchdog timeout) nor been seen to restart`,
    );
  }
}
