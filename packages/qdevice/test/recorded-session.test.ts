/** Tests that the arbitrator responds to the recorded client messages of Appendix B with the recorded bytes (T7.46). */
import { instant } from '@holdfast/base';
import {
  decodeQdeviceMessage,
  encodeQdeviceMessage,
  qnetd,
  qnetdDeadline,
  type QnetdEffect,
  type QnetdInput,
  stepQnetd,
} from '#src/index.js';
import t from 'tap';
import { RECORDED_SESSION, type RecordedMessage } from './support/recorded-session.ts';

const HEARTBEAT_MS = 8000;
/** In the recording, node 2 was cut off and returned with a new connection. */
const CUT_MS = 38_600;
const HEALED_MS = 72_515;
const END_MS = 95_000;
const CONNECTIONS = [
  { client: 1, node: 1, fromMs: 0, toMs: Infinity },
  { client: 2, node: 2, fromMs: 17_965, toMs: CUT_MS },
  { client: 3, node: 2, fromMs: HEALED_MS, toMs: Infinity },
] as const;

type Event = { readonly atMs: number; readonly input: QnetdInput };

function messageInput({ hex }: RecordedMessage, client: number): QnetdInput {
  const bytes = Uint8Array.from(Buffer.from(hex, 'hex'));
  const message = decodeQdeviceMessage(bytes[1] ?? 0, bytes.subarray(6));
  if (!message.ok) throw new Error(`not read: ${hex}`);
  return { kind: 'message', client, message: message.value };
}

/** Returns the recorded client messages, plus the heartbeats that the recording omits. */
function events(): readonly Event[] {
  const all = CONNECTIONS.flatMap(({ client, node, fromMs, toMs }): Event[] => {
    const said = RECORDED_SESSION.filter(
      (each) =>
        each.from === 'client' && each.node === node && each.atMs >= fromMs && each.atMs < toMs,
    );
    const echoes = Array.from({ length: 12 }, (_, index) => fromMs + (index + 1) * HEARTBEAT_MS);
    return [
      { atMs: fromMs, input: { kind: 'connected', client } },
      ...said.map((each) => ({ atMs: each.atMs, input: messageInput(each, client) })),
      ...echoes
        .filter((atMs) => atMs < Math.min(toMs, END_MS))
        .map((atMs): Event => {
          const message = { kind: 'echo-request', seq: 1 } as const;
          return { atMs, input: { kind: 'message', client, message } };
        }),
    ];
  });
  return all.sort((a, b) => a.atMs - b.atMs);
}

/**
 * Returns the vote messages sent to a node. Echo and handshake replies are excluded, because the recording has only
 * the first of each.
 */
function votes(effects: readonly QnetdEffect[], node: number): readonly string[] {
  const clients: readonly number[] = CONNECTIONS.filter((each) => each.node === node).map(
    ({ client }) => client,
  );
  return effects.flatMap((effect) => {
    if (effect.kind !== 'send' || !clients.includes(effect.client)) return [];
    const hex = Buffer.from(encodeQdeviceMessage(effect.message)).toString('hex');
    return isVote(hex) ? [hex] : [];
  });
}

function isVote(hex: string): boolean {
  return ['000b', '000e'].includes(hex.slice(0, 4));
}

void t.test('the responses match the recorded session', (t) => {
  const state = qnetd({ tls: 'unsupported', isClientCertRequired: true }, [], instant(0));
  const effects: QnetdEffect[] = [];
  let lostAtMs = 0;
  for (const { atMs, input } of events()) {
    for (let tick = qnetdDeadline(state); tick !== undefined && tick <= atMs;) {
      const ticked = stepQnetd(state, { kind: 'tick' }, tick);
      if (ticked.some(({ kind }) => kind === 'close')) lostAtMs = tick;
      effects.push(...ticked);
      tick = qnetdDeadline(state);
    }
    effects.push(...stepQnetd(state, input, instant(atMs)));
  }
  for (const node of [1, 2]) {
    const recorded = RECORDED_SESSION.filter(
      (each) => each.from === 'server' && each.node === node && isVote(each.hex),
    );
    t.same(
      votes(effects, node),
      recorded.map(({ hex }) => hex),
      `node ${node}`,
    );
  }
  t.ok(
    Math.abs(lostAtMs - 46_027) < 100,
    'node 2 times out at the same moment as in the recording',
  );
  t.end();
});
