/** Presence probes are not authenticated, so their effects must be limited. */
import { instant, nodeId } from '@holdfast/base';
import t from 'tap';
import { decodePresence, encodePresence, type PresenceDatagram } from '#src/presence-codec.js';
import { presence, stepPresence } from '#src/presence.js';

const PROBE = { kind: 'probe', requester: 2, target: 1, nonce: 99 } as const;
const ANSWER = { kind: 'unlisted', requester: 1, target: 2, nonce: 7 } as const;

function node() {
  const state = presence(nodeId(1), 7);
  stepPresence(state, { kind: 'absent', peers: [nodeId(2)] }, instant(0));
  const receive = (datagram: PresenceDatagram, atMs = 0, address = '192.0.2.9') =>
    stepPresence(state, { kind: 'datagram', datagram, address, isListed: false }, instant(atMs));
  const tick = (atMs: number) =>
    stepPresence(state, { kind: 'tick' }, instant(atMs)).filter(({ kind }) => kind !== 'probe');
  return { state, receive, tick };
}

void t.test('only an answer to its own probe counts, and only for a while', (t) => {
  const { receive, tick } = node();
  for (const wrong of [{ nonce: 8 }, { requester: 3 }, { target: 3 }])
    t.same(receive({ ...ANSWER, ...wrong }), []);
  t.same(receive(ANSWER), [{ kind: 'presence', peer: 2, answer: 'unlisted' }]);
  t.same([receive(ANSWER), receive({ ...ANSWER, kind: 'listed' }), tick(2500)], [[], [], []]);
  t.same(tick(3000), [{ kind: 'presence', peer: 2, answer: 'none' }]);
  t.end();
});

void t.test('an unlisted daemon is reported after ten seconds, until it is gone', (t) => {
  const { receive, tick } = node();
  const events = Array.from({ length: 20 }, (_, second) => {
    if (second <= 12) receive(PROBE, 1000 * second);
    return tick(1000 * second).map((event) => [second, event]);
  });
  t.same(events.flat(), [
    [10, { kind: 'unlisted-daemons', daemons: [{ id: 2, address: '192.0.2.9' }] }],
    [15, { kind: 'unlisted-daemons', daemons: [] }],
  ]);
  t.end();
});

void t.test('a flood causes limited replies and state', (t) => {
  const { state, receive } = node();
  t.same(receive({ ...PROBE, target: 3 }), []);
  const replies = Array.from({ length: 1000 }, (_, index) => receive(PROBE, 0, `fd00::${index}`));
  t.same([replies.flat().length, state.sightings.length], [256, 8]);
  t.same(replies[0], [{ kind: 'reply', bytes: encodePresence({ ...PROBE, kind: 'unlisted' }) }]);
  t.end();
});

void t.test('a complete ring needs no timer', (t) => {
  const { state, tick } = node();
  stepPresence(state, { kind: 'absent', peers: [] }, instant(0));
  tick(500);
  t.equal(state.dueAt, undefined);
  t.end();
});

void t.test('the wire format', (t) => {
  const bytes = Buffer.from('500000000002000000014058c00000000000', 'hex');
  t.same([decodePresence(bytes), Buffer.from(encodePresence(PROBE))], [PROBE, bytes]);
  for (const wrong of [bytes.subarray(1), bytes.with(0, 0x53), bytes.with(1, 3)])
    t.equal(decodePresence(wrong), undefined);
  t.end();
});
