/** The methods that read and change the CIB. */
import {
  document,
  flag,
  integer,
  list,
  oneOf,
  optional,
  record,
  type RecordOf,
  text,
  texts,
  type ValueOf,
  word,
} from '../schema-parts.ts';
import { nothing, outcome, receipt } from './common.ts';
import { refusalRecord } from './member-reports.ts';

/** One week, the longest time that a change may await confirmation. */
const CONFIRM_MS_MAX = 604_800_000;

const changeNote = {
  /** The command that the user typed, or the name of the program making the change. It is recorded in the history. */
  words: optional(text),
  /** The change is rolled back after this time unless `cib.confirm` is called first. */
  confirmWithinMs: optional(integer(1, CONFIRM_MS_MAX)),
};

export type RpcChangeNote = RecordOf<typeof changeNote>;

const cibFault = record({
  severity: oneOf('error', 'warning'),
  /** The element's ID. This field, `attribute` and `value` are empty if they do not apply. */
  element: text,
  attribute: text,
  value: text,
  what: text,
  /** A stable identifier, set for the diagnostics that programs need to recognize. */
  code: optional(text),
});

const cibVersionRecord = record({
  /** The name for `cib.version`: `13`, or `13@haone` if two partitions have each created a version 13. */
  name: text,
  version: text,
  /**
   * The time of the change, by the originating node's clock. This and the following text fields are empty if unknown.
   */
  at: text,
  user: text,
  node: text,
  /** The command that the user typed, or the name of the program that made the change. */
  words: text,
  isCurrent: flag,
});

export type CibVersionRecord = ValueOf<typeof cibVersionRecord>;

export const CIB_METHODS = {
  /**
   * Returns the whole CIB (configuration and status) as XML text, and its version. `withoutStatus` empties the status
   * section, which makes up most of the CIB if many resources are running.
   */
  'cib.query': {
    params: record({ section: optional(word), withoutStatus: optional(flag) }),
    result: record({ xml: text, version: word }),
  },
  /**
   * Replaces the configuration with `xml` (a complete `<cib>` or `<configuration>`), which is based on version
   * `base`. Fails with `stale` if another client has changed the configuration since, with `invalid` and a list of
   * all errors, or with `no-quorum` if this partition may not make changes.
   */
  'cib.replace': {
    params: record({
      base: word,
      xml: document,
      /** A new value for `validate-with`. Requires full access. The attributes of `<cib>` in `xml` are ignored. */
      schema: optional(word),
      user: word,
      ...changeNote,
    }),
    result: receipt,
  },
  /**
   * Applies the difference between two `<configuration>` elements, `before` and `after`, from which unchanged parts
   * may be omitted. Concurrent changes by other clients are preserved; the request fails with `stale` only if both
   * modify the same item.
   */
  'cib.change': {
    params: record({ before: document, after: document, user: word, ...changeNote }),
    result: receipt,
  },
  /** Returns the errors and warnings that the same `cib.change` would introduce. */
  'cib.verify': {
    params: record({ before: document, after: document }),
    result: record({ faults: list(cibFault) }),
  },
  /** Makes all changes made with `confirmWithinMs` permanent. `storedOn` is empty if none was awaiting confirmation. */
  'cib.confirm': { params: record({ user: word }), result: receipt },
  /**
   * Lists the earlier configurations on this node's disk, newest first. Here and in `cib.version`, `isRead` indicates
   * that an administrator is viewing the configurations. This clears the warnings about versions that were discarded
   * after a conflict with another partition.
   */
  'cib.history': {
    params: record({ isRead: optional(flag) }),
    result: record({ versions: list(cibVersionRecord) }),
  },
  /** Returns one complete earlier configuration. */
  'cib.version': {
    params: record({ name: word, isRead: optional(flag) }),
    result: record({ name: text, xml: text }),
  },
  /** Returns each member's most recently rejected change, newest first. */
  'cib.refusals': { params: nothing, result: record({ refusals: list(refusalRecord) }) },
  /** Records a change that a client rejected itself without sending it, so that `cib.refusals` includes it. */
  'cib.refused': {
    params: record({ code: oneOf('invalid', 'stale'), reasons: texts, words: text, user: word }),
    result: outcome,
  },
};
