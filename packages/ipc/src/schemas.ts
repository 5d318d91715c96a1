/** The schema of every method's parameters and result. A method without one does not compile. */
import { DIAGNOSTIC_METHOD_SCHEMAS } from './diagnostic-methods.ts';
import type { Methods } from './methods.ts';
import {
  RPC_SCHEMA,
  RPC_TEXT_MAX as TEXT_MAX,
  rpcListSchema as list,
  rpcNullableSchema as orNull,
  rpcRecordSchema as record,
  type RpcSchema as Schema,
  rpcTextFields as textFields,
  rpcWordSchema as oneOf,
} from './schema-parts.ts';
import { RPC_STATUS_SCHEMAS } from './status-schemas.ts';

export type MethodName = keyof Methods;

const { text, word, document, texts, count, flag } = RPC_SCHEMA;
const { fenceRecord, fencingStatus, fenceRace, clusterStatus } = RPC_STATUS_SCHEMAS;

/** More votes than any cluster has. A larger value is a typo that would block quorum forever. */
const VOTES_MAX = 1_000_000;

/** One day. A longer dampening delay is assumed to be a typo. */
const DELAY_MS_MAX = 86_400_000;

/** One week, the longest time that a change may await confirmation. */
const CONFIRM_MS_MAX = 7 * DELAY_MS_MAX;

const nothing = record({});
/** A value, or null to remove it. */
const value = orNull({ type: 'string', maxLength: TEXT_MAX });
const lifetime = oneOf('forever', 'reboot');
const outcome = record({ outcome: text });
const receipt = record({ version: word, storedOn: texts, durable: flag, warnings: texts });

/** Returns the schema of a change request, including the `RpcChangeNote` fields. */
function changeOf(fields: Readonly<Record<string, Schema>>): Schema {
  const confirmWithinMs = { type: 'integer', minimum: 1, maximum: CONFIRM_MS_MAX };
  const note = { words: text, confirmWithinMs };
  return record({ ...fields, user: word, ...note }, Object.keys(note));
}

const cibFault = record(
  {
    severity: oneOf('error', 'warning'),
    ...textFields('element', 'attribute', 'value', 'what'),
    code: text,
  },
  ['code'],
);

const quorumDevice = record(
  {
    ...textFields('host', 'algorithm', 'word'),
    port: count,
    votes: count,
    isConnected: flag,
    counted: flag,
    trouble: orNull(text),
    heuristics: orNull(
      record({
        mode: text,
        commands: list(record(textFields('name', 'command'))),
        result: orNull(text),
        failure: orNull(text),
      }),
    ),
  },
  ['heuristics'],
);

const cibVersion = record({
  ...textFields('name', 'version', 'at', 'user', 'node', 'words'),
  isCurrent: flag,
});

const refusal = record(
  {
    ...textFields('node', 'user', 'words', 'code', 'version'),
    atMs: count,
    reasons: texts,
    isOutcomeUnknown: flag,
  },
  ['isOutcomeUnknown'],
);

const decision = record({
  ...textFields('node', 'why', 'version'),
  number: count,
  atMs: count,
  summary: texts,
  transition: orNull(count),
});

export const RPC_METHOD_SCHEMAS: {
  readonly [Name in MethodName]: { readonly params: Schema; readonly result: Schema };
} = {
  'cib.query': {
    params: record({ section: word, withoutStatus: flag }, ['section', 'withoutStatus']),
    result: record({ xml: text, version: word }),
  },
  'cib.replace': { params: changeOf({ base: word, xml: document }), result: receipt },
  'cib.change': { params: changeOf({ before: document, after: document }), result: receipt },
  'cib.verify': {
    params: record({ before: document, after: document }),
    result: record({ faults: list(cibFault) }),
  },
  'cib.confirm': { params: record({ user: word }), result: receipt },
  'cib.history': {
    params: record({ isRead: flag }, ['isRead']),
    result: record({ versions: list(cibVersion) }),
  },
  'cib.version': {
    params: record({ name: word, isRead: flag }, ['isRead']),
    result: record({ name: text, xml: text }),
  },
  'cib.refusals': { params: nothing, result: record({ refusals: list(refusal) }) },
  'cib.refused': {
    params: record({ code: oneOf('invalid', 'stale'), reasons: texts, words: text, user: word }),
    result: outcome,
  },
  'node.attribute': {
    params: record({ node: word, name: word, value, lifetime, user: word }),
    result: receipt,
  },
  'attribute.update': {
    params: record(
      {
        name: word,
        pattern: word,
        node: word,
        value,
        delayMs: { type: 'integer', minimum: 0, maximum: DELAY_MS_MAX },
        delaysNewOnly: flag,
        isPrivate: flag,
        isUtilization: flag,
        user: word,
      },
      [
        ...['name', 'pattern', 'node', 'value', 'delayMs', 'delaysNewOnly'],
        ...['isPrivate', 'isUtilization'],
      ],
    ),
    result: outcome,
  },
  'attribute.query': {
    params: record({ name: word }, ['name']),
    result: record({
      attributes: list(
        record({
          name: text,
          delayMs: count,
          isPrivate: flag,
          isUtilization: flag,
          values: { type: 'object', additionalProperties: text },
        }),
      ),
    }),
  },
  'attribute.refresh': { params: record({ user: word }), result: outcome },
  'resource.cleanup': {
    params: record(
      {
        resource: word,
        node: word,
        operation: word,
        intervalMs: count,
        onlyFailed: flag,
        user: word,
      },
      ['resource', 'node', 'operation', 'intervalMs', 'onlyFailed'],
    ),
    result: receipt,
  },
  'resource.fail': {
    params: record({ resource: word, node: word, user: word }),
    result: outcome,
  },
  'resource.secret': {
    params: record({ resource: word, parameter: word, value, membersOnly: flag, user: word }),
    result: outcome,
  },
  'resource.run': {
    params: record(
      {
        resource: word,
        task: oneOf('start', 'stop', 'monitor', 'promote', 'demote', 'validate-all'),
        level: count,
        user: word,
      },
      ['level'],
    ),
    result: record({ rc: count, reason: text, output: text, warnings: list(text) }, ['warnings']),
  },
  'fence.request': {
    params: record({ node: word, action: oneOf('off', 'on', 'reboot'), user: word }),
    result: outcome,
  },
  'fence.confirm': { params: record({ node: word, user: word }), result: outcome },
  'fence.drill': {
    params: record({ node: word, device: word, really: flag, user: word }, ['device']),
    result: outcome,
  },
  'fence.status': { params: nothing, result: fencingStatus },
  'fence.race': { params: nothing, result: fenceRace },
  'fence.history': { params: nothing, result: record({ entries: list(fenceRecord) }) },
  'cluster.status': { params: nothing, result: clusterStatus },
  'cluster.stop': { params: record({ user: word }), result: outcome },
  'cluster.stopping': {
    params: nothing,
    result: record({
      waitsFor: list(record({ what: text, ageMs: orNull(count), limitMs: orNull(count) })),
      escalatesInMs: orNull(count),
    }),
  },
  'quorum.device': { params: record({}), result: record({ device: orNull(quorumDevice) }) },
  'quorum.unblock': { params: record({ user: word }), result: outcome },
  'quorum.expect': {
    params: record({ votes: { type: 'integer', minimum: 1, maximum: VOTES_MAX }, user: word }),
    result: outcome,
  },
  'corosync.reload': {
    params: record({ dry: { type: 'boolean' }, user: word }),
    result: record({
      outcome: text,
      changes: list(record({ key: text, from: text, to: text, effect: oneOf('now', 'restart') })),
      warnings: texts,
    }),
  },
  'agent.list': {
    params: record({ class: word, provider: word }, ['class', 'provider']),
    result: record({ agents: texts }),
  },
  'agent.broken': {
    params: nothing,
    result: record({ broken: list(record({ path: text, reason: text })) }),
  },
  'agent.metadata': { params: record({ agent: word }), result: record({ xml: text }) },
  'agent.boot': { params: record({}), result: record({ units: texts }) },
  'decision.list': { params: nothing, result: record({ decisions: list(decision) }) },
  'decision.query': {
    params: record({ number: count }),
    result: record({ decision, actions: texts, xml: text }),
  },
  ...DIAGNOSTIC_METHOD_SCHEMAS,
  explain: { params: record({ subject: word }), result: record({ lines: texts }) },
};

export const METHOD_NAMES = Object.keys(RPC_METHOD_SCHEMAS) as readonly MethodName[];

export function isMethodName(name: string): name is MethodName {
  return Object.hasOwn(RPC_METHOD_SCHEMAS, name);
}
