/** Tests when the client counts the vote of an arbitrator, and when it does not. */
import t from 'tap';
import { instant, nodeId } from '@holdfast/base';
import type { QdeviceVote } from '@holdfast/qdevice';
import {
  CLIENT_CONFIG,
  HEARTBEAT_MS,
  messagesIn,
  testClient,
  type TestClient,
} from './support/client.ts';
import { RECORDED_SESSION } from './support/recorded-session.ts';

const ALONE = [1];
const BOTH = [1, 2];

function say(client: TestClient, atMs: number, ringSeq: number, vote: QdeviceVote): void {
  client.hear(atMs, { kind: 'vote-info', seq: 1, vote, ringId: { nodeId: 1, seq: ringSeq } });
}

/**
 * Returns a client that has been connected since time 0 in a ring of both nodes, long enough for every vote to count.
 */
function settled(): TestClient {
  const client = testClient();
  client.join(0, 4, BOTH);
  client.connect(0);
  beat(client, 4000, 20_000);
  return client;
}

/** Runs heartbeats for the given period and responds to all of them. */
function beat(client: TestClient, fromMs: number, toMs: number): void {
  for (let atMs = fromMs; atMs <= toMs; atMs += HEARTBEAT_MS / 2) {
    client.give(atMs, { kind: 'tick' });
    for (const message of client.sent())
      if (message.kind === 'echo-request')
        client.hear(atMs, { kind: 'echo-reply', seq: message.seq });
  }
}

void t.test('the client sends the same bytes as corosync-qdevice', (t) => {
  const client = testClient();
  client.join(0, 5, ALONE);
  client.give(0, { kind: 'quorum', isQuorate: false, nodes: [{ nodeId: 1, state: 'member' }] });
  client.give(0, { kind: 'connected', connection: 1 });
  const lines = RECORDED_SESSION.filter(({ node }) => node === 1);
  const expected: unknown[] = [];
  for (const { atMs, from, hex } of lines) {
    const bytes = Uint8Array.from(Buffer.from(hex, 'hex'));
    if (from === 'server') client.give(atMs, { kind: 'received', connection: 1, bytes });
    const [message] = messagesIn(bytes);
    if (from === 'server' || message === undefined || message.kind === 'echo-request') continue;
    expected.push(message);
    if (message.kind !== 'node-list' || message.seq <= 6) continue;
    const nodes = message.nodes.map((each) => each.nodeId);
    if (message.listType === 'membership') client.join(atMs, message.ringId?.seq ?? 0, nodes);
    else
      client.give(atMs, {
        kind: 'quorum',
        isQuorate: message.isQuorate === true,
        nodes: message.nodes,
      });
  }
  const sent = client.sent().filter(({ kind }) => kind !== 'echo-request');
  t.ok(sent.length > 20);
  t.same(sent, expected);
  t.end();
});

void t.test('a vote applies to only one ring', (t) => {
  const client = settled();
  say(client, 20_000, 4, 'ack');
  t.equal(client.vote(), 'yes');
  client.join(20_100, 8, ALONE);
  t.equal(client.vote(), 'waiting', 'the vote ends with its ring');
  say(client, 20_200, 4, 'ack');
  t.equal(client.vote(), 'waiting', 'a late vote for the old ring is ignored');
  say(client, 20_300, 8, 'ack');
  t.equal(client.vote(), 'yes');
  t.end();
});

void t.test(
  'a vote expires one heartbeat interval after the last request that got a reply',
  (t) => {
    const client = settled();
    say(client, 20_000, 4, 'ack');
    client.give(24_000, { kind: 'tick' });
    t.equal(client.vote(), 'yes');
    const effects = client.give(28_000, { kind: 'tick' });
    t.match(
      effects.filter(({ kind }) => kind === 'vote'),
      [{ cast: 'none' }],
    );
    t.end();
  },
);

void t.test('a process that was paused does not trust the messages queued in its socket', (t) => {
  const client = settled();
  client.join(20_100, 8, ALONE);
  client.give(24_000, { kind: 'tick' });
  say(client, 60_000, 8, 'ack');
  t.equal(client.vote(), 'none');
  client.hear(60_000, { kind: 'echo-reply', seq: 6 });
  t.equal(
    client.vote(),
    'none',
    'the reply to a request from before the pause does not renew the vote',
  );
  t.end();
});

void t.test(
  'a vote is delayed if a previous server instance may have voted for other nodes',
  (t) => {
    const rows = [
      { members: ALONE, options: [], atMs: 1000, counts: 'waiting', why: 'others may believe it' },
      { members: ALONE, options: [], atMs: 12_000, counts: 'yes', why: 'no longer' },
      { members: BOTH, options: [], atMs: 1000, counts: 'yes', why: 'there are no others' },
      { members: ALONE, options: [61_000], atMs: 1000, counts: 'yes', why: 'it would know' },
    ];
    for (const { members, options, atMs, counts, why } of rows) {
      const client = testClient();
      client.join(0, 4, members);
      client.connect(0, options);
      say(client, 500, 4, 'ack');
      beat(client, 4000, atMs - 1);
      client.give(atMs, { kind: 'tick' });
      t.equal(client.vote(), counts, why);
    }
    t.end();
  },
);

void t.test('a NACK is acknowledged once all members have counted it', (t) => {
  const client = settled();
  say(client, 20_000, 4, 'ack');
  client.give(20_010, { kind: 'counted', ringSeq: 4, cast: 'yes' });
  client.sent();
  say(client, 20_100, 4, 'nack');
  t.equal(client.vote(), 'no');
  t.same(client.sent(), []);
  client.give(20_110, { kind: 'counted', ringSeq: 4, cast: 'no' });
  t.same(client.sent(), [{ kind: 'vote-info-reply', seq: 1 }]);
  t.end();
});

void t.test('the vote is given up before the connection is closed', (t) => {
  const client = settled();
  say(client, 20_000, 4, 'ack');
  client.give(20_010, { kind: 'counted', ringSeq: 4, cast: 'yes' });
  const lost = client.hear(20_100, { kind: 'server-error', error: 10 });
  t.match(lost, [{ kind: 'note' }, { kind: 'vote', cast: 'none', until: instant(0) }]);
  const closed = client.give(20_110, { kind: 'counted', ringSeq: 4, cast: 'none' });
  t.match(closed, [{ kind: 'disconnect', connection: 1 }]);
  t.end();
});

void t.test('a lone node keeps its vote when the configured node list changes', (t) => {
  const client = settled();
  client.join(20_000, 8, ALONE);
  say(client, 20_000, 8, 'ack');
  client.give(20_010, { kind: 'counted', ringSeq: 8, cast: 'yes' });
  client.sent();
  const config = { ...CLIENT_CONFIG, nodes: [nodeId(1)] };
  t.notOk(client.give(20_100, { kind: 'configure', config }).some(({ kind }) => kind === 'vote'));
  t.match(client.sent(), [{ kind: 'node-list', listType: 'changed-config' }]);
  t.equal(client.vote(), 'yes');
  t.end();
});

void t.test('the vote of another arbitrator does not count', (t) => {
  const client = settled();
  say(client, 20_000, 4, 'ack');
  const config = { ...CLIENT_CONFIG, server: 'other.example 5403' };
  client.give(20_100, { kind: 'configure', config });
  t.equal(client.vote(), 'none');
  const closed = client.give(20_110, { kind: 'counted', ringSeq: 4, cast: 'none' });
  t.match(closed, [{ kind: 'disconnect', connection: 1 }]);
  t.end();
});

void t.test('TLS is negotiated from the settings of both sides', (t) => {
  const rows = [
    { own: 'off', server: 'unsupported', then: 'init' },
    { own: 'off', server: 'supported', then: 'init' },
    { own: 'off', server: 'required', then: 'disconnect' },
    { own: 'on', server: 'unsupported', then: 'init' },
    { own: 'on', server: 'required', then: 'start-tls' },
    { own: 'required', server: 'unsupported', then: 'disconnect' },
    { own: 'required', server: 'supported', then: 'start-tls' },
  ] as const;
  for (const { own, server, then } of rows) {
    const client = testClient({ tls: own });
    client.join(0, 4, BOTH);
    client.give(0, { kind: 'connected', connection: 1 });
    client.sent();
    const effects = client.hear(0, {
      kind: 'preinit-reply',
      seq: 1,
      tlsSupport: server,
      isClientCertRequired: true,
    });
    const [sent] = client.sent();
    const kinds = effects.map(({ kind }) => kind);
    t.ok(then === 'init' ? sent?.kind === 'init' : kinds.includes(then), `${own} with ${server}`);
    if (then !== 'start-tls') continue;
    client.give(10, { kind: 'secured', connection: 1 });
    t.match(client.sent(), [{ kind: 'init' }]);
  }
  t.end();
});

void t.test('an unusable server is retried, and the error is logged once', (t) => {
  const client = testClient();
  client.join(0, 4, ALONE);
  const notes: unknown[] = [];
  for (let attempt = 1; attempt <= 3; attempt += 1) {
    const at = attempt * 10_000;
    notes.push(
      ...client
        .give(at, { kind: 'closed', connection: client.connection(), why: 'refused' })
        .filter(({ kind }) => kind === 'note'),
    );
    client.give(at + 5000, { kind: 'tick' });
    t.equal(client.connection(), attempt + 1);
  }
  t.equal(notes.length, 1);
  const garbage = client.give(40_000, {
    kind: 'received',
    connection: client.connection(),
    bytes: new Uint8Array(64).fill(255),
  });
  t.equal(garbage.filter(({ kind }) => kind === 'send').length, 0);
  t.end();
});

void t.test('with lms, the client keeps requesting the vote until it is granted', (t) => {
  const client = testClient({ algorithm: 'lms' });
  client.join(0, 4, BOTH);
  client.connect(0);
  client.sent();
  client.give(4000, { kind: 'tick' });
  t.ok(client.sent().some(({ kind }) => kind === 'ask-for-vote'));
  t.end();
});

void t.test('a cluster that grows keeps the vote that a new connection has given it', (t) => {
  const client = testClient({ nodes: [nodeId(1)] });
  client.join(0, 4, [1]);
  client.connect(0);
  client.hear(0, { kind: 'vote-info', seq: 1, vote: 'ack', ringId: { nodeId: 1, seq: 4 } });
  client.give(100, { kind: 'configure', config: CLIENT_CONFIG });
  t.equal(client.vote(), 'yes');
  t.end();
});
