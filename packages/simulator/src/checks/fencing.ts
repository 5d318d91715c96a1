/**
 * Checks that there is no fencing loop, and that a clean split fences exactly one node: the one not protected by a
 * delay.
 */
import type { NodeName } from '@holdfast/base';
import type { SimulatedHostIdentity } from '../host-setup.ts';
import { type SimulationContext, reportViolation } from '../simulation-context.ts';

/** Maximum number of times that a node may be fenced after all external faults are repaired. */
const AFTER_HEAL_MAX = 2;

export class FencingChecker {
  readonly #stage: SimulationContext;
  readonly #hasCompany: (id: number) => boolean;
  /** Fencing operations that powered off a running node, in order. */
  readonly hits: { readonly target: NodeName; readonly at: number }[] = [];
  #healedAt: number | undefined;
  /** Nodes fenced during the current link cut, or undefined if no cut is being checked. */
  #inCut: NodeName[] | undefined;
  /** Number of additional fencing operations allowed per node because it was powered on manually. */
  readonly #owed = new Map<NodeName, number>();

  readonly #afterHealMax: number;

  /**
   * If a minority partition is allowed to act, an absent node is considered down only as long as all members confirm
   * that it is down (the witness rule). A node that has just booted has no record of earlier fencing, so when it
   * rejoins, another node that is still booting may be fenced one more time.
   */
  constructor(
    stage: SimulationContext,
    hasCompany: (id: number) => boolean,
    allowsMinority = false,
  ) {
    this.#afterHealMax = AFTER_HEAL_MAX + Number(allowsMinority);
    this.#stage = stage;
    this.#hasCompany = hasCompany;
  }

  /** A node that has not seen any peer since it started must not fence. */
  onFenceOrdered(host: SimulatedHostIdentity, target: NodeName): void {
    if (this.#hasCompany(host.id)) return;
    reportViolation(
      this.#stage,
      'fence-loop',
      `${host.name} fences ${target} without having seen any peer since it started`,
    );
  }

  hit(target: NodeName): void {
    const at = this.#stage.agenda.now();
    this.hits.push({ target, at });
    const [first] = this.#inCut ?? [];
    this.#inCut?.push(target);
    if (first !== undefined && first !== target)
      reportViolation(
        this.#stage,
        'one-survivor',
        `both nodes were fenced in one network split: ${first} first, then ${target}`,
      );
    const since = this.#healedAt;
    if (since === undefined) return;
    const count = this.hits.filter((each) => each.target === target && each.at >= since).length;
    if (count > this.#afterHealMax + (this.#owed.get(target) ?? 0)) {
      reportViolation(
        this.#stage,
        'fence-loop',
        `${target} was fenced ${count} times after all faults had been repaired`,
      );
    }
  }

  /**
   * Allows one more fencing operation after a manual power-on. If the node was being fenced at the time, the device
   * reports "on" instead of confirming "off", and the node is fenced again. This is not a fencing loop.
   */
  handSwitchesOn(target: NodeName): void {
    this.#owed.set(target, (this.#owed.get(target) ?? 0) + 1);
  }

  /** Starts a period, ended by `endCut`, in which at most one node may be fenced. */
  beginCut(): void {
    this.#inCut = [];
  }

  endCut(): void {
    this.#inCut = undefined;
  }

  heal(): void {
    this.#healedAt = this.#stage.agenda.now();
  }

  /** Checks the outcome of a clean split that began at `since`. */
  checkSplit(since: number, protectedNode: NodeName): void {
    const hits = this.hits.filter(({ at }) => at >= since);
    const [first] = hits;
    if (hits.length === 1 && first?.target !== protectedNode) return;
    const said = hits.map(({ target, at }) => `${target} at ${at} ms`).join(', ');
    reportViolation(
      this.#stage,
      'one-survivor',
      `a clean split must fence exactly one node, which must not be ${protectedNode}; fenced: ${said === '' ? 'none' : said}`,
    );
  }
}
