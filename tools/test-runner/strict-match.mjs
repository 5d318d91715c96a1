// Makes tap's pattern assertions stricter in the process that imports this module. In tap, `[]` matches any list, `{}`
// matches any object, and 'ready' matches 'not-ready', so that such an assertion also passes with the wrong value.
//
// The negated assertions, such as `t.notMatch`, are unchanged, because a stricter match would weaken them.
import { inspect } from 'node:util';
import { Assertions } from '@tapjs/asserts';
import * as comparisons from 'tcompare';

const ASSERTIONS = ['match', 'matchStrict', 'matchOnly', 'matchOnlyStrict', 'has', 'hasStrict'];

/** @param {unknown} value */
const isWord = (value) => typeof value === 'string' && /^[\w-]+$/.test(value);

/** @param {unknown} value */
const isCollection = (value) =>
  Array.isArray(value) ||
  value instanceof Map ||
  value instanceof Set ||
  value?.constructor === Object;

/**
 * @param {object} value
 * @returns {Map<unknown, unknown>}
 */
const membersOf = (value) =>
  new Map(value instanceof Map || value instanceof Set ? value.entries() : Object.entries(value));

/**
 * Returns the first part of the pattern that is a word or an empty collection and differs from the value that was
 * found, or undefined if there is none. A word may still be searched for in a longer text.
 *
 * @param {unknown} found
 * @param {unknown} pattern
 * @param {string} path
 * @param {unknown[]} enclosing the patterns that contain this one, to stop at a circular reference
 * @returns {{ path: string, found: unknown, pattern: unknown } | undefined}
 */
function firstDifference(found, pattern, path, enclosing) {
  if (isWord(found) && isWord(pattern) && found !== pattern) return { path, found, pattern };
  if (typeof found !== 'object' || found === null) return undefined;
  if (!isCollection(pattern) || enclosing.includes(pattern)) return undefined;
  const wanted = membersOf(pattern);
  if (wanted.size === 0 && membersOf(found).size > 0) return { path, found, pattern };
  for (const [key, part] of wanted) {
    const member = found instanceof Map ? found.get(key) : found[key];
    const difference = firstDifference(member, part, `${path}.${key}`, [...enclosing, pattern]);
    if (difference !== undefined) return difference;
  }
  return undefined;
}

for (const name of ASSERTIONS) {
  const assert = Assertions.prototype[name];
  Assertions.prototype[name] = function (found, pattern, ...rest) {
    const difference = firstDifference(found, pattern, 'found', []);
    // If tap rejects the value itself, its report shows all differences instead of the first.
    if (difference === undefined || !comparisons[name](found, pattern).match)
      return assert.call(this, found, pattern, ...rest);
    // These two objects never match, so tap reports a failure with the caller's message and location.
    const actual = { [difference.path]: difference.found };
    const expected = { [difference.path]: `exactly ${inspect(difference.pattern)}` };
    return assert.call(this, actual, expected, ...rest);
  };
}
