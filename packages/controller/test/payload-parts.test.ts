/** Tests that payloads larger than a ring message are split and reassembled. */
import { instant, nodeId } from '@holdfast/base';
import { RING_PAYLOAD_BYTES_MAX } from '@holdfast/totem';
import t from 'tap';
import { multicastClusterCommand } from '#src/emit-effects.js';
import { stepController } from '#src/machine.js';
import { type CollectedParts, collectPayload, splitPayload } from '#src/payload-parts.js';
import { member, taken, TWO } from './support/member.js';

/** Compares two byte arrays. A deep comparison by the test library would take minutes. */
function isEqual(one: Uint8Array | undefined, other: Uint8Array): boolean {
  return one !== undefined && Buffer.compare(one, other) === 0;
}

void t.test('interleaved parts from several senders are reassembled', (t) => {
  const bytes = (length: number, from: number): Uint8Array =>
    Uint8Array.from({ length }, (_, index) => (index + from) % 251);
  const [long, other, short] = [bytes(3_000_001, 123), bytes(600_000, 65), bytes(20, 123)];
  const [ofOne, ofTwo] = [splitPayload(long), splitPayload(other)];
  t.equal(splitPayload(short)[0], short);
  t.ok([...ofOne, ...ofTwo].every(({ length }) => length <= RING_PAYLOAD_BYTES_MAX));
  const collected: CollectedParts = new Map();
  const put = (from: number, part: Uint8Array | undefined): Uint8Array | undefined =>
    part === undefined ? undefined : collectPayload(collected, nodeId(from), part);
  t.equal(put(1, ofOne[0]), undefined);
  t.equal(put(2, ofTwo[0]), undefined);
  for (const part of ofOne.slice(1, -1)) t.equal(put(1, part), undefined);
  t.equal(put(3, short), short);
  t.ok(isEqual(put(2, ofTwo.at(-1)), other));
  t.ok(isEqual(put(1, ofOne.at(-1)), long));
  t.equal(
    put(1, ofOne.at(-1)),
    undefined,
    'the remainder of a payload that began before the member joined is ignored',
  );
  t.equal(collected.size, 0);
  t.end();
});

void t.test('a large command is applied when its last part arrives', (t) => {
  const state = member();
  const value = 'x'.repeat(1_500_000);
  const change = { kind: 'set', names: ['note'], nodes: [...state.config.names.values()] } as const;
  multicastClusterCommand(state, { kind: 'attribute-change', change: { ...change, value } });
  const parts = taken(state).flatMap((each) => (each.kind === 'multicast' ? [each.payload] : []));
  t.equal(parts.length, 3);
  for (const payload of parts) {
    t.notOk(state.replica.attributes.has('note'));
    stepController(state, { kind: 'delivered', from: TWO, payload }, instant(1));
  }
  t.ok(state.replica.attributes.has('note'));
  t.end();
});
