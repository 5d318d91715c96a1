/** The method that describes the cluster by its services. */
import {
  count,
  flag,
  integer,
  list,
  oneOf,
  optional,
  orNull,
  record,
  text,
  texts,
  type ValueOf,
} from '../schema-parts.ts';

const serviceIncident = record({
  /** The services that are down for this reason. */
  services: texts,
  sinceMs: orNull(count),
  /** What is wrong, as a clause. */
  problem: text,
  /** What the cluster has done, oldest first. */
  tried: texts,
  /** What the cluster does next, or null if it does nothing. `atMs` is null if that has begun or has no known time. */
  next: orNull(record({ text, atMs: orNull(count) })),
  needsPerson: flag,
  /** Commands that are safe to run now. */
  advice: list(record({ label: text, command: text })),
});

export type ServiceIncident = ValueOf<typeof serviceIncident>;

const serviceStatus = record({
  name: text,
  /** A timer is `scheduled`. `stopped` is intended, and `unknown` means that an outage could go unnoticed. */
  state: oneOf('serving', 'scheduled', 'starting', 'stopped', 'down', 'unknown'),
  /** The nodes on which it runs or is promoted. */
  nodes: texts,
  /** The address that clients use, with the port if a check names one. */
  address: orNull(text),
  /** The state of the nodes that would take over, or null if there is none. */
  copy: orNull(record({ nodes: texts, isReady: flag, text })),
  resources: texts,
  /** The manual moves and bans that hold the service in place, each with the command that releases it. */
  moves: optional(list(record({ text, fix: text }))),
});

export type ServiceStatus = ValueOf<typeof serviceStatus>;

/** The worst is first. */
export const VERDICT_STATES = [
  ...(['down', 'unsafe', 'starting', 'no-failover', 'attention'] as const),
  ...(['unknown', 'stopped', 'unconfigured', 'unproven', 'ok'] as const),
] as const;

const serviceOverview = record({
  services: list(serviceStatus),
  incidents: list(serviceIncident),
  /** `text` is a few sentences. */
  verdict: record({
    state: optional(oneOf(...VERDICT_STATES)),
    level: oneOf('ok', 'neutral', 'warning', 'critical'),
    text,
    fix: orNull(text),
  }),
  /** The tests that have no result, such as `the service check of web on haone`. Absent if there are none. */
  notExamined: optional(texts),
});

export type ServiceOverview = ValueOf<typeof serviceOverview>;

export const SERVICE_METHODS = {
  /** Returns the services, those that are down first. Waits up to `waitMs` (default: 1000) for a failover forecast. */
  'cluster.services': {
    params: record({ waitMs: optional(integer(0, 1000)) }),
    result: serviceOverview,
  },
};
