/**
 * The world of the exhaustive model: real quorum machines, and every event that can happen to them next. A world is
 * never modified, so that the search can branch.
 *
 * A node whose ring has lost a member keeps its old count until it joins another ring, as a hung node does. All members
 * count a new ring, and receive an order, together; the controller ensures that with safe delivery.
 */
import { instant, nodeId } from '@holdfast/base';
import {
  checkQuorumInvariants,
  quorum,
  type QuorumAsk,
  quorumInfo,
  type QuorumInput,
  type QuorumRecord,
  type QuorumState,
  quorumView,
  stepQuorum,
} from '@holdfast/quorum';
import { configOf, type Rules, SYNC_MS, WINDOW_MS } from './cluster.ts';

export type ModelNode = {
  readonly id: number;
  readonly machine: QuorumState;
  /** The record and the ring number are on disk. */
  readonly record: QuorumRecord | undefined;
  readonly ringSeq: number;
  /** The members of the node's ring, or none if that ring has lost one. */
  readonly ring: readonly number[];
  /** Set if an operator has overridden quorum in the node's last ring. */
  readonly isOverridden: boolean;
  /** Set if `wait_for_all` permits quorum in the node's last ring, judged without the machine's own flag. */
  readonly hasWaited: boolean;
};

export type World = {
  readonly rules: Rules;
  readonly nodes: readonly ModelNode[];
  /** Set from an override until all nodes are in one ring again. */
  readonly isWaived: boolean;
};

export type ModelEvent = readonly [name: string, apply: () => World];

export function startedWorld(rules: Rules): World {
  const ids = Array.from({ length: rules.nodes }, (_, index) => index + 1);
  const nodes = ids.map((id) => started(rules, { id, record: undefined, ringSeq: 0 }));
  return { rules, nodes, isWaived: false };
}

function started(rules: Rules, disk: Pick<ModelNode, 'id' | 'record' | 'ringSeq'>): ModelNode {
  const machine = quorum(configOf(rules, disk.id), disk.record);
  return { ...disk, machine, ring: [], isOverridden: false, hasWaited: false };
}

/** Returns the members of each intact ring. */
export function ringsOf({ nodes }: World): readonly (readonly ModelNode[])[] {
  return nodes
    .filter(({ id, ring }) => ring[0] === id)
    .map(({ ring }) => nodes.filter(({ id }) => ring.includes(id)));
}

function changed(
  world: World,
  ids: readonly number[],
  change: (node: ModelNode) => Partial<ModelNode>,
): World {
  const nodes = world.nodes.map((node) =>
    ids.includes(node.id) ? { ...node, ...change(node) } : node,
  );
  return { ...world, nodes };
}

function withoutRingsOf(world: World, gone: readonly number[]): World {
  const members = world.nodes.flatMap(({ id, ring }) => (gone.includes(id) ? ring : []));
  return changed(world, members, () => ({ ring: [] }));
}

/** Gives the nodes an input, and delivers the resulting orders to their ring. Every timer is set at time 0. */
function give(world: World, ids: readonly number[], input: QuorumInput, now = 0): World {
  const next: (readonly [readonly number[], QuorumInput])[] = [];
  const stepped = changed(world, ids, ({ id, ring, record, machine: before }) => {
    const { casts, leavers, asks, reload } = before;
    const machine = {
      ...{ ...before, casts: new Map(casts), leavers: new Set(leavers), asks: new Map(asks) },
      reload: reload && { ...reload, readings: new Map(reload.readings) },
    };
    const effects = stepQuorum(machine, input, instant(now));
    checkQuorumInvariants(machine);
    const reading = { kind: 'config', config: machine.config, digests: {} } as const;
    for (const effect of effects)
      if (effect.kind === 'order')
        next.push([ring, { kind: 'order', from: nodeId(id), order: effect.order }]);
      else if (effect.kind === 'reread')
        next.push([[id], { kind: 'reread', of: effect.of, reading }]);
    const written = effects.findLast((effect) => effect.kind === 'persist-quorum');
    return { machine, record: written?.record ?? record };
  });
  return next.reduce((each, [to, message]) => give(each, to, message), stepped);
}

function form(world: World, ring: readonly number[]): World {
  const nodes = world.nodes.filter(({ id }) => ring.includes(id));
  const ringSeq = Math.max(...nodes.map((node) => node.ringSeq)) + 1;
  const members = nodes.map(({ id, machine }) => ({ id: nodeId(id), info: quorumInfo(machine) }));
  const isWhole = ring.length === world.rules.nodes;
  const hasWaited = isWhole || nodes.some((node) => node.hasWaited && node.machine.isQuorate);
  const formed = changed(withoutRingsOf(world, ring), ring, () => ({
    ...{ ring, ringSeq, hasWaited, isOverridden: false },
  }));
  const isWaived = world.isWaived && !isWhole;
  return give({ ...formed, isWaived }, ring, { kind: 'membership', ringSeq, members });
}

/** A node that is down is the same as one that has started and has yet to join a ring. */
function restart(world: World, id: number): World {
  return changed(withoutRingsOf(world, [id]), [id], (node) => started(world.rules, node));
}

function override(world: World, { id, ring }: ModelNode, ask: QuorumAsk): World {
  const asked = give(world, [id], { kind: 'ask', id: 'ask', ask });
  if (asked.nodes[id - 1]?.machine.isOverridden !== true) return asked;
  return {
    ...changed(asked, ring, () => ({ isOverridden: true, hasWaited: true })),
    isWaived: true,
  };
}

function cast(world: World, ids: readonly number[], vote: 'yes' | 'no' | 'none'): World {
  const ringSeq = world.nodes.find(({ id }) => ids.includes(id))?.ringSeq ?? 0;
  return give(world, ids, { kind: 'device', cast: vote, ringSeq });
}

/** The arbitrator withdraws its vote from the other rings before it grants it. */
function grant(world: World, ring: readonly number[]): World {
  const others = ringsOf(world).flatMap(([first]) =>
    first === undefined || ring.includes(first.id) ? [] : [first.ring],
  );
  const withdrawn = others.reduce((each, other) => cast(each, other, 'no'), world);
  return cast(withdrawn, ring, 'yes');
}

function ringEvents(world: World, first: ModelNode): readonly ModelEvent[] {
  const { id, ring, machine } = first;
  const votes = quorumView(machine).totalVotes;
  const timerMs = world.rules.device === undefined ? WINDOW_MS : 2 * SYNC_MS;
  const events: ModelEvent[] = [
    ['timers expire', () => give(world, ring, { kind: 'tick' }, timerMs)],
    ['reload', () => give(world, [id], { kind: 'ask', id: 'ask', ask: { kind: 'reload' } })],
    ['unblock', () => override(world, first, { kind: 'unblock' })],
    [`expect ${votes}`, () => override(world, first, { kind: 'expect', votes })],
  ];
  if (world.rules.floor !== undefined)
    for (const leaver of ring)
      events.push([
        `${leaver} leaves`,
        () => restart(give(world, ring, { kind: 'leaving', id: nodeId(leaver) }), leaver),
      ]);
  if (world.rules.device !== undefined)
    events.push(
      ['vote granted', () => grant(world, ring)],
      ['vote refused', () => cast(world, ring, 'no')],
      [`${id} loses the arbitrator`, () => cast(world, [id], 'none')],
    );
  return events.map(([name, apply]) => [`${name} in ${ring.join('')}`, apply]);
}

export function nextEvents(world: World): readonly ModelEvent[] {
  const ids = world.nodes.map(({ id }) => id);
  const subsets = ids.reduce<number[][]>((all, id) => all.flatMap((s) => [s, [...s, id]]), [[]]);
  return [
    ...subsets
      .slice(1)
      .map((ring): ModelEvent => [`ring ${ring.join('')}`, () => form(world, ring)]),
    ...ids.map((id): ModelEvent => [`${id} restarts`, () => restart(world, id)]),
    ...ringsOf(world).flatMap(([first]) => (first === undefined ? [] : ringEvents(world, first))),
  ];
}
