/** Tests the checker itself: true statements must pass, and each kind of false statement must be detected. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { assert, nodeName } from '@holdfast/base';
import { parseXml } from '@holdfast/cib';
import type { CauseStatement, LineContent } from '@holdfast/scheduler';
import { ROOT } from '@holdfast/base/test/needs.js';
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

const constraint = (id: string): CauseStatement => ({ kind: 'constraint', id });
const BAN = constraint('web-never-on-hathree');
const PREFERENCE = constraint('web-prefers-haone');
const STANDBY = { kind: 'node-state', node: 'hafour', state: 'standby' } as const;
const FAIL_COUNT = { kind: 'fail-count', resource: 'web', count: 3, threshold: 3 } as const;
const STATE = {
  kind: 'resource-state',
  resource: 'web',
  now: ['hatwo'],
  next: ['hatwo'],
  promoted: [],
  isUnknown: false,
} as const;
const LIKED = {
  kind: 'term',
  sum: 'score',
  node: 'haone',
  amount: 100,
  cause: PREFERENCE,
} as const;
const BANNED = { ...LIKED, amount: -1_000_000, cause: FAIL_COUNT };
const STOP = {
  action: 'web_stop_0 hatwo',
  isDone: true,
  need: { kind: 'unassigned' },
  why: '',
  waitsFor: [],
  blockedBy: [],
  blockingActions: [],
} as const;

function notOn(node: string, ...causes: readonly CauseStatement[]): LineContent {
  return { kind: 'not-on', nodes: [node], reason: { kind: 'barred', causes } };
}

function fix(command: string): LineContent {
  return {
    kind: 'fix',
    fix: { commands: [command], isEnough: true, hasCleanup: false, to: nodeName('haone') },
  };
}

const table: readonly (readonly [why: string, lines: readonly LineContent[], ...is: Verdict[]])[] =
  [
    ['a ban', [notOn('hathree', BAN)], 'true'],
    ['the wrong constraint', [notOn('hathree', PREFERENCE)], 'not enough'],
    ['a missing constraint', [notOn('hathree', constraint('web-hates-it'))], 'not in the input'],
    [
      'a missing colocation',
      [notOn('hathree', { kind: 'via-colocation', id: 'none', cause: BAN })],
      'not in the input',
    ],
    ['a node state', [notOn('hafour', STANDBY)], 'true'],
    ['the wrong node state', [notOn('hafour', { ...STANDBY, state: 'offline' })], 'not enough'],
    ['one cause too many', [notOn('hafour', STANDBY, PREFERENCE)], 'too much'],
    [
      'further obstacles that do not exist',
      [notOn('hafour', STANDBY, { kind: 'rule', rule: 'further-obstacles' })],
      'too much',
    ],
    ['no cause', [notOn('hathree')], 'not understood'],
    [
      'a fallback instead of a cause',
      [notOn('hafour', STANDBY, { kind: 'rule', rule: 'no-eligible-node' })],
      'not understood',
    ],
    [
      'a fail count on the wrong node',
      [notOn('haone', { ...FAIL_COUNT, node: 'hatwo' })],
      'not in the input',
    ],
    [
      'the wrong placement of another resource',
      [
        notOn('hathree', BAN, {
          kind: 'colocation',
          primary: 'web',
          placement: { kind: 'stopped' },
        }),
      ],
      'untrue',
    ],
    ['the current node', [notOn('hatwo', BAN)], 'untrue'],
    [
      'a tie that does not exist',
      [
        {
          kind: 'not-on',
          nodes: ['haone'],
          reason: { kind: 'tie', node: 'hatwo', isActive: true },
        },
      ],
      'untrue',
    ],
    ['a stop that does not happen', [{ kind: 'cannot-run', causes: [BAN] }], 'untrue'],
    ['an action that is not scheduled', [{ kind: 'action', action: STOP }], 'untrue'],
    ['the wrong placement', [{ ...STATE, now: ['haone'], next: ['haone'] }], 'untrue'],
    ['a fix', [fix('crm resource cleanup web haone')], 'true'],
    ['a fix without effect', [fix('crm resource move web haone')], 'untrue'],
    ['an unknown command', [fix('crm resource beg web')], 'not understood'],
    ['a term and the ban that masks it', [LIKED, BANNED], 'true', 'true'],
    ['the wrong amount', [{ ...LIKED, amount: 107 }, BANNED], 'untrue', 'true'],
    ['a sum that lacks a term', [LIKED], 'untrue'],
    [
      'the wrong trial result',
      [{ ...LIKED, tried: { with: 100, without: 7 } }, BANNED],
      'untrue',
      'true',
    ],
  ];

for (const [why, contents, ...is] of table) {
  void t.test(`${why}: the verdict is ${is.join(', ')}`, (t) => {
    const answer = [STATE, ...contents].map((content) => ({ ...content, text: '' }));
    const [, ...lines] = judgeAnswer(example(), answer);
    t.same(
      lines.map(({ verdict }) => verdict),
      is,
    );
    t.end();
  });
}
