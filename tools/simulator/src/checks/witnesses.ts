/**
 * Checks the daemons against the witness rule (`docs/internals/decisions/0010-witness-rule.md`). A breach of the rule
 * causes two owners only after several more memberships, so it is reported as soon as it occurs.
 */
import type { NodeId, NodeName } from '@holdfast/base';
import { isCibNodeDown } from '@holdfast/cib';
import type { ControllerState } from '@holdfast/controller';
import type { Daemon, Host, World } from '@holdfast/world';
import { type ClusterDesign, isMajority, lowersExpectedVotes } from '../scenario/scenario.ts';

type JoiningView = ControllerState['view'] & { readonly kind: 'joining' };

/** What the check remembers about one daemon. */
type Observer = {
  /** The nodes with which the daemon has shared a ring. */
  readonly met: Set<NodeId>;
  members: readonly NodeId[];
  /** The newest ring. The daemon may still be handling the messages of an earlier one. */
  ringSeq: number;
  /** The time at which the daemon's ring last gained a member. */
  grownAt: number;
  /** The view that was being agreed after the previous step. */
  joining: JoiningView | undefined;
  /** The nodes that the daemon listed as down after the previous step. */
  listed: readonly NodeName[];
};

export function watchWitnesses(world: World, cluster: ClusterDesign): void {
  const checker = new WitnessChecker(world, cluster);
  world.on('membership', ({ node, membership: { kind, members, ringId } }) => {
    checker.onMembership(world.host(node), members, kind === 'regular' ? ringId.seq : undefined);
  });
  world.on('confirmed-off', ({ node }) => checker.confirmedAt.set(node, world.now()));
  world.on('stepped', ({ node, machine }) => {
    checker.onStep(world.host(node), machine.controller);
  });
}

/** A list that was kept across a reboot counts only next to a member that has not rebooted. */
function witnessesOf(offers: JoiningView['offers'], name: NodeName): readonly NodeId[] {
  const all = [...offers].map(([id, { testimony }]) => ({ id, ...testimony }));
  const live = all.filter((each) => each.down.includes(name));
  const isOnlyLive = live.length === 0 || all.some((each) => each.remembered === undefined);
  return all
    .filter((each) => live.includes(each) || (!isOnlyLive && each.remembered?.down.includes(name)))
    .map(({ id }) => id);
}

class WitnessChecker {
  /** The time of the latest proof that each node was off. */
  readonly confirmedAt = new Map<string, number>();
  readonly #world: World;
  readonly #cluster: ClusterDesign;
  readonly #observers = new WeakMap<Daemon, Observer>();
  /** The incarnations of the daemons that have announced that they are leaving. */
  readonly #departed = new Set<string | undefined>();

  constructor(world: World, cluster: ClusterDesign) {
    this.#world = world;
    this.#cluster = cluster;
  }

  onMembership(host: Host, members: readonly NodeId[], ringSeq: number | undefined): void {
    const observer = this.#observerOf(host);
    if (observer === undefined) return;
    if (members.some((id) => !observer.members.includes(id))) observer.grownAt = this.#world.now();
    observer.members = members;
    if (ringSeq === undefined) return;
    observer.ringSeq = ringSeq;
    for (const id of members) observer.met.add(id);
  }

  onStep(host: Host, controller: ControllerState): void {
    const observer = this.#observerOf(host);
    if (observer === undefined) return;
    const { view, witness, replica } = controller;
    for (const name of witness.departing) this.#departed.add(replica.incarnations.get(name));
    if (view.kind === 'agreed') {
      const { joining } = observer;
      if (joining !== undefined) this.#checkOffer(host, observer, joining);
      for (const other of this.#world.hosts) {
        if (view.members.includes(other.id)) continue;
        if (joining?.backlog.length === 0) this.#checkVerdict(host, controller, joining, other);
        else if (joining === undefined && view.ringSeq === observer.ringSeq)
          this.#checkFenceResult(host, controller, other);
      }
    }
    observer.joining = view.kind === 'joining' ? view : undefined;
    observer.listed = [...witness.down];
  }

  /** Checks that the daemon's offer listed no member as down, and attested only promises that it received itself. */
  #checkOffer(host: Host, { met }: Observer, { offers }: JoiningView): void {
    const testimony = offers.get(host.id)?.testimony;
    if (testimony === undefined) return;
    const down = [...testimony.down, ...(testimony.remembered?.down ?? [])];
    for (const { id, name } of this.#world.hosts) {
      const incarnation = offers.get(id)?.incarnation;
      const isStaying = incarnation !== undefined && !this.#departed.has(incarnation);
      if (isStaying && down.includes(name))
        this.#report(`${host.name} lists ${name} as down in a ring that includes ${name}`);
      if (name in testimony.watchdogs && !met.has(id))
        this.#report(`${host.name} attests the watchdog of ${name}, which it has never met`);
    }
  }

  /** Checks that a new view has enough witnesses for an absent node that it treats as down. */
  #checkVerdict(
    host: Host,
    controller: ControllerState,
    { offers }: JoiningView,
    { name }: Host,
  ): void {
    const isDown = isCibNodeDown(controller.replica.nodes.get(name));
    if (!isDown && !this.#isNewlyListed(host, controller, name)) return;
    const witnesses = witnessesOf(offers, name);
    const isEnough = isMajority(this.#cluster, witnesses) && !lowersExpectedVotes(this.#cluster);
    if (witnesses.length < offers.size && !isEnough)
      this.#report(
        `${host.name} accepts that ${name} is down, although only ${witnesses.length} of ${offers.size} members attest that`,
      );
  }

  /** Checks that the daemon does not adopt a power device's confirmation that is older than a member of its ring. */
  #checkFenceResult(host: Host, controller: ControllerState, { name }: Host): void {
    if (!this.#isNewlyListed(host, controller, name)) return;
    const entries = controller.replica.fences.filter(({ target }) => target === name);
    const entry = entries.findLast(({ state }) => state === 'done');
    const isByDevice = this.#world.hardware.wiring.plugs.some(({ device }) =>
      entry?.devices.includes(device),
    );
    const isExecutor = [entry, entries.at(-1)].some((each) => each?.origin === host.name);
    const isOutdated =
      (this.#observerOf(host)?.grownAt ?? 0) > (this.confirmedAt.get(name) ?? Infinity);
    if (isByDevice && !isExecutor && isOutdated)
      this.#report(
        `${host.name} accepts that ${name} was fenced, although its ring has gained a member since the confirmation`,
      );
  }

  #isNewlyListed(host: Host, { witness }: ControllerState, name: NodeName): boolean {
    return witness.down.has(name) && this.#observerOf(host)?.listed.includes(name) === false;
  }

  #observerOf({ daemon }: Host): Observer | undefined {
    if (daemon === undefined) return undefined;
    if (!this.#observers.has(daemon))
      this.#observers.set(daemon, {
        met: new Set(),
        members: [],
        ringSeq: 0,
        grownAt: 0,
        joining: undefined,
        listed: [],
      });
    return this.#observers.get(daemon);
  }

  #report(text: string): void {
    this.#world.report('false-witness', text);
  }
}
