/** The methods that one node's daemon can forward to another: reading a resource's log, and testing an alert. */
import {
  RPC_SCHEMA,
  rpcListSchema as list,
  rpcNullableSchema as orNull,
  rpcRecordSchema as record,
  rpcTextFields as textFields,
} from './schema-parts.ts';

/** The inode identifies a log file across its rotation. */
export type RpcLogPosition = { readonly inode: number; readonly offset: number };

export type RpcLogPart = {
  /** `RESOURCE.agent.log` or `RESOURCE.service.log`. */
  readonly file: string;
  /** Whole lines, with secrets masked. */
  readonly text: string;
  readonly position: RpcLogPosition;
};

export type RpcAlertTestResult = {
  /** The recipient's id, or empty if the alert has none. */
  readonly recipient: string;
  /** Null if the program succeeded. */
  readonly failure: string | null;
};

export type DiagnosticMethods = {
  /** Returns the last lines of a primitive's logs on a member or, with `positions` by file, what follows them. */
  'resource.log': {
    params: {
      resource: string;
      node: string;
      lines: number;
      positions?: Readonly<Record<string, RpcLogPosition>>;
    };
    result: { parts: readonly RpcLogPart[] };
  };
  /** Calls an alert's program on a member, once for each enabled recipient. */
  'alert.test': {
    params: { alert: string; node: string; user: string };
    result: { results: readonly RpcAlertTestResult[] };
  };
};

const { text, word, count } = RPC_SCHEMA;
const position = record({
  inode: count,
  offset: { type: 'integer', minimum: 0, maximum: Number.MAX_SAFE_INTEGER },
});
const positions = {
  type: 'object',
  maxProperties: 64,
  propertyNames: { maxLength: 255 },
  additionalProperties: position,
};

export const DIAGNOSTIC_METHOD_SCHEMAS = {
  'resource.log': {
    params: record({ resource: word, node: word, lines: count, positions }, ['positions']),
    result: record({ parts: list(record({ ...textFields('file', 'text'), position })) }),
  },
  'alert.test': {
    params: record({ alert: word, node: word, user: word }),
    result: record({ results: list(record({ recipient: text, failure: orNull(text) })) }),
  },
} as const;
