/** Tests when the client runs its heuristics, and what it sends during and after a run. */
import { milliseconds, nodeId } from '@holdfast/base';
import type { QdeviceClientEffect, QdeviceHeuristicsConfig, QdeviceVote } from '@holdfast/qdevice';
import t from 'tap';
import { CLIENT_CONFIG, type TestClient, testClient } from './support/client.js';

const HEURISTICS: QdeviceHeuristicsConfig = {
  commands: [{ name: 'exec_a', words: ['/bin/true'] }],
  intervalMs: milliseconds(2000),
  timeoutMs: milliseconds(500),
  syncTimeoutMs: milliseconds(1500),
};
const FAILED = 'exec_a ended with 1';

function runsIn(effects: readonly QdeviceClientEffect[]): readonly QdeviceClientEffect[] {
  return effects.filter(({ kind }) => kind === 'run-heuristics');
}

function say(client: TestClient, vote: QdeviceVote): void {
  client.hear(100, { kind: 'vote-info', seq: 1, vote, ringId: { nodeId: 1, seq: 4 } });
}

/** Returns a client that has reported ring 4 with both nodes after its first heuristics run passed. */
function reported(heuristics: QdeviceHeuristicsConfig = HEURISTICS): TestClient {
  const client = testClient({ heuristics });
  client.join(0, 4, [1, 2]);
  client.connect(0);
  client.give(100, { kind: 'heuristics', run: 1, failure: undefined });
  return client;
}

function goAlone(client: TestClient): readonly QdeviceClientEffect[] {
  return client.give(200, { kind: 'membership', ringSeq: 8, members: [nodeId(1)] });
}

void t.test(
  'the heuristics result is sent with every report, and separately when it changes',
  (t) => {
    const client = reported();
    t.match(client.sent().slice(2), [
      { listType: 'initial-config' },
      { listType: 'membership', heuristics: 'pass' },
    ]);
    const { commands } = HEURISTICS;
    t.match(runsIn(client.give(2100, { kind: 'tick' })), [{ run: 2, timeoutMs: 500, commands }]);
    const effects = client.give(2200, { kind: 'heuristics', run: 2, failure: FAILED });
    t.match(client.sent(), [{ kind: 'heuristics-change', heuristics: 'fail' }]);
    t.match(effects[0], { severity: 'warning', text: FAILED });
    t.end();
  },
);

void t.test(
  'a report waits for its own heuristics run, and sync mode has no periodic runs',
  (t) => {
    const client = reported({ ...HEURISTICS, intervalMs: undefined });
    client.sent();
    t.match(runsIn(goAlone(client)), [{ run: 2, timeoutMs: 1500 }]);
    client.give(300, { kind: 'heuristics', run: 1, failure: undefined });
    t.same(client.sent(), [], 'an older result is ignored');
    client.give(400, { kind: 'heuristics', run: 2, failure: FAILED });
    t.match(client.sent(), [{ listType: 'membership', ringId: { seq: 8 }, heuristics: 'fail' }]);
    t.same(runsIn(client.give(3900, { kind: 'tick' })), []);
    t.end();
  },
);

void t.test('only a node that had the vote waits, and keeps its watchdog fed meanwhile', (t) => {
  const rows = [
    ['ack', undefined, 'waiting', 'the server must take it from this node first'],
    ['wait-for-reply', undefined, 'none', 'others may have got it before this node connected'],
    ['nack', undefined, 'none', 'others have it'],
    ['ack', 'nack', 'none', 'it is taken away during the run, in the name of the old ring'],
  ] as const;
  for (const [before, during, cast, why] of rows) {
    const client = reported();
    say(client, before);
    goAlone(client);
    if (during !== undefined) say(client, during);
    t.equal(client.vote(), cast, why);
  }
  t.end();
});

void t.test('a reload that changes the heuristics keeps the connection and the vote', (t) => {
  const client = reported();
  say(client, 'ack');
  client.sent();
  const configure = (heuristics?: QdeviceHeuristicsConfig): readonly QdeviceClientEffect[] =>
    client.give(200, { kind: 'configure', config: { ...CLIENT_CONFIG, heuristics } });
  const commands = [{ name: 'exec_b', words: ['/bin/false'] }];
  t.match(configure({ ...HEURISTICS, commands }), [{ kind: 'run-heuristics', run: 2, commands }]);
  configure(undefined);
  const sent = client.sent();
  t.match(
    sent,
    [{ listType: 'membership', heuristics: undefined }],
    'disabling the heuristics clears the result on the server',
  );
  client.give(300, { kind: 'heuristics', run: 2, failure: FAILED });
  t.same(client.sent(), [], 'the result of the run in progress is discarded');
  t.match(configure(HEURISTICS), [{ kind: 'run-heuristics', run: 4 }]);
  client.give(400, { kind: 'heuristics', run: 4, failure: undefined });
  t.match(client.sent(), [{ kind: 'heuristics-change', heuristics: 'pass' }]);
  t.same([client.vote(), client.connection()], ['yes', 1]);
  t.end();
});
