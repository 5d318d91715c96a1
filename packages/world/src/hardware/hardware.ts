/** Tracks which elements of the wiring have failed or are switched off, and derives what works and what is reachable. */
import { assert } from '@holdfast/base';
import type { Context } from '../core/context.ts';
import type { Route, Wiring, WiringElement } from '../wiring.ts';

/** `fence` if a fence device has caused the change. */
type ChangeListener = (cause: 'supply' | 'fence') => void;

export class Hardware {
  readonly wiring: Wiring;
  readonly #context: Context;
  readonly #elements: Map<string, WiringElement>;
  readonly #routes = new Map<string, Map<string, Route[]>>();
  readonly #failed = new Set<string>();
  readonly #destroyed = new Set<string>();
  /** The time at which each element that is switched off was switched off. */
  readonly #offSince = new Map<string, number>();
  readonly #listeners: ChangeListener[] = [];
  readonly #working = new Map<string, boolean>();
  /** The time at which each element last started or stopped working, unless that has never happened. */
  readonly #changedAt = new Map<string, number>();
  /** Shortens the time that the power supplies bridge, as a high load does. */
  holdUpLimitMs = Infinity;
  /** The elements that are running on stored energy, each with the interruption that it is bridging. */
  readonly #bridging = new Map<string, symbol>();
  readonly #unsupplied = new Set<string>();

  constructor(context: Context, wiring: Wiring) {
    this.#context = context;
    this.wiring = wiring;
    this.#elements = new Map(wiring.elements.map((element) => [element.name, element]));
    for (const route of wiring.routes)
      for (const [from, to] of [
        [route.from, route.to],
        [route.to, route.from],
      ] as const) {
        const known = this.#routes.get(from) ?? new Map<string, Route[]>();
        this.#routes.set(from, known.set(to, [...(known.get(to) ?? []), route]));
      }
    for (const name of this.#elements.keys()) this.isWorking(name);
  }

  onChange(listener: ChangeListener): void {
    this.#listeners.push(listener);
  }

  fail(name: string): void {
    assert(this.#elements.has(name), `the wiring has an element ${name}`);
    if (this.#failed.has(name)) return;
    this.#failed.add(name);
    this.#changed(`${name} fails`, 'supply');
  }

  /** Adds a broken machine that no fence device switches. */
  addBroken(name: string): void {
    this.#elements.set(name, { name, kind: 'node', poweredBy: [] });
    this.#failed.add(name);
  }

  /** Makes an element fail beyond repair. */
  destroy(name: string): void {
    this.#destroyed.add(name);
    this.fail(name);
  }

  suppliesOf(name: string): readonly string[] {
    return this.#elements.get(name)?.poweredBy ?? [];
  }

  /** Moves the cords from the outlets to another source, without an interruption. */
  rewire(outlets: readonly string[], source: string): void {
    for (const [name, element] of this.#elements) {
      const poweredBy = element.poweredBy.map((each) => (outlets.includes(each) ? source : each));
      this.#elements.set(name, { ...element, poweredBy: [...new Set(poweredBy)] });
    }
    this.#changed(`the cords in ${outlets.join(' and ')} are moved to ${source}`, 'supply');
  }

  repair(name: string): void {
    if (!this.#destroyed.has(name) && this.#failed.delete(name))
      this.#changed(`${name} works again`, 'supply');
  }

  repairAll(): void {
    for (const name of [...this.#failed]) this.repair(name);
  }

  /** Switches an outlet, or a node through its BMC. */
  switch(name: string, isOn: boolean): void {
    if (this.isSwitchedOn(name) === isOn) return;
    if (isOn) this.#offSince.delete(name);
    else this.#offSince.set(name, this.#context.now());
    this.#changed(`${name} is switched ${isOn ? 'on' : 'off'}`, 'fence');
  }

  isSwitchedOn(name: string): boolean {
    return !this.#offSince.has(name);
  }

  /** Returns the elements that are switched off, each with the time at which that happened. */
  switchedOff(): ReadonlyMap<string, number> {
    return this.#offSince;
  }

  /** Returns true if the element is intact, is switched on and has power. */
  isWorking(name: string): boolean {
    let isWorking = this.#working.get(name);
    if (isWorking === undefined) {
      const hasPower = this.#isSupplied(name) || this.#bridging.has(name);
      isWorking = hasPower && !this.#failed.has(name) && this.isSwitchedOn(name);
      this.#working.set(name, isWorking);
    }
    return isWorking;
  }

  /** Returns the time since the element last started or stopped working, or since the simulation began. */
  unchangedForMs(name: string): number {
    return this.#context.now() - (this.#changedAt.get(name) ?? 0);
  }

  /** Returns true if a route between the two elements is intact. Without `link`, a route of any link counts. */
  hasRoute(from: string, to: string, link?: number): boolean {
    const routes = this.#routes.get(from)?.get(to);
    if (routes === undefined) return true;
    return routes.some(
      (route) =>
        (link === undefined || link === (route.link ?? 0)) &&
        route.via.every((each) => this.isWorking(each)),
    );
  }

  /** Returns the nodes whose power depends on the element, at least in part. */
  nodesPoweredBy(name: string): readonly string[] {
    const dependsOn = (node: string): boolean => {
      const upstream = new Set([node]);
      for (const each of upstream) for (const supply of this.suppliesOf(each)) upstream.add(supply);
      return upstream.has(name);
    };
    return this.wiring.elements
      .filter((element) => element.kind === 'node' && dependsOn(element.name))
      .map((element) => element.name);
  }

  #isSupplied(name: string): boolean {
    const supplies = this.suppliesOf(name);
    return supplies.length === 0 || supplies.some((each) => this.isWorking(each));
  }

  #bridge({ name, holdUpMs = 0 }: WiringElement, cause: 'supply' | 'fence'): void {
    if (holdUpMs === 0) return;
    if (this.#isSupplied(name)) {
      this.#bridging.delete(name);
      this.#unsupplied.delete(name);
    } else if (!this.#unsupplied.has(name)) {
      const interruption = Symbol(name);
      this.#unsupplied.add(name);
      this.#bridging.set(name, interruption);
      this.#context.queue.after(Math.min(holdUpMs, this.holdUpLimitMs), () => {
        if (this.#bridging.get(name) !== interruption) return;
        this.#bridging.delete(name);
        this.#changed(`the power supply of ${name} has drained`, cause);
      });
    }
  }

  #changed(text: string, cause: 'supply' | 'fence'): void {
    this.#context.log('hardware', text);
    const before = new Map(this.#working);
    this.#working.clear();
    for (const element of this.#elements.values()) this.#bridge(element, cause);
    for (const [name, wasWorking] of before)
      if (this.isWorking(name) !== wasWorking) this.#changedAt.set(name, this.#context.now());
    for (const listener of this.#listeners) listener(cause);
  }
}
