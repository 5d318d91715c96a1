/** A watchdog that is armed late, and the effect of its drills on fencing. */
import { assert, milliseconds, nodeName } from '@holdfast/base';
import {
  type NodeMachine,
  untestedFencePaths,
  distrustedPaths,
  watchdogDrillInput,
  lastWatchdogDrill,
} from '@holdfast/node';
import t from 'tap';
import { type Pair, simulatedPair } from './support/pair.ts';

const target = nodeName('haone');
const OPTIONS = { fencing: 'watchdog', level: 'memberships' } as const;

function survivor({ hatwo }: Pair): NodeMachine {
  assert(hatwo.daemon !== undefined, 'hatwo runs');
  return hatwo.daemon.node;
}

function recordDrill(pair: Pair, isGood: boolean): void {
  const result = { target, isGood, words: '', tookMs: milliseconds(0), settings: 'dog' };
  pair.hatwo.daemon?.input(watchdogDrillInput(survivor(pair), result));
  pair.world.run(1000);
}

function isFencedAfterHang(pair: Pair): boolean {
  pair.haone.freeze(60_000);
  pair.world.run(30_000);
  assert(pair.world.violation === undefined, 'web has one owner');
  return survivor(pair).controller.replica.fences.some(({ state }) => state === 'done');
}

void t.test('the peer relies on a watchdog as soon as a running daemon has armed it', (t) => {
  for (const isArmed of [false, true]) {
    const pair = simulatedPair(OPTIONS);
    const { world, haone } = pair;
    haone.watchdogFile = undefined;
    haone.request('stop', { kind: 'stop' });
    world.run(5000);
    haone.startDaemon();
    world.run(5000);
    if (isArmed) haone.armWatchdog();
    world.run(1000);
    t.equal(isFencedAfterHang(pair), isArmed);
  }
  t.end();
});

void t.test('a watchdog that has failed a drill confirms nothing until one passes', (t) => {
  for (const isGood of [false, true]) {
    const pair = simulatedPair(OPTIONS);
    recordDrill(pair, false);
    recordDrill(pair, isGood);
    const untested = untestedFencePaths(survivor(pair)).map((path) => path.target);
    t.same(untested, isGood ? ['hatwo'] : ['haone', 'hatwo']);
    t.equal(isFencedAfterHang(pair), isGood);
  }
  t.end();
});

void t.test('a query neither fails a watchdog nor erases its drill', (t) => {
  const pair = simulatedPair({
    ...OPTIONS,
    web: '<primitive id="web" class="ocf" provider="holdfast" type="service"/><primitive id="dog" class="stonith" type="fence-watchdog"/>',
  });
  recordDrill(pair, true);
  pair.hatwo.request('query', { kind: 'drill', node: target, device: undefined });
  pair.world.run(1000);
  const { proofs } = survivor(pair).controller.replica;
  t.same(
    proofs.map(({ isGood }) => isGood),
    [true],
  );
  recordDrill(pair, false);
  t.same(
    distrustedPaths(survivor(pair)).map(({ device }) => device),
    ['dog', 'watchdog'],
  );
  t.end();
});

void t.test('a replaced machine does not inherit the drill of its watchdog', (t) => {
  const pair = simulatedPair(OPTIONS);
  recordDrill(pair, true);
  pair.hatwo.request('replace', {
    kind: 'set-attribute',
    node: target,
    name: 'holdfast-replaced',
    value: 'today',
    lifetime: 'forever',
    user: 'root',
  });
  pair.world.run(1000);
  t.equal(lastWatchdogDrill(survivor(pair), target), undefined);
  recordDrill(pair, true);
  t.equal(lastWatchdogDrill(survivor(pair), target)?.drilledPath, 'dog');
  t.end();
});
