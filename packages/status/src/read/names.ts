/** Sorts node names in natural order, so that `node2` comes before `node10`. */

/** Compares digit sequences numerically and other characters case-insensitively (A0.10). */
export function compareNodeNames(a: string, b: string): number {
  const [left, right] = [a.toLowerCase(), b.toLowerCase()];
  let [at, other] = [0, 0];
  while (at < left.length && other < right.length) {
    const [end, otherEnd] = [digitsEnd(left, at), digitsEnd(right, other)];
    const areNumbers = end > at && otherEnd > other;
    const difference = areNumbers
      ? compareNumbers(left.slice(at, end), right.slice(other, otherEnd))
      : left.charCodeAt(at) - right.charCodeAt(other);
    if (difference !== 0) return difference;
    at = areNumbers ? end : at + 1;
    other = areNumbers ? otherEnd : other + 1;
  }
  return left.length - at - (right.length - other);
}

/** Compares two digit sequences. Sequences that are too long to compare numerically are compared as text. */
function compareNumbers(a: string, b: string): number {
  return Number(a) - Number(b) || a.length - b.length || Number(a > b) - Number(a < b);
}

/** Returns the end index of the digits that start at `from`, or `from` if there are none. */
function digitsEnd(text: string, from: number): number {
  let at = from;
  while (at < text.length && text.charCodeAt(at) >= 0x30 && text.charCodeAt(at) <= 0x39) at += 1;
  return at;
}
