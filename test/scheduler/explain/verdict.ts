export type Verdict =
  | 'true'
  /** It is true, and says that its causes are not all, or that one of them cannot be changed. */
  | 'true, and open-ended'
  /** It is true, and says that the score changes by another amount. */
  | 'true, as tried'
  /** What it says of the decision is so; it names nothing that could be changed. */
  | 'true, without an element'
  /** What it names makes no difference, or another one. */
  | 'untrue'
  /** It is true, and not all: the rest would still be in the way. */
  | 'not enough'
  /** It also names something that makes no difference. */
  | 'too much'
  /** What it names is nowhere in the input. */
  | 'not in the input'
  | 'not understood';

export function factVerdict(isSo: boolean): Verdict {
  return isSo ? 'true, without an element' : 'untrue';
}
