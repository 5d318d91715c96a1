/**
 * The reports that each member publishes about itself. Some of them are also stored. A reader drops unknown fields, and
 * ignores a report that does not match, so the next release may add fields but no values of an enumeration.
 */
import { CHECK_NOTICES, CHECK_RECOVERIES, JOB_OUTCOMES } from '@holdfast/base';
import { startRecord } from './methods/preflight.ts';
import { rehearsalResult } from './methods/readiness.ts';
import {
  count,
  flag,
  integer,
  list,
  number,
  oneOf,
  optional,
  orNull,
  record,
  type RpcSchema,
  text,
  texts,
  type ValueOf,
} from './schema-parts.ts';

const stamp = integer(0, Number.MAX_SAFE_INTEGER);
const problem = { resource: text, code: text, message: text };
const warnings = entries(record({ ...problem, sinceMs: count, isHarmless: optional(flag) }));
const author = record({ by: text, sinceMs: count });

function entries<Entry>(entry: RpcSchema<Entry>): RpcSchema<{ entries: readonly Entry[] }> {
  return record({ entries: list(entry) });
}

const change = record({
  kind: text,
  subject: text,
  command: text,
  undoCommand: optional(text),
  consequence: optional(text),
  startedAtMs: orNull(count),
  /** Describes the process, if it runs on this member. */
  running: optional(text),
  /** The step at which an unfinished change has ended. */
  place: optional(text),
});

const check = record({
  resource: text,
  isPassing: flag,
  passId: optional(text),
  failure: orNull(text),
  outage: optional(
    record({
      sinceMs: count,
      recoveries: count,
      next: orNull(oneOf(...CHECK_RECOVERIES)),
      atMs: orNull(count),
      isExcused: flag,
      isBackoff: flag,
    }),
  ),
  clientFailure: orNull(text),
  recovered: optional(record({ sinceMs: count, atMs: count })),
  isDefinite: optional(flag),
  unknown: optional(text),
  unknownId: optional(text),
  recoveries: count,
  backoffs: count,
  expiredMs: number,
  startLimitMs: orNull(number),
  notices: list(record({ code: oneOf(...CHECK_NOTICES), message: text })),
});

const network = record({
  addresses: texts,
  macs: texts,
  gateways: texts,
  advertised: texts,
  unreached: texts,
  gateway: orNull(text),
  hasEcho: flag,
  confirmations: count,
  isCutOff: flag,
});

const power = record({
  target: text,
  evidence: oneOf('verified', 'unverified', 'limited', 'unavailable'),
  detail: text,
  errors: texts,
  neighbor: optional(record({ isAvailable: flag, detail: text })),
  failures: list(record({ device: text, failure: text })),
  slow: list(record({ device: text, tookMs: count })),
});

const preflight = record({
  resource: text,
  settings: text,
  fingerprint: text,
  problems: list(record({ code: text, message: text, isPartial: optional(flag) })),
  /** The obstacle to a live migration, which does not prevent a failover. */
  migration: optional(text),
  /** 0.6.0 sends the digest of a file that has a basis as `value`. Remove in 0.8.0. */
  files: list(
    record({ name: text, path: text, digest: text, basis: optional(text), value: optional(text) }),
  ),
  starts: list(startRecord),
  learned: optional(texts),
});

const rehearsal = record({
  /** Increases with every change, also from one rehearsal to the next. */
  serial: count,
  id: text,
  /** The node that runs the rehearsal, or null if it has ended. */
  leader: orNull(text),
  changedAtMs: count,
  timeoutMs: count,
  homes: list(record({ resource: text, task: oneOf('start', 'promote'), nodes: texts, count })),
  steps: texts,
  outageMs: orNull(count),
  /** Set after one of the user's checks has failed. The derived checks cannot disprove such a failure. */
  needsCheck: flag,
  /** The nodes whose last power cycle did not end with their return. Only another one can disprove such a failure. */
  failedCycles: texts,
  /** The resources for which the last successful rehearsal has tried more than open ports. */
  checked: texts,
  /** The result so far, for a client on the standby that is power-cycled next. */
  interim: orNull(record({ node: text, result: rehearsalResult })),
  /** A failure is entered at once, before the services have returned. */
  result: orNull(rehearsalResult),
  /** The last result that counts for readiness, which a refused manual rehearsal does not replace. */
  last: orNull(rehearsalResult),
});

export const REPORT_SCHEMAS = {
  additions: entries(record(problem)),
  /** A missing agent has `agent`, and a missing secret the other two fields. */
  agents: entries(
    record({ agent: optional(text), resource: optional(text), parameter: optional(text) }),
  ),
  alerts: entries(
    record({ alert: text, recipient: text, reason: text, failures: count, sinceMs: count }),
  ),
  certificates: entries(record({ text })),
  changes: record({ serial: count, entries: list(change) }),
  checks: entries(check),
  disk: record({ folder: text, mountPoint: text, sinceMs: count }),
  findings: entries(record({ code: text, subject: text, text, fix: orNull(text) })),
  /** Changes without quorum raise only `minor`, so that the quorate side's record prevails after a split. */
  incidents: record({ major: count, minor: count, contents: text }),
  maintenance: author,
  networks: entries(network),
  /** The ledger is omitted if it is too large. */
  outages: record({
    seenAtMs: optional(stamp),
    histories: optional(text),
    isLeader: optional(flag),
  }),
  power: entries(power),
  preflight: record({
    entries: list(preflight),
    reboot: list(record({ code: text, text, fix: orNull(text) })),
  }),
  refusal: record({
    atMs: count,
    user: text,
    words: text,
    code: text,
    reasons: texts,
    version: text,
    isOutcomeUnknown: optional(flag),
  }),
  rehearsal,
  scheduler: record({ failure: text }),
  standby: author,
  /** `serial` orders the records that have the same stamp. */
  timers: entries(
    record({ timer: text, stampMs: stamp, outcome: oneOf(...JOB_OUTCOMES), serial: count }),
  ),
  units: warnings,
  unlisted: entries(record({ node: text, address: text })),
  warnings,
  watchdog: record({ settings: text }),
  web: record({ url: text }),
  /** These two are only stored. */
  overrides: entries(record({ key: text, by: orNull(text), sinceMs: orNull(count) })),
  starts: entries(record({ resource: text, starts: list(startRecord) })),
};

export type ReportName = keyof typeof REPORT_SCHEMAS;
export type MemberReport<Name extends ReportName> = ValueOf<(typeof REPORT_SCHEMAS)[Name]>;
export type ReportEntry<Name extends ReportName> =
  MemberReport<Name> extends { readonly entries: readonly (infer Entry)[] } ? Entry : never;
