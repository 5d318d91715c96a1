/** Tests when a node knows that no other partition has had the vote. */
import { hasExclusiveQdeviceVote, type QdeviceClientConfig } from '@holdfast/qdevice';
import t from 'tap';
import {
  EXTENDED_HOLD_OPTION,
  REMEMBERS_VOTES_OPTION,
  VOTE_RESERVED_OPTION,
} from '#src/server/introduction.js';
import { type TestClient, testClient } from './support/client.js';

const CURRENT = [REMEMBERS_VOTES_OPTION, EXTENDED_HOLD_OPTION];

function vote(client: TestClient, atMs: number, seq: number, word: 'ack' | 'nack' = 'ack') {
  client.hear(atMs, { kind: 'vote-info', seq, vote: word, ringId: { nodeId: 1, seq } });
}

function member(options = CURRENT, algorithm: QdeviceClientConfig['algorithm'] = 'ffsplit') {
  const client = testClient({ identity: 'abcd', algorithm });
  client.join(0, 1, [1, 2]);
  client.connect(0, options);
  vote(client, 0, 1);
  return client;
}

void t.test('only a server with reservations gives an exclusive vote, for one ring', (t) => {
  t.notOk(hasExclusiveQdeviceVote(member([]).state), 'corosync-qnetd');
  t.notOk(hasExclusiveQdeviceVote(member([REMEMBERS_VOTES_OPTION]).state), 'an older arbitrator');
  t.notOk(hasExclusiveQdeviceVote(member(CURRENT, '2nodelms').state));
  const client = member();
  t.ok(hasExclusiveQdeviceVote(client.state));
  client.join(1, 2, [1]);
  t.notOk(hasExclusiveQdeviceVote(client.state));
  t.end();
});

void t.test('a refusal counts until the whole cluster has the vote again', (t) => {
  const client = member();
  client.join(1, 2, [1]);
  vote(client, 1, 2, 'nack');
  vote(client, 2, 2);
  t.notOk(client.state.isVoteUnbroken);
  client.join(3, 3, [1, 2]);
  vote(client, 3, 3);
  t.ok(client.state.isVoteUnbroken);
  t.end();
});

void t.test('a reconnection must be prompt and find the reservation', (t) => {
  for (const [atMs, reserved, expected] of [
    [3000, [VOTE_RESERVED_OPTION], true],
    [3000, [], false],
    [16_000, [VOTE_RESERVED_OPTION], false],
  ] as const) {
    const client = member();
    client.join(1, 2, [1]);
    client.give(2, { kind: 'closed', connection: client.connection(), why: 'reset' });
    client.give(atMs, { kind: 'tick' });
    client.connect(atMs, [...CURRENT, ...reserved]);
    vote(client, atMs, 2);
    t.same([client.vote(), client.state.isVoteUnbroken], ['yes', expected]);
  }
  t.end();
});

void t.test('after an interruption, a vote for the same ring must last before it counts', (t) => {
  const client = member();
  client.give(2, { kind: 'closed', connection: client.connection(), why: 'reset' });
  client.give(3000, { kind: 'tick' });
  client.connect(3000, CURRENT);
  vote(client, 3000, 1);
  for (let seq = 1; seq <= 11; seq += 1) {
    t.notOk(client.state.isVoteUnbroken);
    client.give(3000 + 4000 * seq, { kind: 'tick' });
    client.hear(3000 + 4000 * seq, { kind: 'echo-reply', seq });
  }
  t.ok(client.state.isVoteUnbroken);
  t.end();
});
