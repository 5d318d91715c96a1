/** Tests the delay that `crm fence race` derives from a drill, by using it in simulated splits. */
import { readNodeFenceRace } from '@holdfast/node';
import { DEVICE_BEHAVIORS } from '@holdfast/world';
import t from 'tap';
import { simulatedPair } from './support/pair.js';

function pairWith(delay: string, workMs: number, holdUpMs = 0) {
  const pair = simulatedPair({ level: 'memberships', holdUpMs, pdu: { pcmk_delay_base: delay } });
  pair.world.devices.setBehavior('pdu', {
    ...DEVICE_BEHAVIORS.good,
    workMs: [0.8 * workMs, workMs],
  });
  return pair;
}

function derived(delay: string, workMs: number) {
  const { world, haone, hatwo } = pairWith(delay, workMs);
  const read = () => hatwo.daemon && readNodeFenceRace(hatwo.daemon.node, 2200, 0).delay;
  const drill = { node: haone.name, device: 'fence' };
  hatwo.request('query', { kind: 'drill', ...drill });
  world.run(20_000);
  const before = read();
  hatwo.request('real', { kind: 'fence', action: 'reboot', ...drill });
  world.run(150_000);
  hatwo.request('later-query', { kind: 'drill', ...drill });
  world.run(20_000);
  return { before, after: read() };
}

/** Returns the nodes that lose power if the protected node stalls just before it would notice the split. */
function losers(delay: string, workMs: number, stallMs: number, holdUpMs = 0) {
  const { world, hatwo } = pairWith(delay, workMs, holdUpMs);
  const off: string[] = [];
  world.on('powered-off', ({ node }) => off.push(node));
  world.network.partition([['haone'], ['hatwo']]);
  world.run(2000);
  hatwo.stall(stallMs);
  world.run(50_000);
  return off;
}

for (const workMs of [100, 2000, 5000])
  void t.test(`with a relay of ${workMs} ms, the derived delay protects its node`, (t) => {
    const { before, after } = derived('hatwo:20s', workMs);
    t.hasStrict(before, { shortestMs: null, commands: ['crm fence drill haone --really'] });
    const ms = after?.shortestMs ?? 0;
    t.same(after?.commands, [`crm resource param fence set pcmk_delay_base hatwo:${ms / 1000}s`]);
    for (const stallMs of [0, 2800])
      t.same(losers(`hatwo:${ms}ms`, 1.4 * workMs, stallMs), ['haone']);
    t.same(losers(`hatwo:${ms / 20}ms`, workMs, 2800), ['haone'], 'a shorter one is lengthened');
    t.end();
  });

void t.test('the delay covers a late winner and a supply that outlasts its drill', (t) => {
  const ms = derived('hatwo:20s', 100).after?.shortestMs;
  t.same(losers(`hatwo:${ms}ms`, 100, 2800, 2900), ['haone']);
  t.same(losers('hatwo:4s', 100, 2800, 2900), ['haone'], 'a shorter one is lengthened');
  t.end();
});

void t.test('the delay that a drill waits for is not part of the measurement', (t) => {
  t.equal(derived('hatwo:20s;haone:8s', 100).after?.shortestMs, 7000);
  t.end();
});
