/**
 * Runs the service checks. The active node has the monitor fail if its check keeps failing. The other nodes run the
 * check over the client network, and only report.
 *
 * The members count the recoveries since the check last passed on any node. Once these have taken the service to every
 * node, the cause probably lies elsewhere. The service then keeps running, and recoveries become ever rarer.
 */
import { type CheckTarget, isGuestAgent, note, type Note } from '@holdfast/base';
import { configuredTimeoutMs } from '@holdfast/cib';
import type { Operation } from '@holdfast/executor';
import type { ServiceCheckRecord } from '@holdfast/readiness';
import {
  type CheckedService,
  clientLinkState,
  type Cluster,
  type ClusterNode,
  effectiveFailCount,
  hasAvailableNodeStatus,
  isUsableClientLink,
  withNeededResources,
} from '@holdfast/status';
import { CheckSeries } from './check-series.ts';

type Drivers = {
  readonly now: () => number;
  readonly run: (target: CheckTarget, timeoutMs: number) => Promise<string | undefined>;
  /** Returns the operation with which the resource was last started, reloaded or found running on this node. */
  readonly startOf: (resource: string) => Operation | undefined;
  /** Returns the warnings that the resource has on this node. */
  readonly warningsOf: (
    resource: string,
  ) => readonly { readonly code: string; readonly since: number }[];
  readonly failMonitor: (resource: string, reason: string) => void;
  readonly log: (entry: Note) => void;
};

type Situation = {
  readonly cluster: Cluster;
  readonly self: ClusterNode;
  readonly services: readonly CheckedService[];
  /** The reports of the other members. */
  readonly records: readonly ServiceCheckRecord[];
};

type Watched = {
  readonly target: string;
  /** Identifies the run of the service that `series` is about. */
  run: string;
  start: string | undefined;
  series: CheckSeries;
  /** Set if the check was added to a running service. Until it has passed, the check itself may be wrong. */
  isOnTrial: boolean;
  hasReached: boolean;
  /** Set once any member has seen the check pass. From then on, it counts even if it is a substitute. */
  hasEverPassed: boolean;
  /** The time of the last recovery, or of the last event that explains a failure. */
  excusedAt: number;
  /** The longest warm-up of the earlier runs. */
  warmUpMs: number;
  recoveries: number;
  failure: string | null;
};

const PROMPT_RECOVERIES = 3;
const PROMPT_RECOVERIES_MAX = 10;
/** Restarts in place delay the move, so they get less time for the first pass than a start timeout of many minutes. */
const RESTART_WAIT_MS = 60_000;
const FIRST_DELAY_MS = 5 * 60_000;
const LONGEST_DELAY_MS = 24 * 60 * 60_000;
const GUEST_REPORT_MS = 30_000;
const REASON_MAX = 200;
/** The warnings with which a replicated volume reports that its I/O is blocked. */
const BLOCKED_STORAGE = ['disk-stalled', 'peer-stalled', 'suspended'];
const STORAGE_WAIT_MS = 5 * 60_000;

export class ServiceChecks {
  readonly #drivers: Drivers;
  #watched = new Map<string, Watched>();

  constructor(drivers: Drivers) {
    this.#drivers = drivers;
  }

  /** Call this every second. Returns this node's report. */
  review(situation: Situation): readonly ServiceCheckRecord[] {
    const { self, services } = situation;
    const pairs = services.map((service) => [service, this.#watch(service, self)] as const);
    this.#watched = new Map(pairs.map(([{ resource }, watched]) => [resource.xmlId, watched]));
    return pairs.flatMap(([service, watched]) => {
      const resource = service.resource.xmlId;
      const records = situation.records.filter((each) => each.resource === resource);
      // A member reports nothing about a substitute before it has passed.
      watched.hasEverPassed ||= watched.series.hasPassed || records.length > 0;
      const isServing = records.some((each) => each.isPassing);
      const isHere = service.nodes.includes(self);
      const isPassing = isHere && this.#checkHere(service, watched, { ...situation, records });
      if (isPassing || (!isHere && isServing)) {
        watched.isOnTrial = false;
        watched.recoveries = 0;
        watched.failure = null;
      }
      const clientFailure = isHere ? null : this.#checkAsClient(service, watched, self, isServing);
      const { recoveries, failure } = watched;
      return isPassing || (failure ?? clientFailure) !== null
        ? [{ node: self.name, resource, isPassing, recoveries, failure, clientFailure }]
        : [];
    });
  }

  #watch(service: CheckedService, self: ClusterNode): Watched {
    const { now, startOf } = this.#drivers;
    const { resource, nodes } = service;
    const target = JSON.stringify([service.target, service.isAgentsOwn]);
    const { task, userData: start } = startOf(resource.xmlId) ?? {};
    const run = [start, isCheckable(service, self), ...nodes.map(({ name }) => name)].join();
    const known = this.#watched.get(resource.xmlId);
    if (known?.target === target) {
      if (known.run === run) return known;
      const hasRestarted = task === 'start' && start !== known.start;
      const isOnTrial = known.isOnTrial && !known.series.hasPassed && !hasRestarted;
      const warmUpMs = Math.max(known.warmUpMs, known.series.warmUpMs);
      return { ...known, run, start, series: new CheckSeries(now), isOnTrial, warmUpMs };
    }
    return {
      ...{
        target,
        run,
        start,
        series: new CheckSeries(now),
        isOnTrial: beginsOnTrial(service, self),
      },
      ...{ hasReached: false, hasEverPassed: false, warmUpMs: 0 },
      ...{ excusedAt: -Infinity, recoveries: 0, failure: null },
    };
  }

  /** Returns true if the check counts as passing. */
  #checkHere(service: CheckedService, watched: Watched, situation: Situation): boolean {
    const { run, now, log, failMonitor } = this.#drivers;
    const { target, timeoutMs, resource } = service;
    const { series } = watched;
    if (service.isAgentsOwn || !isCheckable(service, situation.self)) return false;
    series.attempt(() => run(target, timeoutMs));
    if (service.isSubstitute && !watched.hasEverPassed) return false;
    if (this.#isExcused(service, situation, series.failureFor(0))) watched.excusedAt = now();
    const reason = reportedFailure(service, series);
    if (reason === undefined) return series.hasPassed;
    const text = `the service check failed: ${reason}`;
    if (watched.failure === null)
      log(
        note('warning', 'service-check', `${resource.xmlId}: ${text}`, {
          resource: resource.xmlId,
        }),
      );
    watched.failure = reason;
    const waitMs = wouldStayStopped(service, situation)
      ? Infinity
      : recoveryDelayMs(service, watched, situation);
    if (series.failureFor(waitMs) !== undefined && now() - watched.excusedAt >= waitMs) {
      watched.recoveries += 1;
      watched.excusedAt = now();
      failMonitor(resource.xmlId, text);
    }
    return false;
  }

  /** A service whose I/O is blocked cannot be stopped, so its volume gets time to continue on one disk. */
  #isExcused(service: CheckedService, situation: Situation, reason: string | undefined): boolean {
    const { now, warningsOf } = this.#drivers;
    if (isExcused(service, situation, reason)) return true;
    if (reason === undefined) return false;
    return withNeededResources(situation.cluster, [service.resource])
      .flatMap(({ xmlId }) => warningsOf(xmlId))
      .some(({ code, since }) => BLOCKED_STORAGE.includes(code) && now() - since < STORAGE_WAIT_MS);
  }

  #checkAsClient(
    service: CheckedService,
    watched: Watched,
    self: ClusterNode,
    isServing: boolean,
  ): string | null {
    const { client, timeoutMs, resource } = service;
    if (client === undefined || !isCheckable(service, self)) return null;
    // The guest may still be booting.
    if (isGuestAgent(resource.agent) && !isServing) return null;
    watched.series.attempt(() => this.#drivers.run(client, timeoutMs));
    watched.hasReached ||= watched.series.hasPassed;
    if (mayBeLocal(service) && !watched.hasReached) return null;
    return watched.series.failureFor(timeoutMs)?.slice(0, REASON_MAX) ?? null;
  }
}

/** Returns true if the service may not be meant to be reachable from other nodes, like a guest behind NAT. */
export function mayBeLocal({
  resource,
  isLoopback,
  isAgentsOwn,
  isSubstitute,
}: CheckedService): boolean {
  return isLoopback || isAgentsOwn || isSubstitute || isGuestAgent(resource.agent);
}

/** A guest's timeout allows for a reboot. That delays its recovery, but must not hide the outage. */
function reportedFailure(
  { resource, timeoutMs }: CheckedService,
  series: CheckSeries,
): string | undefined {
  const lapse = isGuestAgent(resource.agent) ? series.lapseFor(GUEST_REPORT_MS) : undefined;
  return (series.failureFor(timeoutMs) ?? lapse)?.slice(0, REASON_MAX);
}

/** A migration is not a start, so the trial continues on its target. */
function beginsOnTrial({ resource, nodes }: CheckedService, self: ClusterNode): boolean {
  return resource.isMigratable ? nodes.length > 0 : nodes.includes(self);
}

/** A check through the floating address says nothing about the service if the address or this node's link is down. */
function isCheckable(
  { resource, nodes, address, isLoopback }: CheckedService,
  self: ClusterNode,
): boolean {
  if (
    nodes.length === 0 ||
    resource.isMaintenance ||
    nodes.every(({ isMaintenance }) => isMaintenance)
  )
    return false;
  if (address === undefined || (isLoopback && nodes.includes(self))) return true;
  return address.active.length > 0 && isUsableClientLink(clientLinkState(address, self) ?? 'up');
}

/** Returns true if the failure has a likely cause that restarting or moving the service would not repair. */
function isExcused(
  { resource, address = resource, target }: CheckedService,
  { cluster }: Situation,
  reason: string | undefined,
): boolean {
  // A database does not commit while its standby is waiting to be fenced.
  if (!resource.isManaged || cluster.nodes.some(({ isUnclean }) => isUnclean)) return true;
  if (reason === undefined) return false;
  if (target.kind !== 'command' && reason.startsWith('getaddrinfo ')) return true;
  // An instance on a peer in maintenance mode is unmanaged too, but that work does not affect this node.
  return withNeededResources(cluster, [resource, address]).some(
    ({ variant, isManaged, active }) =>
      variant === 'primitive' && !isManaged && !active.some(({ isMaintenance }) => isMaintenance),
  );
}

/** Returns true if one more failure would ban the service from its last node, and nothing would retry it. */
function wouldStayStopped({ resource }: CheckedService, { cluster, self }: Situation): boolean {
  const { threshold, failureRetryMs } = resource;
  if (threshold <= 0 || failureRetryMs > 0) return false;
  return cluster.nodes
    .filter((node) => hasAvailableNodeStatus(node))
    .every(
      (node) => effectiveFailCount(cluster, resource, node) + Number(node === self) >= threshold,
    );
}

function startTimeoutMs({ cib }: Cluster, { primitive }: CheckedService['resource']): number {
  return (primitive && configuredTimeoutMs(cib.configuration, primitive, 'start')) ?? 0;
}

/** Returns how long the check must have been failing before the monitor fails. */
function recoveryDelayMs(
  { resource, timeoutMs }: CheckedService,
  { series, isOnTrial, recoveries, warmUpMs }: Watched,
  { cluster, records }: Situation,
): number {
  if (isOnTrial && !series.hasPassed) return Infinity;
  const startMs = series.hasPassed ? 0 : startTimeoutMs(cluster, resource);
  const { threshold } = resource;
  const perNode =
    threshold > 0 && threshold <= PROMPT_RECOVERIES_MAX ? threshold : PROMPT_RECOVERIES;
  const prompt = perNode * Math.max(1, cluster.nodes.filter(({ isOnline }) => isOnline).length - 1);
  const excess = records.reduce((sum, each) => sum + each.recoveries, recoveries) - prompt;
  const backoffMs = excess < 0 ? 0 : Math.min(FIRST_DELAY_MS * 2 ** excess, LONGEST_DELAY_MS);
  // A guest that has been reset may need its whole boot time, for example to check its disks.
  const isHurried = recoveries > 0 && excess < 0 && !isGuestAgent(resource.agent);
  const limitMs = isHurried ? Math.max(RESTART_WAIT_MS, 2 * warmUpMs) : Infinity;
  return Math.max(timeoutMs, Math.min(startMs, limitMs), backoffMs);
}
