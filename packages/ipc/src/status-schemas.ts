/** The schemas of the daemon's cluster and fencing status results. */
import {
  RPC_SCHEMA,
  rpcListSchema as list,
  rpcNullableSchema as orNull,
  rpcRecordSchema as record,
  rpcTextFields as textFields,
  rpcWordSchema as oneOf,
} from './schema-parts.ts';

const { text, texts, count, flag } = RPC_SCHEMA;

const fenceRecord = record(
  {
    ...textFields('id', 'target', 'action', 'origin', 'reason', 'detail'),
    state: oneOf('pending', 'done', 'failed', 'withdrawn'),
    tried: texts,
    failure: record(textFields('resource', 'operation', 'reason')),
    isRequested: flag,
    isConfirmedByHand: flag,
    progress: orNull(record({ words: text, untilMs: orNull(count) })),
    devices: texts,
    startedAtMs: count,
    endedAtMs: orNull(count),
  },
  ['reason', 'failure', 'isRequested', 'isConfirmedByHand'],
);

const fencingStatus = record({
  targets: list(
    record({
      node: text,
      levels: list(texts),
      attempts: orNull(record({ failures: count, reason: text, nextAtMs: orNull(count) })),
      isHeld: flag,
      budgetMs: count,
    }),
  ),
  paths: list(
    record({
      target: text,
      device: text,
      executor: text,
      goodAtMs: orNull(count),
      last: orNull(
        record({
          kind: oneOf('asked', 'cycled'),
          isGood: flag,
          words: text,
          tookMs: count,
          atMs: count,
        }),
      ),
    }),
  ),
});

const fenceRace = record({
  cuts: list(
    record({
      sides: list(texts),
      shots: list(
        record({
          by: text,
          target: text,
          devices: texts,
          leastMs: count,
          mostMs: count,
          timeoutMs: count,
        }),
      ),
      survivors: texts,
      verdict: text,
      isSafe: flag,
    }),
  ),
  notes: texts,
});

const clusterStatus = record(
  {
    ...textFields('cluster', 'node', 'version'),
    nodeId: count,
    dc: orNull(text),
    ring: record({
      id: text,
      state: text,
      members: texts,
      addresses: texts,
      links: list(
        record(
          {
            link: count,
            node: text,
            state: { enum: ['up', 'down', 'no-interface'] },
            rttMs: orNull({ type: 'number' }),
            downs: count,
            ...textFields('address', 'localAddress'),
            sinceMs: count,
          },
          ['address', 'localAddress', 'sinceMs'],
        ),
      ),
    }),
    quorum: record({
      quorate: { type: 'boolean' },
      totalVotes: count,
      expectedVotes: count,
      needed: count,
      flags: texts,
      waitingFor: texts,
      strangers: { type: 'array', items: record({ node: text, sections: texts }) },
      device: orNull(record({ votes: count, counted: { type: 'boolean' } })),
    }),
    lost: list(record({ node: text, sinceMs: count })),
    quorumSinceMs: count,
    disks: list(
      record({ ...textFields('node', 'trouble', 'folder', 'mountPoint'), sinceMs: orNull(count) }),
    ),
    resourceWarnings: list(
      record({ ...textFields('node', 'resource', 'code', 'message'), sinceMs: count }),
    ),
    failingResources: list(
      record({ ...textFields('node', 'resource'), failures: count, withinMs: count }),
    ),
    alertFailures: list(
      record({
        ...textFields('node', 'alert', 'recipient', 'reason'),
        failures: count,
        sinceMs: count,
      }),
    ),
    controller: text,
    warnings: texts,
    counters: { type: 'object', additionalProperties: { type: 'number' } },
  },
  ['lost', 'quorumSinceMs', 'disks', 'resourceWarnings', 'failingResources', 'alertFailures'],
);

export const RPC_STATUS_SCHEMAS = { fenceRecord, fencingStatus, fenceRace, clusterStatus } as const;
