/**
 * Checks that dampened values take effect together, and only after all of them have been stable for the dampening
 * delay.
 */
import type { CibNodeState } from '@holdfast/cib';
import type { NodeMachine } from '@holdfast/node';
import type { Host, World } from '@holdfast/world';

export const DAMPENED_ATTRIBUTE = { name: 'ping', delayMs: 3000 } as const;

type Values = ReadonlyMap<string, string>;

type Seen = {
  readonly view: string;
  readonly newest: Values;
  readonly counted: Values;
  readonly changedAt: number;
};

export class DampeningChecker {
  readonly #world: World;
  readonly #seen = new Map<number, Seen>();

  constructor(world: World) {
    this.#world = world;
  }

  /** Checks only the DC. Timing on other members is unreliable because they may have been frozen. */
  stepped(host: Host, { controller }: Pick<NodeMachine, 'controller'>): void {
    const { quorum, view, replica } = controller;
    const isDc =
      view.kind === 'agreed' && quorum.kind !== 'pending' && replica.seniority[0] === host.id;
    if (!isDc) {
      this.#seen.delete(host.id);
      return;
    }
    const { newest, counted } = valuesIn(replica.nodes.values());
    const now = this.#world.now();
    const before = this.#seen.get(host.id);
    const isKnown = before?.view === view.id;
    const isNew = !isKnown || differs(newest, before.newest);
    const changedAt = isNew ? now : before.changedAt;
    this.#seen.set(host.id, { view: view.id, newest, counted, changedAt });
    if (!isKnown || !differs(counted, before.counted)) return;
    if (now - before.changedAt >= DAMPENED_ATTRIBUTE.delayMs && !differs(newest, counted)) return;
    this.#world.report(
      'dampening',
      `${DAMPENED_ATTRIBUTE.name} took effect as ${describe(counted)} on DC ${host.name}, ${now - before.changedAt} ms after the last change; the newest values are ${describe(newest)}`,
    );
  }
}

function valuesIn(nodes: Iterable<CibNodeState>): Pick<Seen, 'newest' | 'counted'> {
  const [counted, newest] = [new Map<string, string>(), new Map<string, string>()];
  for (const { name: node, transientAttributes, unpublishedAttributes } of nodes) {
    const value = transientAttributes[DAMPENED_ATTRIBUTE.name];
    const latest = unpublishedAttributes?.[DAMPENED_ATTRIBUTE.name] ?? value;
    if (value !== undefined) counted.set(node, value);
    if (latest !== undefined) newest.set(node, latest);
  }
  return { counted, newest };
}

/** A value that disappears with its node does not count as a change. */
function differs(after: Values, before: Values): boolean {
  return [...after].some(([node, value]) => before.get(node) !== value);
}

function describe(values: Values): string {
  return [...values].map(([node, value]) => `${value} on ${node}`).join(', ');
}
