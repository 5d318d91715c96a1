/** No fence loop; and in a clean split exactly one fence, of the node that no delay protects. */
import type { NodeName } from '@holdfast/base';
import type { SimulatedHostIdentity } from '../host-setup.ts';
import { type SimulationContext, reportViolation } from '../simulation-context.ts';

/** How often one node may be fenced after all faults outside the cluster were repaired. */
const AFTER_HEAL_MAX = 2;

export class FencingChecker {
  readonly #stage: SimulationContext;
  readonly #hasCompany: (id: number) => boolean;
  /** Fences that hit a node with power, in order. */
  readonly hits: { readonly target: NodeName; readonly at: number }[] = [];
  #healedAt: number | undefined;
  /** Who was hit in the cut that is being looked at; undefined: none is. */
  #inCut: NodeName[] | undefined;
  /** How many further fences are allowed because somebody switched the target on by hand. */
  readonly #owed = new Map<NodeName, number>();

  readonly #afterHealMax: number;

  /**
   * If a minority may act, an absent node stays down only while all members attest it (the witness rule). A node
   * that boots knows of no fence, so its return costs a node that is still booting one more fence.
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

  /** A node that has met no other node since it started may not fence. */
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
        `${target} was fenced ${count} times after all faults were repaired`,
      );
    }
  }

  /**
   * Somebody switches a node on while it may be being fenced: the device then says "on" where "off" was to
   * be proven, and the node is fenced once more. That is no fence loop.
   */
  handSwitchesOn(target: NodeName): void {
    this.#owed.set(target, (this.#owed.get(target) ?? 0) + 1);
  }

  /** From here on to `endCut` at most one of the nodes may be hit. */
  beginCut(): void {
    this.#inCut = [];
  }

  endCut(): void {
    this.#inCut = undefined;
  }

  heal(): void {
    this.#healedAt = this.#stage.agenda.now();
  }

  /** The verdict on a clean split that began at `since`. */
  checkSplit(since: number, protectedNode: NodeName): void {
    const hits = this.hits.filter(({ at }) => at >= since);
    const [first] = hits;
    if (hits.length === 1 && first?.target !== protectedNode) return;
    const said = hits.map(({ target, at }) => `${target} at ${at} ms`).join(', ');
    reportViolation(
      this.#stage,
      'one-survivor',
      `a clean split must fence exactly one node, other than ${protectedNode}; fenced: ${said === '' ? 'none' : said}`,
    );
  }
}
