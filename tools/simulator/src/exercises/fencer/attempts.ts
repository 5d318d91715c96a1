/** Cases that count and time the attempts on a device that is slow or fails. */
import { between, pick } from '@holdfast/world';
import type { Bench } from '../bench.ts';
import { property } from '../elements.ts';
import { type FencerCase, PASSWORD, type Rack } from './rack.ts';
import { DENIES, FAILS, HANGS, SUCCEEDS } from './scripted-device.ts';

function sharedTimeout(rack: Rack, { random }: Bench): void {
  const { first, second } = rack;
  first.parameters = {
    [pick(random, ['pcmk_off_timeout', 'pcmk_reboot_timeout'])]: '9s',
    pcmk_off_retries: '9',
  };
  first.replies = { off: pick(random, [HANGS, { ...FAILS, afterMs: 4800 }]) };
  rack.install([[first], [second]]);
  rack.loseTarget();
  rack.expectCall(second, 'off', 9000);
  rack.expectReboot();
}

/** A slow relay needs no second "off", and a slow disk delays the first one by at most a second. */
function slowHardware(rack: Rack, bench: Bench): void {
  const { first, target } = rack;
  first.relayMs = between(bench.random, 500, 3000);
  rack.install([[first]]);
  const { daemon } = target;
  for (const { disk } of bench.world.hosts) disk.writeMsMax = 10_000;
  rack.send(rack.fence('reboot'));
  rack.expectCall(first, 'off', 0, 1000);
  for (const { disk } of bench.world.hosts) disk.heal();
  rack.expectLogged('fence-confirmed');
  bench.expect(target.daemon !== daemon, 'the confirmation waits for the relay');
  rack.expectCount(first, 'off', 1);
}

/** Fencing is confirmed only while both supplies are off. */
function supplyReturns(rack: Rack, bench: Bench): void {
  const { first, second } = rack;
  const downs = bench.collect('powered-off');
  second.relayMs = 500;
  rack.install([[first, second]]);
  rack.loseTarget();
  rack.expectCall(second, 'off');
  first.switch(true);
  rack.expectReboot();
  bench.expect(downs.length > 0, 'the first supply is switched off again');
}

/** A denied "off" is not retried. After the second denial, the device is left alone for five minutes. */
function deniedLogin(rack: Rack, bench: Bench): void {
  const { first } = rack;
  const reply = { ...DENIES, output: `${DENIES.output} with ${PASSWORD}` };
  first.replies = { off: reply, status: reply };
  rack.install([[first]], property('stonith-max-attempts', '1'));
  rack.loseTarget();
  rack.expectLogged('fence-failed');
  bench.run(3000);
  rack.expectCount(first, 'off', bench.members().length);
  first.replies = {};
  rack.expectNoCall(first, 'status', 290_000);
  rack.expectReboot();
}

/** Fencing resumes when the device responds again. With a queried device, the ring first gets 3 s to form. */
function deviceReturns(rack: Rack, bench: Bench): void {
  const { first } = rack;
  const isQueried = bench.random.chance(1, 2);
  first.parameters = { pcmk_query_power: String(isQueried) };
  first.replies = { off: FAILS, status: FAILS };
  rack.install([[first]], property('stonith-max-attempts', '1'));
  rack.loseTarget();
  rack.expectLogged('fence-failed');
  rack.expectNoCall(first, 'off', between(bench.random, 10_000, 40_000));
  rack.expectCount(first, 'on', 0);
  first.replies = {};
  rack.expectCall(first, 'off', isQueried ? 3000 : 0, 8000);
  rack.expectReboot();
}

/** A custom "off" that is never confirmed is repeated after pauses that double, unless an operator intervenes. */
function unconfirmedOffs(rack: Rack, bench: Bench): void {
  const { first } = rack;
  first.parameters = { method: 'cycle' };
  first.replies = { off: SUCCEEDS };
  rack.install([[first]], property('stonith-max-attempts', '100'));
  rack.loseTarget();
  const { name } = rack.expectCall(first, 'off');
  const times = (): number[] =>
    first
      .calls('off')
      .filter(({ caller }) => caller === name)
      .map(({ at }) => at);
  bench.eventually(`${name} sends "off" four times`, () => times().length >= 4, 120_000);
  const [, second = 0, third = 0, fourth = 0] = times();
  bench.expect(third - second >= 20_000 && fourth - third >= 40_000, 'the pauses double from 20 s');
  bench.run(25_000);
  first.replies = {};
  rack.expectSuccess(
    bench.random.chance(1, 2)
      ? rack.fence('off')
      : { kind: 'cleanup', resource: undefined, node: undefined },
  );
  rack.expectLogged('fence-confirmed');
}

export const ATTEMPT_CASES: readonly FencerCase[] = [
  sharedTimeout,
  slowHardware,
  supplyReturns,
  deniedLogin,
  deviceReturns,
  unconfirmedOffs,
];
