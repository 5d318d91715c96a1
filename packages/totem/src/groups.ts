/**
 * Process groups on top of a ring, modeled on Corosync's CPG. Processes join and leave groups by name, and all
 * members of a group receive its messages and views in the same order.
 *
 * After a new ring forms, every node multicasts the group memberships of its processes. Once all nodes have done so,
 * the groups are rebuilt from these reports and queued messages are sent. The ring holds those messages back until
 * then (`hasBarrier`).
 */
import type { NodeId } from '@holdfast/base';
import {
  decodeCpgMessage,
  encodeCpgMessage,
  type CpgMember,
  CPG_NAME_BYTES_MAX,
  type CpgMessage,
  type CpgMembership,
  MEMBERSHIPS_MAX,
} from './group-codec.ts';
import { sameRing } from './message.ts';
import type { RingId, RingEvent } from './ring-interface.ts';

export type CpgInput =
  | { readonly kind: 'ring'; readonly event: RingEvent }
  | { readonly kind: 'join' | 'leave'; readonly group: string; readonly process: number }
  | {
      readonly kind: 'send';
      readonly group: string;
      readonly process: number;
      readonly payload: Uint8Array;
      readonly isSafe?: boolean;
    };

export type CpgView = {
  readonly kind: 'view';
  readonly group: string;
  readonly ringId: RingId;
  /** Members sorted by node, then by process. */
  readonly members: readonly CpgMember[];
  readonly joined: readonly CpgMember[];
  readonly left: readonly (CpgMember & { readonly why: 'left' | 'node-lost' })[];
};

export type CpgEffect =
  | {
      readonly kind: 'multicast';
      readonly payload: Uint8Array;
      readonly isSafe?: boolean;
      readonly isSync?: boolean;
    }
  | { readonly kind: 'synced'; readonly ringId: RingId }
  | {
      readonly kind: 'message';
      readonly group: string;
      readonly from: CpgMember;
      readonly payload: Uint8Array;
    }
  | CpgView
  /** The name length or the number of memberships exceeds a limit. */
  | { readonly kind: 'group-refused'; readonly group: string; readonly text: string };

type Round = {
  readonly ringId: RingId;
  readonly nodes: readonly NodeId[];
  readonly said: Map<NodeId, readonly CpgMembership[]>;
};

export type CpgState = {
  readonly self: NodeId;
  ringId: RingId;
  /** The sorted members of each group. */
  groups: Map<string, readonly CpgMember[]>;
  round: Round | undefined;
};

export function cpg(self: NodeId): CpgState {
  const ringId = { representative: self, seq: 0 };
  return { self, ringId, groups: new Map(), round: undefined };
}

export function stepCpg(state: CpgState, input: CpgInput): CpgEffect[] {
  switch (input.kind) {
    case 'ring':
      return onRing(state, input.event);
    case 'join': {
      const text = wrong(state, input.group);
      if (text !== undefined) return [{ kind: 'group-refused', group: input.group, text }];
      return [{ kind: 'multicast', payload: encodeCpgMessage({ ...input, kind: 'join' }) }];
    }
    case 'leave':
      return [{ kind: 'multicast', payload: encodeCpgMessage({ ...input, kind: 'leave' }) }];
    case 'send': {
      const { group, process, payload, isSafe = false } = input;
      const word: CpgMessage = { kind: 'message', group, process, payload };
      return [{ kind: 'multicast', payload: encodeCpgMessage(word), isSafe }];
    }
  }
}

function wrong(state: CpgState, group: string): string | undefined {
  const { length } = new TextEncoder().encode(group);
  if (length < 1 || length > CPG_NAME_BYTES_MAX)
    return `group name ${group.slice(0, 20)} is ${length} bytes long; the length must be 1 to ${CPG_NAME_BYTES_MAX}`;
  if (mine(state).length < MEMBERSHIPS_MAX) return undefined;
  return `this node already has ${MEMBERSHIPS_MAX} group memberships; leave a group first`;
}

function mine({ self, groups }: CpgState): readonly CpgMembership[] {
  return [...groups].flatMap(([group, members]) =>
    members.filter(({ node }) => node === self).map(({ process }) => ({ group, process })),
  );
}

function onRing(state: CpgState, event: RingEvent): CpgEffect[] {
  switch (event.kind) {
    case 'transitional':
      return [];
    case 'regular': {
      const { ringId, members } = event;
      state.ringId = ringId;
      state.round = { ringId, nodes: members, said: new Map() };
      const word: CpgMessage = { kind: 'sync', ringId, memberships: mine(state) };
      return [{ kind: 'multicast', payload: encodeCpgMessage(word), isSync: true }];
    }
    case 'delivered': {
      const word = decodeCpgMessage(event.payload);
      return word === undefined ? [] : onWord(state, event.from, word);
    }
  }
}

function onWord(state: CpgState, node: NodeId, word: CpgMessage): CpgEffect[] {
  switch (word.kind) {
    case 'sync':
      return onSync(state, node, word.ringId, word.memberships);
    case 'message': {
      const { group, process, payload } = word;
      const isHere = state.groups.get(group)?.some((each) => each.node === state.self) === true;
      return isHere ? [{ kind: 'message', group, from: { node, process }, payload }] : [];
    }
    case 'join':
    case 'leave':
      return onMove(state, word.kind === 'join', word.group, { node, process: word.process });
  }
}

function onMove(state: CpgState, isJoin: boolean, group: string, who: CpgMember): CpgEffect[] {
  const before = state.groups.get(group) ?? [];
  const others = before.filter((each) => !isSame(each, who));
  if (isJoin === others.length < before.length) return [];
  const members = isJoin ? [...others, who].sort(byPlace) : others;
  setMembers(state.groups, group, members);
  return viewOf(state, group, { before, members, nodes: undefined });
}

/** A synchronization round ends when all members have reported. Reports for an earlier ring are ignored. */
function onSync(
  state: CpgState,
  node: NodeId,
  ringId: RingId,
  memberships: readonly CpgMembership[],
): CpgEffect[] {
  const { round } = state;
  if (round === undefined || !sameRing(ringId, round.ringId)) return [];
  round.said.set(node, memberships);
  if (!round.nodes.every((id) => round.said.has(id))) return [];
  state.round = undefined;
  const after = new Map<string, readonly CpgMember[]>();
  for (const [from, list] of round.said) {
    for (const { group, process } of list)
      setMembers(after, group, [...(after.get(group) ?? []), { node: from, process }]);
  }
  const before = state.groups;
  state.groups = new Map([...after].map(([group, list]) => [group, [...list].sort(byPlace)]));
  const names = [...new Set([...before.keys(), ...state.groups.keys()])].sort();
  const views = names.flatMap((group) =>
    viewOf(state, group, {
      before: before.get(group) ?? [],
      members: state.groups.get(group) ?? [],
      nodes: round.nodes,
    }),
  );
  return [...views, { kind: 'synced', ringId }];
}

type Change = {
  readonly before: readonly CpgMember[];
  readonly members: readonly CpgMember[];
  /** Members of the new ring, or undefined if the ring has not changed. */
  readonly nodes: readonly NodeId[] | undefined;
};

/** Returns a view if the group's membership has changed and this node is or was a member. */
function viewOf(state: CpgState, group: string, change: Change): CpgEffect[] {
  const { before, members, nodes } = change;
  const joined = members.filter((who) => !before.some((each) => isSame(each, who)));
  const left = before
    .filter((who) => !members.some((each) => isSame(each, who)))
    .map((who) => {
      const why = nodes?.includes(who.node) === false ? ('node-lost' as const) : ('left' as const);
      return { ...who, why };
    });
  const isOurs = [...before, ...members].some(({ node }) => node === state.self);
  if (!isOurs || (joined.length === 0 && left.length === 0)) return [];
  return [{ kind: 'view', group, ringId: state.ringId, members, joined, left }];
}

function setMembers(
  map: Map<string, readonly CpgMember[]>,
  group: string,
  members: readonly CpgMember[],
): void {
  if (members.length === 0) map.delete(group);
  else map.set(group, members);
}

function isSame(a: CpgMember, b: CpgMember): boolean {
  return a.node === b.node && a.process === b.process;
}

function byPlace(a: CpgMember, b: CpgMember): number {
  return a.node - b.node || a.process - b.process;
}
