export type Verdict =
  | 'true'
  /** The line is true, and states that its causes are incomplete or that one of them cannot be changed. */
  | 'true, and open-ended'
  /** The line is true, and states that the score changes by a different amount. */
  | 'true, as tried'
  /** The line describes the decision correctly, but names nothing that could be changed. */
  | 'true, without an element'
  /** The named element has no effect, or a different effect than stated. */
  | 'untrue'
  /** The line is true but incomplete: other causes would still prevent the outcome. */
  | 'not enough'
  /** The line also names an element that has no effect. */
  | 'too much'
  /** The named element does not exist in the input. */
  | 'not in the input'
  | 'not understood';

export function factVerdict(isSo: boolean): Verdict {
  return isSo ? 'true, without an element' : 'untrue';
}
