/** Tests tools/test-runner/strict-match.mjs. This file does not import it, because the test runner must do so. */
import t, { Test, type TestOpts } from 'tap';

/** Returns the TAP output of assertions whose failure does not count for this file. */
function outputOf(assert: (inner: Test) => unknown): Promise<string> {
  const options: TestOpts = { name: 'inner', bail: false };
  const inner = new Test(options);
  inner.runMain(() => undefined);
  assert(inner);
  inner.end();
  return inner.concat();
}

const PASSED = /^ok 1/m;
const FAILED = /^not ok 1/m;
const circular: Record<string, unknown> = {};
circular['self'] = circular;

const ROWS: readonly (readonly [why: string, found: unknown, pattern: unknown, result: RegExp])[] =
  [
    ['a part of a word', 'not-ready', 'ready', FAILED],
    ['a part of a nested word', [{ vote: 'nack' }], [{ vote: 'ack' }], FAILED],
    ['a part of a number', new Map([['a', '1000']]), new Map([['a', '100']]), FAILED],
    ['a list that is not empty', { nodes: [2] }, { nodes: [] }, FAILED],
    ['an object that is not empty', [{ a: 1 }], [{}], FAILED],
    ['a set that is not empty', new Set([1]), new Set(), FAILED],
    ['a string that is not empty', 'some text', '', FAILED],
    ['a missing list', {}, { nodes: [] }, FAILED],
    ['equal values', { a: 'ready', b: [], c: {}, d: 1 }, { a: 'ready', b: [], c: {} }, PASSED],
    ['a word in a text', 'the node is ready', 'ready', PASSED],
    ['a regular expression', 'not-ready', /ready/, PASSED],
    ['any list and any object', [[1], { a: 1 }], [Array, Object], PASSED],
    ['a circular pattern', circular, circular, PASSED],
  ];

void t.test('a word or an empty collection matches only itself', async (t) => {
  for (const [why, found, pattern, result] of ROWS)
    t.match(await outputOf((inner) => inner.match(found, pattern)), result, why);
});

void t.test('the related assertions are as strict', async (t) => {
  for (const name of ['has', 'hasStrict', 'matchStrict'] as const)
    t.match(await outputOf((inner) => inner[name]([1], [])), FAILED, name);
  for (const name of ['matchOnly', 'matchOnlyStrict'] as const)
    t.match(await outputOf((inner) => inner[name]('nack', 'ack')), FAILED, name);
});

void t.test('notMatch still rejects a part of a word', async (t) => {
  t.match(await outputOf((inner) => inner.notMatch('my-secret', 'secret')), FAILED);
});

void t.test('a failure reports the message, the field and the location', async (t) => {
  const output = await outputOf((inner) => inner.match({ vote: 'nack' }, { vote: 'ack' }, 'why'));
  t.match(output, /^not ok 1 - why/m);
  t.match(output, /found\.vote.*exactly 'ack'/);
  t.match(output, /fileName: .*strict-match\.test/);
});
