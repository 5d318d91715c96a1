/** The method that examines whether the members could start the resources. */
import {
  count,
  flag,
  list,
  oneOf,
  optional,
  orNull,
  record,
  text,
  texts,
  type ValueOf,
  word,
} from '../schema-parts.ts';

export const startRecord = record({
  task: oneOf('start', 'promote'),
  /** The node's fingerprint of the resource at that time, and those of the other nodes. */
  fingerprint: text,
  peerFingerprints: texts,
  atMs: count,
  tookMs: count,
  /** The reason why the operation, or a monitor soon after it, failed. */
  failure: orNull(text),
});

/** The last start or promotion of a primitive on a node. It outlasts cleanups and reboots. */
export type StartRecord = ValueOf<typeof startRecord>;

const findings = {
  /**
   * The reasons to expect that a start would fail. The code `preflight-failed` means that there is no result or, with
   * `isPartial`, that one test has none.
   */
  problems: list(record({ code: text, message: text, isPartial: optional(flag) })),
  /** What could not be examined, such as a file on a volume that is not mounted. */
  unknown: texts,
  /**
   * What a start depends on. Nodes are compared by `name`. Unless `mustMatch` is set, a difference may be intended. The
   * `digest` of an unreadable file is `unknown`. Digests with a different `basis`, such as the version of the package
   * that contains the file, are not compared.
   */
  files: list(
    record({ name: text, path: text, digest: text, mustMatch: flag, basis: optional(text) }),
  ),
  /** What the running instance uses, for the checks of the other nodes. The format is internal. */
  learned: optional(texts),
};

const preflightRecord = record({
  node: text,
  resource: text,
  /** A digest of the agent and the parameters that were examined. */
  settings: text,
  /** A digest of `settings` and `files`. */
  fingerprint: text,
  ...findings,
  starts: list(startRecord),
});

/** What one node knows about its ability to start one primitive. */
export type PreflightRecord = ValueOf<typeof preflightRecord>;
export type PreflightFindings = Pick<PreflightRecord, keyof typeof findings>;

export const PREFLIGHT_METHODS = {
  /** Repeats the checks of some primitives (default: all) on some nodes (default: all), and brings the readiness up to date. */
  'resource.preflight': {
    params: record({ resources: optional(list(word)), nodes: optional(list(word)) }),
    result: record({
      records: list(preflightRecord),
      unanswered: list(record({ node: text, reason: text })),
    }),
  },
};
