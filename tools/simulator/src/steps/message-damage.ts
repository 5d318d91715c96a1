/** Malformed messages between the arbitrator and its clients, as a faulty implementation would send them. */
import type { Prng } from '@holdfast/base';
import { between, pick } from '@holdfast/world';
import { hasArbitrator } from '../scenario/scenario.ts';
import { AFTER_LOSS, IN_AGREEMENT, type StepKinds } from './step-kind.ts';

/** A message begins with its type in two bytes, and the length of its options in four. */
const HEADER_BYTES = 6;
const UNKNOWN_TYPE = 99;
const LAST_TYPE = 17;

function message(type: number, options: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(HEADER_BYTES + options.length);
  const view = new DataView(bytes.buffer);
  view.setUint16(0, type);
  view.setUint32(2, options.length);
  bytes.set(options, HEADER_BYTES);
  return bytes;
}

/** Returns a message that cannot be decoded, so that it cannot be mistaken for a vote. */
function undecodable(random: Prng, bytes: Uint8Array): Uint8Array {
  const [, type = 0] = bytes;
  const options = bytes.subarray(HEADER_BYTES);
  return pick(random, [
    message(UNKNOWN_TYPE, options),
    message(type, options.subarray(0, -between(random, 1, 3))),
  ]);
}

/** Returns a message with any defect. It may be well-formed, and have another meaning. */
export function defective(random: Prng, bytes: Uint8Array): Uint8Array {
  const [, type = 0] = bytes;
  const options = bytes.subarray(HEADER_BYTES);
  const at = random.below(options.length + 1);
  return pick(random, [
    undecodable(random, bytes),
    message(random.below(LAST_TYPE + 1), options),
    message(type, options.subarray(0, at)),
    message(
      type,
      options.map((byte, index) => (index === at ? random.below(8) : byte)),
    ),
    message(
      type,
      options.map((byte, index) => (index === at ? byte ^ 1 : byte)),
    ),
    Uint8Array.from([...bytes, ...bytes]),
  ]);
}

export const MESSAGE_DAMAGE: StepKinds = {
  /** The value is the recipient of the damaged message. */
  'damage-arbitrator-message': {
    weight: 6,
    suits: hasArbitrator,
    causes: AFTER_LOSS,
    threatens: IN_AGREEMENT,
    draw: ({ random }) => ({ value: pick(random, ['node', 'arbitrator']) }),
    apply: ({ world, host, step }) => {
      const to = step.value === 'node' ? 'node' : 'arbitrator';
      const random = world.random(`damage ${host.name} ${world.now()}`);
      host.log(`the next message to the ${to} on its connection is damaged`);
      world.arbitrator?.damage.set(host.name, {
        to,
        change: (bytes) => undecodable(random, bytes),
      });
    },
  },
};
