/** Tests `allow-two-primaries`, and the failures that can occur while both nodes are primary. */
import { BLOCK_BYTES, type CommandResult, FENCE_PEER_EXIT } from '@holdfast/simulated-drbd';
import t from 'tap';
import { type VirtualNode, VirtualPair } from './virtual-pair.ts';

const ALLOW = 'net-options --allow-two-primaries=yes';
const FORBID = 'net-options --allow-two-primaries=no';

function run(pair: VirtualPair, node: VirtualNode, words: string): number {
  const id = pair.command(node, `drbdadm ${words} r0`);
  pair.advance(10);
  return (pair.results.get(id) as CommandResult).code;
}

function twoPrimaries(): VirtualPair {
  const pair = new VirtualPair({ sizeBytes: BLOCK_BYTES, isSynchronized: true });
  for (const node of pair.nodes) run(pair, node, 'up');
  run(pair, pair.haone, 'primary');
  run(pair, pair.haone, ALLOW);
  run(pair, pair.hatwo, 'primary');
  return pair;
}

/** Sets the state of the link, and returns the states that the nodes then reach. */
function withLink(pair: VirtualPair, link: 'up' | 'cut'): string {
  pair.isLinkCut = link === 'cut';
  pair.advance(2000);
  return pair.nodes
    .flatMap(({ state }) => state ?? [])
    .map(
      ({ role, connection, isSuspended }) =>
        `${role} ${connection}${isSuspended ? ' suspended' : ''}`,
    )
    .join(', ');
}

void t.test('the option reaches the peer, and can be cleared only after a demotion', (t) => {
  const pair = twoPrimaries();
  t.equal(withLink(pair, 'up'), 'Primary Connected, Primary Connected');
  t.same(
    [FORBID, 'adjust', 'secondary', FORBID, 'primary'].map((words) => run(pair, pair.haone, words)),
    [10, 1, 0, 0, 11],
  );
  t.end();
});

void t.test('both primaries suspend, and continue if the link returns first', (t) => {
  const pair = twoPrimaries();
  t.equal(withLink(pair, 'cut'), 'Primary WFConnection suspended, Primary WFConnection suspended');
  const id = pair.device(pair.hatwo, { kind: 'write', offset: 0, data: Uint8Array.of(7) });
  t.notOk(pair.results.has(id));
  t.equal(run(pair, pair.hatwo, 'secondary'), 11, 'a pending write prevents the demotion');
  t.equal(withLink(pair, 'up'), 'Primary Connected, Primary Connected');
  t.same([pair.results.get(id), pair.haone.image[0]], ['done', 7]);
  t.end();
});

void t.test('after one primary has resumed, its peer needs a demotion and the same option', (t) => {
  for (const [commands, expected] of [
    [[], 'Primary WFConnection suspended, Primary StandAlone suspended'],
    [['secondary'], 'Primary Connected, Secondary Connected'],
    [['secondary', FORBID], 'Primary StandAlone, Secondary StandAlone suspended'],
  ] as const) {
    const pair = twoPrimaries();
    withLink(pair, 'cut');
    pair.exitHandlers(pair.haone, FENCE_PEER_EXIT.outdated);
    for (const words of commands) run(pair, pair.hatwo, words);
    t.equal(withLink(pair, 'up'), expected);
    for (const words of [FORBID, 'connect']) run(pair, pair.haone, words);
    for (const words of ['secondary', 'connect']) run(pair, pair.hatwo, words);
    t.equal(withLink(pair, 'up'), 'Primary Connected, Secondary Connected');
  }
  t.end();
});

void t.test('two primaries that both resume have a split brain', (t) => {
  const pair = twoPrimaries();
  withLink(pair, 'cut');
  for (const node of pair.nodes) pair.exitHandlers(node, FENCE_PEER_EXIT.outdated);
  t.equal(withLink(pair, 'up'), 'Primary StandAlone, Primary StandAlone');
  t.ok(pair.haone.state?.hasDiverged);
  t.end();
});

void t.test('a primary that has not resumed refuses the data of its crashed peer', (t) => {
  const pair = twoPrimaries();
  pair.powerOff(pair.hatwo);
  pair.advance(2000);
  run(pair, pair.haone, FORBID);
  pair.powerOn(pair.hatwo);
  run(pair, pair.hatwo, 'up');
  t.equal(withLink(pair, 'up'), 'Primary StandAlone suspended, Secondary WFConnection');
  t.end();
});

void t.test('only DRBD 9 keeps the option while StandAlone, and until it is down', (t) => {
  for (const [version, commands, expected] of [
    [8, ['connect'], false],
    [9, ['connect'], true],
    [9, [FORBID, 'connect'], false],
    [9, ['adjust'], false],
    [9, ['down', 'up'], false],
  ] as const) {
    const config = { version };
    const pair = new VirtualPair({ sizeBytes: BLOCK_BYTES, isSynchronized: true, config });
    for (const words of ['up', ALLOW, 'disconnect', ...commands])
      t.equal(run(pair, pair.haone, words), 0, words);
    t.equal(pair.haone.state?.allowsTwoPrimaries, expected);
  }
  t.end();
});
