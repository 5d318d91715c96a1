/** Follows one checked service through its starts, moves and cleanups. */
import { type CheckPostponement, resourceId } from '@holdfast/base';
import {
  type CheckedService,
  checkedPrograms,
  type ClusterNode,
  isLastFailure,
  isProbeEntry,
  recordedResourceName,
  topAncestorOf,
} from '@holdfast/status';
import { isCheckable, isInMaintenance } from './circumstances.ts';
import type { WatchedOutage } from './outage.ts';
import { NO_RECOVERIES, type RecoveryTally } from './policy.ts';
import type { CheckSituation, ServiceCheckRecord } from './protocol.ts';
import { type CheckSeries, newSeries } from './series.ts';

export type WatchedService = {
  readonly target: string;
  /** Identifies the circumstances that `series` is about. */
  place: string;
  /** The operation that last started the service on this node. */
  start: string | undefined;
  /** The runs of its programs, which also change if a package script restarts one. */
  invocations: string;
  series: CheckSeries;
  /** Set until the service has responded after a start. */
  isStarting: boolean;
  /** Set if the check was added to a running service. Until it has passed, the check itself may be wrong. */
  isOnTrial: boolean;
  /** Set once this node has reached the service as a client. */
  hasReached: boolean;
  /** Set once any member has seen the check pass. From then on, it counts even if it is a substitute. */
  hasEverPassed: boolean;
  /** The time of the last recovery, or of the last event that explains a failure. */
  excusedAt: number;
  /** The beginning of the failures for which the agent has been asked for its warnings. */
  queriedFor: number | undefined;
  /** The time since which the service has been running on some node without failing its check. */
  passingSince: number | undefined;
  recovered?: NonNullable<ServiceCheckRecord['recovered']>;
  tally: RecoveryTally;
  /** Whether the history has a failure of this node's recovery. Only an administrator's cleanup erases it. */
  isRecorded: boolean;
  failure: string | null;
  outage: WatchedOutage | undefined;
  /** Outlasts restarts and moves, so that none of them renews its limit. */
  postponement: CheckPostponement | undefined;
};

export function followService(
  known: WatchedService | undefined,
  service: CheckedService,
  situation: CheckSituation,
): WatchedService {
  const target = JSON.stringify([service.target, service.isAgentsOwn]);
  const watched = known?.target === target ? known : newWatch(target, service, situation);
  const hasStarted = followStarts(watched, service, situation, watched !== known);
  const place = [isCheckable(service, situation.self), ...service.nodes.map(({ name }) => name)];
  if (hasStarted || place.join() !== watched.place) watched.series = newSeries();
  watched.place = place.join();
  followCleanups(watched, service, situation);
  return watched;
}

function newWatch(
  target: string,
  { resource, nodes }: CheckedService,
  { self }: CheckSituation,
): WatchedService {
  return {
    target,
    place: '',
    start: undefined,
    invocations: '',
    series: newSeries(),
    isStarting: true,
    // A migration is not a start, so the trial continues on its target.
    isOnTrial: resource.isMigratable ? nodes.length > 0 : nodes.includes(self),
    hasReached: false,
    hasEverPassed: false,
    excusedAt: -Infinity,
    queriedFor: undefined,
    passingSince: undefined,
    tally: NO_RECOVERIES,
    isRecorded: false,
    failure: null,
    outage: undefined,
    postponement: undefined,
  };
}

/** Returns true if the service has been started since the last review. A probe, as after a cleanup, is not a start. */
function followStarts(
  watched: WatchedService,
  service: CheckedService,
  { executor: { lanes }, self }: CheckSituation,
  isFirst: boolean,
): boolean {
  const { resource } = service;
  const start = lanes.get(resourceId(resource.xmlId))?.startedWith;
  const isNew = start !== undefined && start.task !== 'monitor' && start.userData !== watched.start;
  const invocations = checkedPrograms(resource)
    .map(({ xmlId }) => lanes.get(resourceId(xmlId))?.invocation)
    .join();
  // Restarts from outside, as by a cron job, must not renew the time to start forever.
  const hasStarted = isNew || (invocations !== watched.invocations && !watched.isStarting);
  if (isNew) {
    watched.isOnTrial &&= isFirst || start.task !== 'start';
    watched.start = start.userData;
  }
  watched.invocations = invocations;
  watched.isStarting ||= hasStarted || start === undefined || mayStartUnseen(service, self);
  return hasStarted;
}

/** A promotion is not recorded as a start, and during maintenance an administrator may start the service by hand. */
function mayStartUnseen(service: CheckedService, self: ClusterNode): boolean {
  const { resource, nodes } = service;
  return (
    (topAncestorOf(resource).isPromotable && !nodes.includes(self)) ||
    isInMaintenance(service, self)
  );
}

function followCleanups(
  watched: WatchedService,
  { resource }: CheckedService,
  { self }: CheckSituation,
): void {
  const name = recordedResourceName(resource);
  // The probe after a cleanup is recorded as a failure if it finds the service running.
  const failure = self.state?.history
    .find((each) => each.resource === name)
    ?.ops.find((each) => isLastFailure(each) && !isProbeEntry(each));
  if (failure === undefined && watched.isRecorded) watched.tally = NO_RECOVERIES;
  // `failure-retry` erases counted failures too, which must not end the backoff.
  watched.isRecorded =
    failure !== undefined &&
    (failure.checkRecovery === undefined ? watched.isRecorded : failure.checkRecovery !== 'count');
}
