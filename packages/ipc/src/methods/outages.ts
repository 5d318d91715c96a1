/** The method that returns the record of each service's outages. */
import {
  count,
  flag,
  list,
  oneOf,
  optional,
  orNull,
  record,
  text,
  type ValueOf,
} from '../schema-parts.ts';

const serviceRecord = record({
  service: text,
  /** The beginning of the period that the record covers, at most 90 days ago. */
  sinceMs: count,
  /** The totals include outages that are no longer listed. `count` excludes the unknown periods. */
  count,
  downMs: count,
  unknownMs: count,
  /** The newest is first. `endedAtMs` is null while it lasts. */
  outages: list(
    record({
      state: oneOf('down', 'unknown'),
      beganAtMs: count,
      endedAtMs: orNull(count),
      cause: text,
    }),
  ),
});

export type ServiceRecord = ValueOf<typeof serviceRecord>;

export const OUTAGE_METHODS = {
  /** Returns the outages of each service in the last 90 days. With `isSettled`, waits up to 6 s until it includes the latest operations. */
  'cluster.outages': {
    params: record({ isSettled: optional(flag) }),
    result: record({ records: list(serviceRecord) }),
  },
};
