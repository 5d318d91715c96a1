/** Tests that an acknowledged change is either kept, or reported as lost with a copy saved. */
import { milliseconds, nodeName } from '@holdfast/base';
import { formatXml } from '@holdfast/cib';
import { startedAloneWarnings, withoutMemberMarks } from '@holdfast/controller';
import t from 'tap';
import { ask, endSlow, pass } from './support/cluster.ts';
import { words } from './support/fencing.ts';
import {
  askQuorum,
  formAndBreak,
  logged,
  node,
  owners,
  PAIR,
  powerOff,
  reconfigure,
  restartDaemon,
  ring,
  type Scenario,
  scenario,
  type ScenarioOptions,
  stopDaemon,
} from './support/scenario.ts';

const CHANGE = { 'cluster-delay': '77s' };
const WITHOUT_WAIT = { quorum: { twoNode: true, waitForAll: false } };

function hasChange(s: Scenario, letter: string): boolean {
  return formatXml(node(s, letter).machine.controller.store.root).includes('77s');
}

/** `b` survives `a`, acknowledges a change and loses power. Then `a` boots alone. */
function afterSurvivorFailed(options: ScenarioOptions): Scenario {
  const s = scenario('ab', options);
  ring(s, 'b');
  reconfigure(s, 'b', CHANGE);
  powerOff(s, 'b');
  ring(s, 'a');
  return s;
}

void t.test('a change is durable only if the absent nodes cannot start alone', (t) => {
  const lastMan = { lastManStanding: { windowMs: milliseconds(1000) } };
  for (const [why, letters, rings, options, durable] of [
    ['a pair waits for all', 'ab', ['b'], PAIR, true],
    ['a pair without wait_for_all', 'ab', ['b'], WITHOUT_WAIT, false],
    ['the same with both nodes online', 'ab', [], WITHOUT_WAIT, true],
    ['a majority', 'abc', ['bc'], {}, true],
    ['the last two of five', 'abcde', ['bcd', 'bc'], { quorum: lastMan }, false],
    [
      'the same with wait_for_all',
      'abcde',
      ['bcd', 'bc'],
      { quorum: { ...lastMan, waitForAll: true } },
      true,
    ],
  ] as const) {
    const s = scenario(letters, options);
    for (const members of rings) {
      ring(s, members);
      pass(s.c, 1500);
    }
    const warnings = durable ? [] : [/could start without this partition.*wait_for_all: 1/];
    t.match(reconfigure(s, 'b', CHANGE), { receipt: { durable, warnings } }, why);
  }
  t.end();
});

for (const [name, options] of [
  ['without wait_for_all', WITHOUT_WAIT],
  ['after unblock', PAIR],
] as const) {
  void t.test(`${name}: the change is saved and reported if the other node is serving`, (t) => {
    const s = afterSurvivorFailed(options);
    askQuorum(s, 'a', { kind: 'unblock' });
    t.equal(owners(s), 'a');
    ring(s, 'ab');
    t.same([hasChange(s, 'b'), owners(s)], [false, 'a']);
    t.match(logged(s, 'b', 'changes-lost'), [/cluster-delay/]);
    for (const { disk } of s.c.hosts) t.match(disk.replaced, [/77s/]);
    t.end();
  });

  for (const count of [1, 3])
    void t.test(
      `${name}: the change is saved and reported if it is superseded by ${count} changes`,
      (t) => {
        const s = afterSurvivorFailed(options);
        askQuorum(s, 'a', { kind: 'unblock' });
        for (let made = 1; made <= count; made += 1)
          reconfigure(s, 'a', { 'dc-deadtime': `${made}s` });
        ring(s, 'ab');
        t.notOk(hasChange(s, 'b'));
        t.match(logged(s, 'b', 'changes-lost'), [/is not derived.*cluster-delay/]);
        for (const { disk } of s.c.hosts) t.match(disk.replaced, [/77s/]);
        t.end();
      },
    );
}

void t.test('a change that is superseded by a later term is saved and reported', (t) => {
  const s = afterSurvivorFailed(WITHOUT_WAIT);
  ring(s, 'a', 'ab');
  t.notOk(hasChange(s, 'b'));
  t.match(node(s, 'a').disk.replaced, [/77s/]);
  t.end();
});

void t.test('a node that has only missed changes loses nothing', (t) => {
  const s = scenario('ab', PAIR);
  for (let made = 1; made <= 3; made += 1) {
    ring(s, 'b');
    reconfigure(s, 'b', { 'dc-deadtime': `${made}s` });
  }
  ring(s, 'ab');
  t.same([logged(s, 'a', 'changes-lost'), node(s, 'a').disk.replaced], [[], []]);
  t.notMatch(formatXml(withoutMemberMarks(node(s, 'a').machine.controller.store.root)), 'lineage');
  t.end();
});

void t.test(
  'a member that was frozen when the term started does not undo a durable change',
  (t) => {
    const s = scenario('abc');
    formAndBreak(s.c, 'abc', 'begin-term', 'c');
    s.c.cutOff.add('a').add('b');
    ring(s, 'ab');
    t.match(reconfigure(s, 'a', CHANGE), { receipt: { durable: true } });
    powerOff(s, 'ab');
    ring(s, 'bc');
    t.ok(hasChange(s, 'c'));
    t.end();
  },
);

void t.test('terms stored on only one disk do not undo a durable change', (t) => {
  const s = scenario('abc');
  s.c.cutOff.add('a').add('b').add('c');
  node(s, 'b').disk.fails = 'ENOSPC';
  ring(s, 'ab', 'ab', 'ab');
  node(s, 'b').disk.fails = undefined;
  powerOff(s, 'abc');
  ring(s, 'bc');
  t.match(reconfigure(s, 'b', CHANGE), { receipt: { durable: true } });
  ring(s, 'abc');
  t.ok(hasChange(s, 'a'));
  t.end();
});

function startedAlone(s: Scenario, letter: string): string | undefined {
  const { nodes } = node(s, letter).machine.controller.replica;
  return nodes.get(nodeName(letter))?.transientAttributes['holdfast-started-alone'];
}

void t.test('an unblocked node is marked as possibly stale until it meets a peer', (t) => {
  const s = afterSurvivorFailed(PAIR);
  t.equal(startedAlone(s, 'a'), undefined);
  s.c.slow.add('web monitor');
  t.match(words(askQuorum(s, 'a', { kind: 'unblock' })), /configuration and data may be stale/);
  t.equal(startedAlone(s, 'a'), 'true', 'the mark is set before the first probe finishes');
  endSlow(s.c, 'web monitor');
  t.match(startedAloneWarnings(node(s, 'a').machine.controller), [/^a has not seen another node/]);
  const attribute = { node: nodeName('a'), name: 'holdfast-started-alone', value: null };
  ask(s.c, node(s, 'a'), { kind: 'set-attribute', lifetime: 'reboot', user: 'test', ...attribute });
  t.equal(startedAlone(s, 'a'), 'true', 'the mark cannot be deleted');
  ring(s, 'ab');
  t.same([startedAlone(s, 'a'), startedAlone(s, 'b')], [undefined, undefined]);
  ring(s, 'a');
  t.equal(startedAlone(s, 'a'), undefined, 'the survivor of a failure is not marked');
  t.end();
});

function setFencing(s: Scenario, value: string): void {
  reconfigure(s, 'a', {}, (xml) => xml.replace('enabled" value="true', `enabled" value="${value}`));
}

void t.test('a restart of the daemon marks a node unless it was the last one to run', (t) => {
  for (const [why, fencing, isLast, mark] of [
    ['the last node', 'true', true, undefined],
    ['its peer kept running', 'true', false, 'true'],
    ['without fencing', 'false', true, 'true'],
  ] as const) {
    const s = scenario('ab', WITHOUT_WAIT);
    setFencing(s, fencing);
    if (isLast) ring(s, 'a');
    stopDaemon(s, 'a');
    restartDaemon(s, 'a');
    ring(s, 'a');
    t.equal(startedAlone(s, 'a'), mark, why);
  }
  t.end();
});

void t.test('without fencing, a node that regains quorum alone is marked', (t) => {
  for (const [enabled, mark] of [
    ['true', undefined],
    ['false', 'true'],
  ] as const) {
    const s = scenario('abc');
    setFencing(s, enabled);
    ring(s, 'a');
    t.match(words(askQuorum(s, 'a', { kind: 'expect', votes: 1 })), /this partition has quorum/);
    t.equal(startedAlone(s, 'a'), mark, `stonith-enabled=${enabled}`);
  }
  t.end();
});

void t.test('a node that starts alone without wait_for_all is marked too', (t) => {
  t.equal(startedAlone(afterSurvivorFailed(WITHOUT_WAIT), 'a'), 'true');
  t.end();
});
