/**
 * Finds the interruptions of each service in the results of operations. An observation of the status supplies the roles
 * that the service needs, and corrects their nodes; the operations in between supply the times.
 */
import type { RoleEvent, Trigger } from './events.ts';

export type Interruption = {
  readonly from: number;
  /** Undefined if the beginning was only observed. */
  trigger: Trigger | undefined;
  /** When and where the last missing role returned. */
  end?: { readonly at: number; readonly node: string };
};

export type ObservedService = {
  readonly name: string;
  /** For each role that the service needs, the nodes that have it, and those that may have it and are being probed. */
  readonly roles: ReadonlyMap<string, { nodes: readonly string[]; unprobed: readonly string[] }>;
  readonly isServed: boolean;
};

type Timeline = { roles: Map<string, Set<string>>; open: Interruption | undefined };

function isComplete({ roles }: Timeline): boolean {
  return [...roles.values()].every(({ size }) => size > 0);
}

export class ServiceTimelines {
  #timelines = new Map<string, Timeline>();

  /** Returns the nodes on which the resource with this role ran when it was last known. */
  nodesOf(key: string): readonly string[] {
    return [...this.#timelines.values()].flatMap(({ roles }) => [...(roles.get(key) ?? [])]);
  }

  /**
   * Returns the interruptions that have ended in the events or are still open, by service. A service that is stopped
   * for one that is tied to it gets that one's trigger. Services that are not observed are forgotten.
   */
  advance(
    events: readonly RoleEvent[],
    observed: readonly ObservedService[],
    { now, isTied }: { readonly now: number; readonly isTied: (a: string, b: string) => boolean },
  ): ReadonlyMap<string, readonly Interruption[]> {
    const ended = new Map<string, Interruption[]>(observed.map(({ name }) => [name, []]));
    for (const event of events)
      for (const [name, timeline] of this.#timelines) {
        if (!event.keys.some((key) => timeline.roles.has(key))) continue;
        this.#blame(name, event, isTied);
        const interruption = apply(timeline, event, () => this.#triggerOf(name, event, isTied));
        if (interruption !== undefined) ended.get(name)?.push(interruption);
      }
    this.#timelines = new Map(
      observed.map((each) => [each.name, corrected(this.#timelines.get(each.name), each, now)]),
    );
    for (const [name, { open }] of this.#timelines) if (open) ended.get(name)?.push(open);
    return ended;
  }

  forget(name?: string): void {
    if (name === undefined) this.#timelines.clear();
    else this.#timelines.delete(name);
  }

  /**
   * An agent may withdraw its promotion score, and thus have the cluster stop services, before it reports the failure.
   * A recent command is then not the cause if the failed operation began before the stop.
   */
  #blame(name: string, event: RoleEvent, isTied: (a: string, b: string) => boolean): void {
    const { at, trigger: failure } = event;
    if (failure?.kind !== 'failure') return;
    for (const [other, { open }] of this.#timelines) {
      if (open?.trigger?.kind !== 'stop' || open.trigger.node !== failure.node) continue;
      if ((open.trigger.by === undefined || at < open.from) && isTied(name, other))
        open.trigger = failure;
    }
  }

  #triggerOf(
    name: string,
    { trigger }: RoleEvent,
    isTied: (a: string, b: string) => boolean,
  ): Trigger | undefined {
    if (trigger?.kind !== 'stop') return trigger;
    const [, leader] =
      [...this.#timelines].find(([other, { open }]) => open?.trigger && isTied(name, other)) ?? [];
    return leader?.open?.trigger ?? trigger;
  }
}

/** Returns the interruption that the event ends. */
function apply(
  timeline: Timeline,
  { at, node, keys, trigger }: RoleEvent,
  firstTrigger: () => Trigger | undefined,
): Interruption | undefined {
  for (const key of keys) timeline.roles.get(key)?.[trigger ? 'delete' : 'add'](node);
  const { open } = timeline;
  if (!isComplete(timeline)) {
    timeline.open ??= { from: at, trigger: firstTrigger() };
    return undefined;
  }
  timeline.open = undefined;
  return open && Object.assign(open, { end: { at, node } });
}

/** A service that is served does not need a role that it lacks, such as an address that was stopped on purpose. */
function corrected(
  before: Timeline | undefined,
  { roles: seen, isServed }: ObservedService,
  now: number,
): Timeline {
  const roles = new Map<string, Set<string>>();
  for (const [key, { nodes, unprobed }] of seen) {
    const kept = unprobed.filter((node) => before?.roles.get(key)?.has(node));
    if (!isServed || nodes.length + kept.length > 0) roles.set(key, new Set([...nodes, ...kept]));
  }
  const timeline = { roles, open: undefined };
  return isComplete(timeline)
    ? timeline
    : { roles, open: before?.open ?? { from: now, trigger: undefined } };
}
