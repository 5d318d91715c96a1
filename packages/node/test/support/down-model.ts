/**
 * An abstract model of which nodes count as down, searched exhaustively for a state in which a service has two
 * owners.
 *
 * Sets of nodes are bit masks. By symmetry, only node 0 runs the service and only its watchdog is modeled; a reset of
 * any other node is treated as fencing. One step is a complete ring, and any ring may follow any other. A partitioned
 * node may take arbitrarily long to stop its service.
 *
 * Confirming that a node is down needs no quorum, and beliefs are dropped only when the rules require it. This covers
 * `crm fence confirm`, results that are repeated in later views, and members that miss the end of an agreement.
 */
export type ModelRules = {
  readonly nodes: number;
  /**
   * The quorum rule:
   * - `half`: any half may be quorate; with two_node, both at once.
   * - `any`: every ring may act.
   * - `last-man`: a majority of the previous quorate ring, whose expected votes may shrink.
   */
  readonly quorum: 'majority' | 'half' | 'two-node' | 'any' | 'last-man' | 'last-man-waits';
  /** Returns true if a ring believes what `witnesses` among its members attest. */
  readonly believes: (ring: number, witnesses: number, rememberers?: number) => boolean;
  /** Whether the lists are stored. As the worst case, they then survive every restart, and not only a clean one. */
  readonly remembers?: boolean;
  /**
   * Keeps large models small by assuming the worst case for all nodes except the owner: every ring considers them
   * down. With last_man_standing, the owner's ring does so only if they hold no belief about the owner, as is the
   * case after fencing.
   */
  readonly tracksOwnerOnly?: boolean;
  /** Rules for watchdog fencing, or undefined if waiting for a watchdog does not count as fencing. */
  readonly watchdog?:
    | {
        /**
         * Returns true if a ring relies on the owner's promise to reset, given that `witnesses` among its members
         * hold it.
         */
        readonly believes: (ring: number, witnesses: number) => boolean;
        /** A deliberately wrong rule: the promise may be withdrawn in any ring. */
        readonly isWithdrawnAnywhere?: boolean;
        /** A deliberately wrong rule: a daemon that has never had quorum promises to reset. */
        readonly isPromisedWhileIdle?: boolean;
      }
    | undefined;
};

const [REFUSED, PENDING, GIVEN] = [0, 1, 2];
const OWNER = 1;

type State = {
  /** For each node, the set of nodes that it lists as down. */
  readonly down: number[];
  /** The lists that each node has from an earlier boot. Empty unless the rules store them. */
  readonly stored: number[];
  /** The nodes that hold the owner's promise to reset. */
  holders: number;
  promise: number;
  isRunning: boolean;
  /** With last_man_standing: the nodes that still have quorum, and their expected votes. */
  group: number;
  expected: number;
};

type Emit = (next: State) => void;

export type ModelResult = { readonly states: number; readonly hasTwoOwners: boolean };

export function sizeOf(set: number): number {
  let size = 0;
  for (let rest = set; rest > 0; rest &= rest - 1) size += 1;
  return size;
}

const STATES_MAX = 400_000;

export function searchForTwoOwners(rules: ModelRules): ModelResult {
  const down = Array.from({ length: rules.nodes }, () => 0);
  const queue: State[] = [
    {
      down,
      stored: rules.remembers === true ? [...down] : [],
      holders: 0,
      promise: REFUSED,
      isRunning: false,
      group: 0,
      expected: 0,
    },
  ];
  const seen = new Set<number | string>();
  const emit: Emit = (next) => {
    const key = keyOf(next);
    if (seen.has(key)) return;
    if (seen.size >= STATES_MAX) throw new Error('the state space is too large');
    seen.add(key);
    queue.push(next);
  };
  for (const state of queue) {
    restarts(rules, state, emit);
    for (let ring = 1; ring < 1 << rules.nodes; ring += 1)
      if (!formRing(rules, state, ring, emit)) return { states: seen.size, hasTwoOwners: true };
  }
  return { states: seen.size, hasTwoOwners: false };
}

function copy(state: State): State {
  return { ...state, down: state.down.slice(), stored: state.stored.slice() };
}

function endDaemon(state: State, node: number): void {
  if (state.stored.length > 0)
    state.stored[node] = (state.stored[node] ?? 0) | (state.down[node] ?? 0);
  state.down[node] = 0;
  state.holders &= ~(1 << node);
  state.group &= ~(1 << node);
  if (node === 0) state.promise = Math.min(state.promise, PENDING);
}

/**
 * Emits the states that follow a daemon restart, with or without a watchdog. The service survives the restart unless
 * the watchdog is engaged.
 */
function restarts(rules: ModelRules, state: State, emit: Emit): void {
  for (let node = 0; node < rules.nodes; node += 1) {
    const next = copy(state);
    endDaemon(next, node);
    if (node === 0 && state.promise === GIVEN) next.isRunning = false;
    emit(next);
    if (node !== 0) continue;
    emit({ ...next, isRunning: false });
    if (rules.watchdog !== undefined)
      emit({ ...next, promise: next.promise === REFUSED ? PENDING : REFUSED });
  }
}

function isQuorate({ nodes, quorum }: ModelRules, state: State, ring: number): boolean {
  const size = sizeOf(ring);
  const continues = state.group !== 0 && 2 * sizeOf(ring & state.group) > state.expected;
  switch (quorum) {
    case 'any':
      return true;
    case 'majority':
      return 2 * size > nodes;
    case 'half':
    case 'two-node':
      return 2 * size >= nodes;
    case 'last-man':
      return continues || 2 * size > nodes;
    case 'last-man-waits':
      return continues || size === nodes;
  }
}

/** Returns false if the ring starts the service while the owner, which is absent, still runs it. */
function formRing(rules: ModelRules, before: State, ring: number, emit: Emit): boolean {
  const absent = ((1 << rules.nodes) - 1) & ~ring;
  const quorate = isQuorate(rules, before, ring);
  const believed = believedDown(rules, before, ring);
  const untracked = assumedDown(rules, before, ring);
  const state = copy(before);
  for (let node = 0; node < rules.nodes; node += 1)
    if ((ring >> node) & 1) state.down[node] = ((state.down[node] ?? 0) & ~ring) | believed;
  for (const [node, list] of state.stored.entries())
    if ((ring >> node) & 1) state.stored[node] = list & ~ring;
  if (rules.watchdog !== undefined) exchangePromise(rules, state, ring, quorate);
  if (rules.quorum.startsWith('last-man')) countVotes(state, ring, quorate, emit);
  emit(state);
  fencesAndGoodbyes(rules, state, ring, emit);
  const formed = {
    ring,
    quorate,
    isClean: (believed | untracked) === absent,
    hasRival: areOthersQuorate(rules, before, absent),
  };
  if (rules.watchdog !== undefined) watchdogSteps(rules, state, formed, emit);
  if (!quorate || !formed.isClean) return true;
  if (ring & OWNER) emit({ ...state, isRunning: true });
  return (ring & OWNER) !== 0 || !state.isRunning;
}

function assumedDown(rules: ModelRules, { down, holders }: State, ring: number): number {
  if (rules.tracksOwnerOnly !== true) return 0;
  const others = ((1 << rules.nodes) - 1) & ~ring & ~OWNER;
  if (rules.quorum === 'majority' || (ring & OWNER) === 0) return others;
  const listing = nodesThatList(down, 0);
  return others & ~listing & ~holders;
}

function nodesThatList(lists: readonly number[], target: number): number {
  return lists.reduce((set, list, node) => set | (((list >> target) & 1) << node), 0);
}

function believedDown(rules: ModelRules, { down, stored }: State, ring: number): number {
  let believed = 0;
  for (let target = 0; target < rules.nodes; target += 1) {
    if ((ring >> target) & 1) continue;
    if (
      rules.believes(ring, nodesThatList(down, target) & ring, nodesThatList(stored, target) & ring)
    )
      believed |= 1 << target;
  }
  return believed;
}

function countVotes(state: State, ring: number, quorate: boolean, emit: Emit): void {
  if (!quorate) {
    state.group &= ~ring;
    return;
  }
  const expected = state.group & ring ? state.expected : state.down.length;
  state.expected = Math.max(expected, sizeOf(ring));
  state.group = ring;
  emit({ ...copy(state), expected: sizeOf(ring) });
}

function exchangePromise(
  { watchdog, quorum }: ModelRules,
  state: State,
  ring: number,
  quorate: boolean,
): void {
  if ((ring & OWNER) === 0) {
    // A node joins a shrinking quorum only by agreeing on its view, which drops promises that lack witnesses.
    const isWitnessed = watchdog?.believes(ring, state.holders & ring) === true;
    if (quorum.startsWith('last-man') && quorate && !isWitnessed) state.holders &= ~ring;
    return;
  }
  if (state.promise === PENDING && quorate) state.promise = GIVEN;
  if (state.promise === REFUSED) state.holders &= ~ring;
  else if (state.promise === GIVEN || watchdog?.isPromisedWhileIdle === true)
    state.holders |= ring & ~OWNER;
}

function listedBy(state: State, ring: number, target: number): State {
  const next = copy(state);
  for (let node = 0; node < next.down.length; node += 1)
    if ((ring >> node) & 1 && node !== target)
      next.down[node] = (next.down[node] ?? 0) | (1 << target);
  return next;
}

/**
 * Emits the states in which an absent node is fenced, or a member stops its service, leaves, and keeps its down list
 * for the next daemon.
 */
function fencesAndGoodbyes(rules: ModelRules, state: State, ring: number, emit: Emit): void {
  for (let node = 0; node < rules.nodes; node += 1) {
    const next = listedBy(state, node > 0 && rules.tracksOwnerOnly === true ? 0 : ring, node);
    endDaemon(next, node);
    if ((ring >> node) & 1) next.down[node] = state.down[node] ?? 0;
    if (node === 0) next.isRunning = false;
    emit(next);
  }
}

type Formed = {
  readonly ring: number;
  readonly quorate: boolean;
  readonly isClean: boolean;
  readonly hasRival: boolean;
};

function watchdogSteps(
  rules: ModelRules,
  state: State,
  { ring, quorate, isClean, hasRival }: Formed,
  emit: Emit,
): void {
  const { watchdog, nodes } = rules;
  if (ring & OWNER) {
    // The owner disarms its watchdog and leaves the service running, or starts to ignore quorum.
    const isMajority =
      2 * sizeOf(ring) > nodes && (quorate || !rules.quorum.startsWith('last-man'));
    // The complete models show that nodes that the owner's ring considers down hold no promise.
    const areOthersDown = rules.tracksOwnerOnly === true ? (state.holders & ~ring) === 0 : isClean;
    if (isMajority || areOthersDown || watchdog?.isWithdrawnAnywhere === true)
      emit({ ...state, promise: REFUSED, holders: state.holders & ~ring });
    return;
  }
  if (!quorate || watchdog?.believes(ring, state.holders & ring) !== true) return;
  const next = listedBy(state, ring, 0);
  if (state.promise === GIVEN && !hasRival) {
    endDaemon(next, 0);
    next.isRunning = false;
  }
  emit(next);
}

/** Returns true if the absent nodes can be quorate at the same time as the ring. */
function areOthersQuorate(rules: ModelRules, state: State, absent: number): boolean {
  // An arbitrator or a tie-breaker chooses one half at a time.
  return rules.quorum !== 'half' && isQuorate(rules, state, absent);
}

/** Returns a key for the state. Many states that differ only in the numbering of nodes 1 and up get the same key. */
function keyOf({
  down,
  stored,
  holders,
  promise,
  isRunning,
  group,
  expected,
}: State): number | string {
  const marks = down.map(
    (list, node) =>
      ((((holders >> node) & 1) * 2 + ((group >> node) & 1)) * 16 + sizeOf(list) * 2 + (list & 1)) *
      16,
  );
  for (let node = 0; node < down.length; node += 1)
    for (let target = 1; target < down.length; target += 1)
      if (((down[node] ?? 0) >> target) & 1)
        marks[target] = (marks[target] ?? 0) + (node === 0 ? 8 : 1);
  const order = [0];
  for (let node = 1; node < down.length; node += 1) {
    let at = node;
    for (; at > 1 && (marks[order[at - 1] ?? 0] ?? 0) > (marks[node] ?? 0); at -= 1)
      order[at] = order[at - 1] ?? 0;
    order[at] = node;
  }
  let key = (promise * 2 + Number(isRunning)) * 8 + (group === 0 ? 0 : expected);
  for (const node of order) {
    let bits = ((holders >> node) & 1) * 2 + ((group >> node) & 1);
    for (const target of order) bits = bits * 2 + (((down[node] ?? 0) >> target) & 1);
    key = key * 128 + bits;
  }
  return stored.length === 0 ? key : `${key} ${storedKey(order, stored, down)}`;
}

function storedKey(order: readonly number[], stored: readonly number[], down: readonly number[]) {
  let key = 0;
  for (const node of order)
    for (const target of order)
      key = key * 2 + ((((stored[node] ?? 0) | (down[node] ?? 0)) >> target) & 1);
  return key;
}
