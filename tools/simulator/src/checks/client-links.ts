/**
 * Checks the state that each node publishes for its client link against the true network and the times in
 * `docs/operate/client-link.md`. Only the faults of the client network may be in effect, and they must have begun while
 * all daemons were working.
 */
import { OCF } from '@holdfast/base';
import { everyResource } from '@holdfast/cib';
import { CLIENT_LINK_PREFIX, SEPARATION_PREFIX } from '@holdfast/status';
import type { Host, PortFault, World } from '@holdfast/world';
import { type ClusterDesign, LINKED_ADDRESS } from '../scenario/scenario.ts';
import { watchGatewayVerdicts } from './gateway-verdicts.ts';
import { Stopwatch } from './stopwatch.ts';

type Condition = keyof typeof LOSS_MS | 'up';

const POLL_MS = 500;
/** The time after which a fault of the node's own link takes effect. */
const LOSS_MS = { 'no-carrier': 500, 'no-address': 10_000 } as const;
/** The time for which only other nodes must reach the gateway, usually and after an outage of all ports. */
const CONFIRM_MS = 6000;
const CONFIRM_AFTER_OUTAGE_MS = 15_000;
const CUT_OFF_MS_MAX = 35_000;
const HOLD_MS = 15_000;
const MEMORY_MS = 600_000;
/** Time for a review, and for its result to reach all members. */
const PUBLISH_MS = 2500;
/** Time for every node to query the others twice. */
const ROUNDS_MS = 15_000;
const RANKS = { none: 0, arp: 1, echo: 2 } as const;

/** Also sets up the world's client network, if the cluster has one. */
export function watchClientLinks(world: World, { clientLinks }: ClusterDesign): void {
  const network = world.clientNetwork;
  network.layout = clientLinks;
  if (clientLinks === undefined) return;
  watchGatewayVerdicts(world);
  world.agentModels.set(LINKED_ADDRESS, (run) => {
    const lacksAddress =
      clientLinks.isGuest !== true && network.has(run.machine.name, 'no-address');
    if (run.op.task !== 'start' || !lacksAddress) world.serviceModel(run);
    else
      run.after(10, () => {
        run.exit(OCF.error);
      });
  });
  let checkers: readonly PortChecker[] = [];
  let flawedAt = -Infinity;
  const update = (): void => {
    if (!network.isFlawless()) flawedAt = world.now();
    // A round of requests that began during a fault may still lead to a verdict.
    const isQuiet = world.now() - flawedAt > PUBLISH_MS;
    if (!world.hosts.every((host) => isInFullView(world, host) && hasAddress(host))) checkers = [];
    else if (checkers.length === 0 && world.hosts.every(isUp) && isQuiet)
      checkers = world.hosts.map((host) => new PortChecker(world, host));
    for (const each of checkers) each.update();
  };
  const poll = (): void => {
    update();
    world.queue.after(POLL_MS, poll);
  };
  poll();
  network.onChange(update);
  world.on('membership', () => (checkers = []));
  world.on('link-attribute', ({ node, name, value }) => {
    update();
    checkers.find(({ host }) => host.name === node)?.onPublish(name, value);
  });
}

function isInFullView({ hosts }: World, { daemon }: Host): boolean {
  const view = daemon?.node.controller.view;
  return (
    daemon?.isCurrent() === true && view?.kind === 'agreed' && view.members.length === hosts.length
  );
}

/** A renamed address has other attributes, and a new history on each node. */
function hasAddress({ daemon }: Host): boolean {
  const resources = daemon?.node.controller.store.configuration.resources ?? [];
  return [...everyResource(resources)].some(({ id }) => id === LINKED_ADDRESS);
}

function attributeOf({ name, daemon }: Host, prefix: string): string | undefined {
  const own = daemon?.node.controller.replica.nodes.get(name);
  return own?.transientAttributes[`${prefix}${LINKED_ADDRESS}`];
}

function isUp(host: Host): boolean {
  return attributeOf(host, CLIENT_LINK_PREFIX) === 'up';
}

class PortChecker {
  readonly host: Host;
  readonly #world: World;
  readonly #peers: readonly Host[];
  readonly #stopwatch: Stopwatch;
  #condition: Condition = 'up';
  #changedAt = -Infinity;
  /** The times of the losses that certainly lengthen the hold. */
  #losses: readonly number[] = [];
  #hasHadLoss = false;
  #wasShared = false;
  /** The period in which the gateway has responded better to another node, and the earliest verdict that it allows. */
  #lag: { readonly dueAt: number; lastAt: number } | undefined;
  #isAfterOutage = false;
  #mayBeCutOff = false;

  constructor(world: World, host: Host) {
    this.#world = world;
    this.#stopwatch = new Stopwatch(world);
    this.host = host;
    this.#peers = world.hosts.filter((each) => each !== host);
  }

  update(): void {
    this.#followLink();
    this.#followGateway();
    const state = attributeOf(this.host, CLIENT_LINK_PREFIX);
    const condition = this.#condition;
    const isDown =
      condition !== 'up' && this.#world.now() - this.#changedAt > LOSS_MS[condition] + PUBLISH_MS;
    const isCutOff = this.#stopwatch.heldMs('cut-off', this.#hasWitness()) > CUT_OFF_MS_MAX;
    if (this.#stopwatch.heldMs('missed', (isDown || isCutOff) && state !== 'down') > PUBLISH_MS)
      this.#report('missed-link-loss', `${state ?? 'nothing'}, although clients cannot reach it`);
    const goodMs = this.#stopwatch.heldMs('flawless', this.#world.clientNetwork.isFlawless());
    const isSeparated = attributeOf(this.host, SEPARATION_PREFIX) !== undefined;
    const isUnusable = state === 'down' || state === 'unsettled';
    const isStale = goodMs > ROUNDS_MS + HOLD_MS && (isSeparated || isUnusable);
    if (goodMs > ROUNDS_MS) this.#mayBeCutOff = false;
    if (this.#stopwatch.heldMs('stale', isStale) > PUBLISH_MS)
      this.#report('stale-link', `${state ?? 'a separation'} ${goodMs} ms after the last fault`);
  }

  onPublish(name: string, value: string | null): void {
    if (value === null) return;
    if (name.startsWith(SEPARATION_PREFIX) && !value.endsWith('-gateway')) this.#onCutOff();
    if (!name.startsWith(CLIENT_LINK_PREFIX) || value === 'unsettled') return;
    const forMs = this.#world.now() - this.#changedAt;
    const isRight = value === 'down' ? this.#mayBeDown(forMs) : this.#mayBeUsable(value, forMs);
    if (!isRight)
      this.#report(
        'wrong-link',
        `${value}, although it has been ${this.#condition} for ${forMs} ms`,
      );
  }

  #mayBeDown(forMs: number): boolean {
    if (this.#condition !== 'up') return forMs >= LOSS_MS[this.#condition];
    // The daemon may remember two losses from before this check began.
    return this.#mayBeCutOff || (this.#hasHadLoss && !this.#wasShared);
  }

  #mayBeUsable(value: string, forMs: number): boolean {
    if (this.#condition !== 'up') return false;
    if (value === 'returned') return !this.#wasShared || forMs >= HOLD_MS;
    const count = this.#losses.filter((at) => this.#changedAt - at < MEMORY_MS).length;
    return forMs >= HOLD_MS * 2 ** (Math.min(Math.max(count, 1), 5) - 1);
  }

  #onCutOff(): void {
    const now = this.#world.now();
    const lag = this.#lag;
    if (!this.#mayBeCutOff && (lag === undefined || now < lag.dueAt))
      this.#report('false-cut-off', 'that it is cut off, but the evidence has not lasted');
    // The shared state of the links then no longer decides how long the node is avoided.
    this.#losses = [];
    this.#hasHadLoss = true;
    this.#wasShared = false;
    this.#mayBeCutOff = true;
  }

  #followLink(): void {
    const now = this.#world.now();
    const isGuest = this.#world.clientNetwork.layout?.isGuest === true;
    const faults = isGuest ? (['no-carrier'] as const) : (['no-carrier', 'no-address'] as const);
    const condition = faults.find((each) => this.#has(this.host, each)) ?? 'up';
    const hasUsablePeer = this.#peers.some((peer) =>
      ['up', 'returned'].includes(attributeOf(peer, CLIENT_LINK_PREFIX) ?? ''),
    );
    const aloneMs = this.#stopwatch.heldMs('no usable peer', !hasUsablePeer);
    const accompaniedMs = this.#stopwatch.heldMs('usable peer', hasUsablePeer);
    if (condition === this.#condition) return;
    if (this.#condition === 'up') {
      this.#hasHadLoss = true;
      if (!this.#mayBeCutOff) this.#losses = [...this.#losses, now];
    }
    if (condition === 'up' && (accompaniedMs < PUBLISH_MS || this.#mayBeCutOff)) this.#losses = [];
    this.#wasShared = aloneMs > PUBLISH_MS && !this.#mayBeCutOff;
    this.#condition = condition;
    this.#changedAt = now;
  }

  #followGateway(): void {
    const { hosts, clientNetwork } = this.#world;
    const now = this.#world.now();
    const isDark = hosts.every((each) => this.#has(each, 'blocked') && this.#canQuery(each));
    const isLagging = this.#peers.some((peer) => this.#rankOf(peer) > this.#rankOf(this.host));
    if (this.#stopwatch.heldMs('dark', isDark) > ROUNDS_MS) {
      this.#isAfterOutage = true;
      this.#lag = undefined;
    }
    if (!clientNetwork.has(this.host.name, 'blocked')) this.#isAfterOutage = false;
    if (now - (this.#lag?.lastAt ?? now) > ROUNDS_MS) this.#lag = undefined;
    if (!isLagging) return;
    const confirmMs = this.#isAfterOutage ? CONFIRM_AFTER_OUTAGE_MS : CONFIRM_MS;
    this.#lag ??= { dueAt: now + confirmMs, lastAt: now };
    this.#lag.lastAt = now;
  }

  /** Returns true if all other nodes can confirm that the gateway responds better to them. */
  #hasWitness(): boolean {
    const rank = this.#rankOf(this.host);
    return (
      this.#world.hosts.every((each) => this.#canQuery(each)) &&
      !this.#has(this.host, 'no-gateway') &&
      this.#peers.every((peer) => this.#rankOf(peer) > rank)
    );
  }

  #canQuery({ name }: Host): boolean {
    return !this.#world.clientNetwork.has(name, 'no-carrier', 'no-address', 'no-queries');
  }

  #has({ name }: Host, fault: PortFault): boolean {
    return this.#world.clientNetwork.has(name, fault);
  }

  #rankOf({ name }: Host): number {
    return RANKS[this.#world.clientNetwork.gatewayResponse(name)];
  }

  #report(checker: string, text: string): void {
    this.#world.report(checker, `for its client link, ${this.host.name} publishes ${text}`);
  }
}
