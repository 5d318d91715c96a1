/** Expands values that are relative to the previous one, such as `value++` and `value+=10` (C5.3.6). */
import { addScores, score } from '@holdfast/base';
import { parseCibScore } from '@holdfast/cib';

const SHAPE = /^.{5}(?:(\+\+)|\+=(.*))/s;

export function expandAttributeValue(value: string, before: string | null): string {
  const match = SHAPE.exec(value);
  if (match === null) return value;
  const from = before === null ? score(0) : parseCibScore(before);
  const step = match[1] === undefined ? parseCibScore(match[2]) : score(1);
  return from === undefined ? '0' : String(addScores(from, step ?? score(0)));
}
