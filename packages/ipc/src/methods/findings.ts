/** The method that lists everything that is wrong with the cluster. */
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
  type ValueOf,
} from '../schema-parts.ts';

const finding = record({
  /** A stable identifier, as listed in docs/reference/findings.md. Later versions may add more. */
  code: text,
  /** The ID of the resource, node, device or other object that the finding is about. Empty if there is none. */
  subject: text,
  /** The node on which the condition exists, or null if it concerns the cluster. */
  node: orNull(text),
  impact: oneOf('down', 'unsafe', 'no-failover', 'attention', 'minor', 'unproven', 'advice'),
  /** The finding as a clause. It may quote parameters. */
  text,
  /** A command or a short instruction, or null if none is known or `text` includes it. */
  fix: orNull(text),
  /** When the condition began, or null if that is not recorded. */
  sinceMs: orNull(count),
  /** True if `harmless-warnings` lists the code. An accepted finding counts only as advice. */
  isAccepted: flag,
  /** Set if `cluster.readiness` lists the finding as a cause. */
  isCause: optional(flag),
  /** The agent's own code, if the finding is a warning of an agent. */
  agentCode: optional(text),
  /** The kind of the running or unfinished change that the finding describes or results from, such as `cluster patch`. */
  change: optional(text),
});

export type Finding = ValueOf<typeof finding>;

export const FINDING_METHODS = {
  /** Returns all findings, the most severe first. Waits up to `waitMs` (default: 1000) for a failover forecast. */
  'cluster.findings': {
    params: record({ waitMs: optional(integer(0, 1000)) }),
    result: record({ findings: list(finding) }),
  },
};
