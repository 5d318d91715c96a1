/**
 * Checks the borrowing of a hot standby's addresses. Within a second of any healing, exactly one node has each address,
 * and the clients learn which one soon afterward. A node that may not run an address does not borrow it,
 * maintenance does not end a loan, and no loan counts as a conflict. An address leaves an instance whose check fails. It is borrowed soon after its owner has hung
 * or died, but never from an owner that serves.
 */
import { readNodeActivity } from '@holdfast/node';
import { type Host, serviceModel, type World } from '@holdfast/world';
import { type ClusterDesign, primitivesOf } from '../scenario/scenario.ts';
import { watchFastChecks } from './fast-checks.ts';
import { obstaclesFor, type Obstacles, type Service } from './loan-obstacles.ts';
import { Stopwatch } from './stopwatch.ts';

const POLL_MS = 50;
const HEALING_MS = 1000;
/** The time within which a failed task of the address agent is repeated. */
const RETRY_MS = 1100;
const ANNOUNCED_MS = 3000;
/** Longer than the queries of a silent owner take, and the time within which they must lead to a loan. */
const EVIDENCE_MS = 1000;
const BORROW_MS = 3000;
/** A node that has just recovered is avoided for 3 s. After false alarms, the ordinary check's 20 s apply. */
const FAST_MS = 6000;
const PATIENT_MS = 50_000;

/** Also sets up the world's model of the hot standby, if the cluster has one. */
export function watchLoans(world: World, { resources, clientNetwork }: ClusterDesign): void {
  const addresses = resources.find(({ hotStandby }) => hotStandby === 'address');
  const clone = resources.find(({ id }) => id === addresses?.after);
  if (addresses === undefined || clone === undefined) return;
  watchFastChecks(world);
  world.loans.isOnRingNetwork = clientNetwork !== 'separate';
  world.loans.isServing = ({ services }) => services.get(clone.id)?.isHealthy === true;
  for (const id of primitivesOf(addresses)) {
    world.agentModels.set(id, serviceModel({ startMs: [[10, 100]], stopMs: [[10, 100]] }));
    new LoanChecker(world, { clone, addresses }, id).poll();
  }
}

class LoanChecker {
  readonly #world: World;
  readonly #service: Service;
  readonly #address: string;
  readonly #stopwatch: Stopwatch;
  /** True from a healing with a loan until something happens that may remove the address. */
  #mustBeHeld = false;
  #wasHealed = true;
  #lastBorrowers: readonly Host[] = [];
  /** The daemons of these borrowers. A restart ends a loan, and can fall between two polls. */
  #lastDaemons: readonly Host['daemon'][] = [];
  /** When two nodes last had the address. */
  #sharedAt = -Infinity;
  #hasFalseAlarm = false;
  /** The owner of the address, if the cluster was idle until the owner hung or died. */
  #lender: Host | undefined;

  constructor(world: World, service: Service, address: string) {
    this.#world = world;
    this.#stopwatch = new Stopwatch(world);
    this.#service = service;
    this.#address = address;
    world.on('effect', ({ node, effect }) => {
      if (effect.kind !== 'loan-task' || effect.task.kind !== 'borrow') return;
      const obstacle = this.#obstacles(world.host(node)).toBorrow;
      // A loan of several addresses is still announced after the cluster has started only the first one.
      const isStarted = world.host(node).services.get(address) !== undefined;
      if (isStarted || world.loans.isBorrowedBy(node, address)) return;
      if (obstacle !== undefined)
        world.report('forbidden-loan', `${node} borrows ${address}, although ${obstacle}`);
      if (this.#lasts(`served ${node}`, this.#isServedFor(world.host(node)), EVIDENCE_MS))
        world.report('needless-loan', `${node} borrows ${address} from an owner that serves`);
    });
    world.on('operation-started', ({ node, op }) => {
      // The cluster starts the addresses in turn, so the later ones are briefly absent, as in any move.
      const isSibling =
        primitivesOf(service.addresses).includes(op.resource) && op.resource !== address;
      if (isSibling && op.task === 'start') this.#mustBeHeld = false;
      if (
        op.resource !== address ||
        op.task !== 'start' ||
        op.parameters['CRM_meta_loan'] === 'contested'
      )
        return;
      const borrower = this.#borrowers().find(
        ({ name }) => name !== node && world.network.isConnected(name, node),
      );
      if (borrower !== undefined)
        world.report(
          'loan-conflict',
          `the start of ${address} on ${node} would fail, because ${borrower.name} has borrowed it`,
        );
    });
    world.on('false-alarm', () => (this.#hasFalseAlarm = true));
    world.on('service-stopped', () => (this.#mustBeHeld = false));
  }

  poll(): void {
    const world = this.#world;
    const address = this.#address;
    const names = world.loans.holders(address).map(({ name }) => name);
    const [isHealed, borrowers] = [this.#isHealed(), this.#borrowers()];
    if (this.#lasts('shared', isHealed && borrowers.length > 0 && names.length > 1, HEALING_MS))
      world.report(
        'two-holders',
        `${names.join(' and ')} have ${address} a second after the healing`,
      );
    const announcer = world.loans.announcers.get(address);
    if (
      this.#lasts('stale', isHealed && names.length === 1 && announcer !== names[0], ANNOUNCED_MS)
    )
      world.report(
        'not-announced',
        `${names.join()} has ${address}, but the clients still send to ${announcer ?? ''}`,
      );
    if (names.length > 1) this.#sharedAt = world.now();
    this.#checkHeld(isHealed, names.length);
    this.#checkUnmanagedLoans(names.length);
    this.#lastBorrowers = borrowers;
    this.#lastDaemons = borrowers.map(({ daemon }) => daemon);
    this.#checkBorrowers(borrowers);
    this.#checkFailingHolder(isHealed);
    this.#checkLoanBegins(isHealed);
    for (const host of world.hosts)
      this.#lasts(`served ${host.name}`, this.#isServedFor(host), EVIDENCE_MS);
    world.queue.after(POLL_MS, () => {
      this.poll();
    });
  }

  #checkBorrowers(borrowers: readonly Host[]): void {
    const [world, address] = [this.#world, this.#address];
    for (const host of world.hosts) {
      const obstacle =
        borrowers.includes(host) && host.daemon?.isCurrent() === true && !this.#awaitsRetry()
          ? this.#obstacles(host).toKeep
          : undefined;
      if (this.#lasts(host.name, obstacle !== undefined, HEALING_MS))
        world.report('forbidden-loan', `${host.name} keeps ${address}, although ${obstacle ?? ''}`);
    }
  }

  #checkUnmanagedLoans(holders: number): void {
    const world = this.#world;
    if (holders > 0 || this.#awaitsRetry() || world.now() <= this.#sharedAt + HEALING_MS) return;
    const host = this.#lastBorrowers.find(
      (each) =>
        this.#lastDaemons.includes(each.daemon) &&
        isStaying(each) &&
        isAlone(each) &&
        this.#obstacles(each).isUnmanaged,
    );
    if (host !== undefined)
      world.report('no-holder', `${host.name} gives up ${this.#address} during maintenance`);
  }

  /** An idle cluster without recorded failures does not leave the address on a broken instance beside a working one. */
  #checkFailingHolder(isHealed: boolean): void {
    const { hosts, loans } = this.#world;
    const broken = loans
      .holders(this.#address)
      .find(({ name }) =>
        hosts.some(
          (host) =>
            host.name === name &&
            this.#resultOn(host) === 'failed' &&
            this.#obstacles(host).toBorrow === undefined,
        ),
      );
    const spare =
      isHealed && broken !== undefined && hosts.every(isCalm)
        ? hosts.find((host) => this.#isSpare(host))
        : undefined;
    if (this.#lasts('broken', spare !== undefined, this.#hasFalseAlarm ? PATIENT_MS : FAST_MS))
      this.#world.report(
        'failing-holder',
        `${this.#address} stays on ${broken?.name ?? ''}, whose check fails, although ${spare?.name ?? ''} works`,
      );
  }

  #resultOn({ name, services }: Host): string {
    const resource = this.#service.clone.id;
    const uptimeMs = services.uptimeMs(resource);
    if (uptimeMs === undefined) return 'stopped';
    return this.#world.checkFaults.answer({ node: name, resource }, uptimeMs)?.result ?? 'failed';
  }

  #isSpare(host: Host): boolean {
    return this.#resultOn(host) === 'passed' && this.#obstacles(host).toBorrow === undefined;
  }

  /** Returns true if the host would get a response from a working service at the address. */
  #isServedFor(host: Host): boolean {
    const { loans, network } = this.#world;
    const serves = (owner: Host): boolean =>
      owner !== host &&
      !owner.isFrozen() &&
      loans.isServing(owner) &&
      (!loans.isOnRingNetwork || network.isFlawless(owner.name, host.name));
    const owners = this.#world.hosts.filter(({ services }) => services.get(this.#address));
    return host.daemon?.isResponsive() === true && owners.length === 1 && owners.every(serves);
  }

  #checkLoanBegins(isHealed: boolean): void {
    const { hosts, loans, network } = this.#world;
    const holders = hosts.filter((host) => loans.holders(this.#address).includes(host));
    const isReady = (host: Host): boolean => isStaying(host) && this.#isSpare(host);
    const isIdle = isHealed && holders.length === 1 && hosts.every(isCalm) && hosts.every(isReady);
    const spares = hosts.filter((host) => host !== this.#lender);
    const canBorrow = (host: Host): boolean =>
      isReady(host) &&
      !holders.includes(host) &&
      spares.every((other) => other === host || network.isFlawless(host.name, other.name));
    const isDead = this.#lender?.isFrozen() === true || holders.length === 0;
    if (this.#lasts('idle', isIdle, FAST_MS)) this.#lender = holders[0];
    else if (!isDead || !spares.every(canBorrow)) this.#lender = undefined;
    const isMissing = this.#lender !== undefined && !isIdle;
    if (this.#lasts('unborrowed', isMissing, BORROW_MS))
      this.#world.report(
        'missed-loan',
        `no node has borrowed ${this.#address} from its dead owner`,
      );
  }

  /** A healing must not leave the address without a node. */
  #checkHeld(isHealed: boolean, holders: number): void {
    if (isHealed && !this.#wasHealed) this.#mustBeHeld = holders > 1;
    this.#wasHealed = isHealed;
    if (!isHealed || this.#lasts('healed', isHealed, HEALING_MS)) this.#mustBeHeld = false;
    if (!isHealed) this.#stopwatch.heldMs('healed', false);
    // A borrower must give the address up after a standby, a ban or a stop, even if no other node has it.
    if (
      this.#lastBorrowers.length > 0 &&
      this.#lastBorrowers.every((host) => this.#obstacles(host).toKeep !== undefined)
    )
      this.#mustBeHeld = false;
    const isPowered = this.#world.hosts.every((host) => host.isPowered() && !host.isBooting());
    if (this.#mustBeHeld && isPowered && holders === 0)
      this.#world.report('no-holder', `no node has ${this.#address} after the healing`);
  }

  #borrowers(): readonly Host[] {
    const { hosts, loans } = this.#world;
    return hosts.filter(({ name }) => loans.isBorrowedBy(name, this.#address));
  }

  #awaitsRetry(): boolean {
    return this.#world.now() < this.#world.loans.failedAt + RETRY_MS;
  }

  /** Returns true if the daemons and agents of all running hosts work, and the hosts reach each other. */
  #isHealed(): boolean {
    if (this.#awaitsRetry()) return false;
    const { hosts, network } = this.#world;
    const running = hosts.filter((host) => host.isPowered() && !host.isBooting());
    return running.every(
      ({ name, daemon }) =>
        daemon?.isResponsive() === true &&
        running.every((other) => other.name === name || network.isFlawless(name, other.name)),
    );
  }

  #lasts(condition: string, holds: boolean, lengthMs: number): boolean {
    return this.#stopwatch.heldMs(condition, holds) >= lengthMs;
  }

  #obstacles(host: Host): Obstacles {
    return obstaclesFor(host, this.#service);
  }
}

function isStaying({ daemon }: Host): boolean {
  return daemon?.isResponsive() === true && daemon.node.controller.leavingSince === undefined;
}

/** A node that is alone in its view has no other node to give the address to. */
function isAlone({ daemon }: Host): boolean {
  if (daemon === undefined) return false;
  const { view, safeMode } = daemon.node.controller;
  return view.kind === 'agreed' && view.members.length === 1 && safeMode.own === undefined;
}

function isCalm({ daemon }: Host): boolean {
  if (daemon === undefined || readNodeActivity(daemon.node) !== 'idle') return false;
  const { quorum, replica, safeMode } = daemon.node.controller;
  const hasFailures = [...replica.nodes.values()].some(({ transientAttributes }) =>
    Object.keys(transientAttributes).some((name) => /^fail-count-(vip|proxy)/.test(name)),
  );
  return quorum.kind === 'quorate' && safeMode.own === undefined && !hasFailures;
}
