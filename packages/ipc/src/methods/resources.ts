/** The methods for resources and their agents. */
import {
  count,
  dictionary,
  flag,
  integer,
  list,
  oneOf,
  optional,
  record,
  text,
  texts,
  type ValueOf,
  word,
} from '../schema-parts.ts';
import { nothing, outcome, receipt, valueOrNull } from './common.ts';

const resourceCleanup = record({
  resource: optional(word),
  node: optional(word),
  /** Restricts the cleanup to failures of this operation, such as `monitor`. */
  operation: optional(word),
  /** The interval of that operation; 0 by default. */
  intervalMs: optional(count),
  /** If set, resources without failures keep their history and are not probed again. */
  onlyFailed: optional(flag),
  user: word,
});

const resourceRun = record({
  resource: word,
  /** The action, such as `start` or `monitor`. */
  task: oneOf<string>('start', 'stop', 'monitor', 'promote', 'demote', 'validate-all'),
  /** The monitor's check level. */
  level: optional(count),
  /** Parameters that replace the configured ones for this call. */
  overrides: optional(dictionary(text)),
  user: word,
});

export type RpcResourceRun = ValueOf<typeof resourceRun>;

const resourceRunEnd = record({
  /** The agent's exit code. */
  rc: count,
  /** The reason for the failure, or an empty string if none was given. */
  reason: text,
  output: text,
  /** The messages of the agent's warnings. Absent if there are no warnings. */
  warnings: optional(texts),
});

export type RpcResourceRunEnd = ValueOf<typeof resourceRunEnd>;

const logPosition = record({ inode: count, offset: integer(0, Number.MAX_SAFE_INTEGER) });

/** The inode identifies a log file even after it has been rotated. */
export type RpcLogPosition = ValueOf<typeof logPosition>;

const logPart = record({
  /** `RESOURCE.agent.log` or `RESOURCE.service.log`. */
  file: text,
  /** Whole lines, with secrets masked. */
  text,
  position: logPosition,
});

export type RpcLogPart = ValueOf<typeof logPart>;

export const RESOURCE_METHODS = {
  /**
   * Clears the failures and history of a resource on a node. If the resource or node is omitted, all resources or all
   * nodes are cleaned up.
   */
  'resource.cleanup': { params: resourceCleanup, result: receipt },
  /** Triggers recovery of a resource as if it had failed on the node. */
  'resource.fail': { params: record({ resource: word, node: word, user: word }), result: outcome },
  /**
   * Writes a parameter to a file on every node, for use by the agent only; a null value removes it. All nodes must be
   * members unless `membersOnly` is set, in which case the result lists the absent nodes. Fails with `unsupported` if
   * ring traffic is not encrypted.
   */
  'resource.secret': {
    params: record({
      resource: word,
      parameter: word,
      value: valueOrNull,
      membersOnly: flag,
      user: word,
    }),
    result: outcome,
  },
  /** Calls a resource's agent on this node, bypassing the cluster. The call is not recorded. */
  'resource.run': { params: resourceRun, result: resourceRunEnd },
  /** Lists the agents on this node, optionally of one class or provider. */
  'agent.list': {
    params: record({ class: optional(word), provider: optional(word) }),
    result: record({ agents: texts }),
  },
  /** Lists the agent files and packages on this node that cannot be used. */
  'agent.broken': {
    params: nothing,
    result: record({ broken: list(record({ path: text, reason: text })) }),
  },
  /** Returns the metadata of an agent such as `ocf:holdfast:service`. */
  'agent.metadata': { params: record({ agent: word }), result: record({ xml: text }) },
  /** Lists the units that systemd starts at boot on this node, independently of the cluster. */
  'agent.boot': { params: nothing, result: record({ units: texts }) },
  /** Examines the systemd units of the configured resources on every member. */
  'agent.units': {
    params: nothing,
    result: record({
      warnings: list(record({ node: text, resource: text, code: text, message: text })),
    }),
  },
  /**
   * Returns the last lines of a primitive's logs on a member. If `positions` gives a position for each file, returns
   * the lines after those positions instead.
   */
  'resource.log': {
    params: record({
      resource: word,
      node: word,
      lines: count,
      positions: optional(
        dictionary(logPosition, { maxProperties: 64, propertyNames: { maxLength: 255 } }),
      ),
    }),
    result: record({ parts: list(logPart) }),
  },
};
