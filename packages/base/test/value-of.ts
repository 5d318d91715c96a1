import { inspect } from 'node:util';
import type { Result } from '@holdfast/base';

/** Returns the value of a result that a test expects to be successful, and throws otherwise. */
export function valueOf<Value>(result: Result<Value, unknown>): Value {
  if (!result.ok) throw new Error(`expected a value, but got ${inspect(result.fault)}`);
  return result.value;
}
