/** Tests the checker itself: true statements must pass, and each kind of false statement must be detected. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { assert } from '@holdfast/base';
import { parseXml } from '@holdfast/cib';
import { ROOT } from '../places.ts';
import { loosen } from '../tree.ts';
import { judgeAnswer } from './check.ts';
import { Experiment } from './experiment.ts';
import type { Verdict } from './verdict.ts';

/**
 * Returns the example cluster. `web` runs on hatwo, has +100 and 3 failures on haone, and is banned from hathree.
 * hafour is in standby.
 */
function example(): Experiment {
  const file = join(ROOT, 'examples/explain/why-not-there.xml');
  const read = parseXml(readFileSync(file, 'utf8'));
  assert(read.ok, 'the examples are XML');
  return new Experiment(loosen(read.value));
}

const BANNED = '    haone  -INFINITY  fail-count 3 of web there, migration-threshold 3';
const LIKED = '    haone       +100  constraint web-prefers-haone';

const table: readonly (readonly [why: string, said: string, ...is: Verdict[]])[] = [
  ['a ban', '  not on hathree: constraint web-never-on-hathree', 'true'],
  ['another ban', '  not on hathree: constraint web-prefers-haone', 'not enough'],
  ['an invention', '  not on hathree: constraint web-hates-it', 'not in the input'],
  ['a state', '  not on hafour: hafour is on standby', 'true'],
  ['another state', '  not on hafour: hafour is offline', 'not enough'],
  [
    'one cause too many',
    '  not on hafour: hafour is on standby; constraint web-prefers-haone',
    'too much',
  ],
  ['an excuse', '  not on hafour: hafour is on standby; there are further obstacles', 'too much'],
  ['no reason', '  not on hathree: it is forbidden there', 'not understood'],
  ['half a reason', '  not on hafour: hafour is on standby; it rains', 'not understood'],
  ['a new kind of line', '  it dislikes constraint web-never-on-hathree', 'not understood'],
  ['a place it has', '  not on hatwo: constraint web-never-on-hathree', 'untrue'],
  ['only scores', '  not on haone: same score as hatwo, where it is already running', 'untrue'],
  ['a stop that is none', '  it cannot run: constraint web-never-on-hathree', 'untrue'],
  ['an action that is none', '    web_stop_0 hatwo: it is not assigned to any node', 'untrue'],
  ['another place', 'web runs on haone', 'untrue'],
  ['a way out', 'To have it on haone: crm resource cleanup web haone', 'true'],
  ['a way that leads nowhere', 'To have it on haone: crm resource move web haone', 'untrue'],
  ['an unknown command', 'To have it on haone: crm resource beg web', 'not understood'],
  ['a sum, with what hides it', `${LIKED}\n${BANNED}`, 'true', 'true'],
  ['another sum', `${LIKED.replace('100', '107')}\n${BANNED}`, 'untrue', 'true'],
  ['a sum that lacks a term', LIKED, 'untrue'],
  [
    'a trial that was none',
    `${LIKED} (tried: 100 with it, 7 without)\n${BANNED}`,
    'untrue',
    'true',
  ],
];

for (const [why, said, ...is] of table) {
  void t.test(`${why}: the verdict is ${is.join(', ')}`, (t) => {
    const [, ...lines] = judgeAnswer(example(), `web runs on hatwo\n${said}\n`);
    t.same(
      lines.map(({ verdict }) => verdict),
      is,
    );
    t.end();
  });
}
