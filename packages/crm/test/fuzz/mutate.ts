/** Generates seeded random typing errors, paste errors and byte corruption. */
import type { Prng } from '@holdfast/base';

const INSERTED: readonly string[] = [
  ...Array.from('"\'\\ =:{}()[]@$#/<>&;,.-0aä“”’«–'),
  ...['\t', '\0', '\u200b', '\u00a0', '\u202e', '\ud800', '🙂', '=', ' op ', ' rule ', ' $id='],
  ...['__proto__', 'constructor=1', '99999999999999999999', 'inf:', '\\', '</a>', '&x;', '-->'],
];

function pick<Item>(dice: Prng, items: readonly Item[], otherwise: Item): Item {
  return items[dice.below(items.length)] ?? otherwise;
}

/** Applies one mutation. `others` are lines from which text may be pasted. */
function mutateOnce(line: string, others: readonly string[], dice: Prng): string {
  const at = dice.below(line.length + 1);
  const to = Math.min(line.length, at + 1 + dice.below(6));
  const words = line.split(' ');
  const word = dice.below(words.length);
  switch (dice.below(6)) {
    case 0:
      return line.slice(0, at) + line.slice(to);
    case 1:
      return line.slice(0, at) + pick(dice, INSERTED, '') + line.slice(at);
    case 2:
      return line.slice(0, at);
    case 3:
      return words.filter((_, index) => index !== word).join(' ');
    case 4:
      return [...words.slice(0, word), pick(dice, words, ''), ...words.slice(word)].join(' ');
    default:
      return line.slice(0, at) + pick(dice, others, '').slice(dice.below(40));
  }
}

/** Applies one to three mutations to a line. */
export function mutateLine(line: string, others: readonly string[], dice: Prng): string {
  let mutated = line;
  for (let times = 1 + dice.below(3); times > 0; times -= 1)
    mutated = mutateOnce(mutated, others, dice);
  return mutated;
}

export type MutatedText = {
  readonly text: string;
  /** Number of the mutated line, starting at 1. */
  readonly line: number;
  readonly before: string;
  readonly after: string;
};

/** Mutates one line of a text. */
export function mutateText(text: string, dice: Prng): MutatedText {
  const lines = text.split('\n');
  const index = dice.below(lines.length);
  const before = lines[index] ?? '';
  const after = mutateLine(before, lines, dice);
  return { text: lines.with(index, after).join('\n'), line: index + 1, before, after };
}

/** Replaces up to three bytes with random values. */
export function mutateBytes(bytes: Uint8Array, dice: Prng): Uint8Array {
  const mutated = Uint8Array.from(bytes);
  for (let times = 1 + dice.below(3); times > 0; times -= 1)
    mutated[dice.below(mutated.length)] = dice.below(256);
  return mutated;
}
