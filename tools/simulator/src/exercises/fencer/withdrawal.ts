/** Cases in which the target rejoins while it is being fenced. */
import { between, pick } from '@holdfast/world';
import type { Bench } from '../bench.ts';
import { property } from '../elements.ts';
import type { FencerCase, Rack } from './rack.ts';
import { FAILS, HANGS } from './scripted-device.ts';

function rejoin(rack: Rack, limitMs: number): void {
  rack.target.startDaemon();
  rack.expectLogged('fence-withdrawn', limitMs);
}

function duringHostCheck(rack: Rack, bench: Bench): void {
  const { first, target } = rack;
  first.replies = { list: { code: 0, output: target.name, afterMs: 15_000 } };
  rack.installWithoutLevels([first]);
  rack.loseTarget();
  const effects = bench.collect('effect');
  const expectAnswer = rack.send(rack.fence('off'));
  bench.run(1000);
  rejoin(rack, 8000);
  bench.expect(
    effects.some(({ effect }) => effect.kind === 'kill-device'),
    'the agent is killed',
  );
  expectAnswer('fails');
  rack.expectNoCall(first, 'off');
}

/** The second supply stays on, and the first is switched on again, even if the target was meant to stay off. */
function betweenSupplies(rack: Rack, bench: Bench): void {
  const { first, second } = rack;
  second.parameters = { pcmk_delay_base: '15s' };
  rack.install(
    [[first, second]],
    property('stonith-action', pick(bench.random, ['reboot', 'off'])),
  );
  rack.loseTarget();
  rack.expectCall(first, 'off');
  bench.run(1000);
  rejoin(rack, 8000);
  rack.expectPower();
  rack.expectNoCall(second, 'off', 15_000);
  bench.expect(!rack.hasLogged('fence-confirmed'), 'one supply does not confirm fencing');
}

/** Neither a retry nor the next level follows, but the device is watched for as long as it may still switch. */
function duringOff(rack: Rack, bench: Bench): void {
  const { first, second } = rack;
  first.parameters = { pcmk_off_timeout: '60s', pcmk_delay_base: '10s' };
  first.replies = { off: pick(bench.random, [HANGS, FAILS]) };
  rack.install([[first], [second]]);
  rack.loseTarget();
  rack.expectCall(first, 'off', 10_000);
  const sentAt = bench.world.now();
  rejoin(rack, 30_000);
  bench.expect(bench.world.now() - sentAt >= 19_000, 'the withdrawal waits for the relay');
  rack.expectCount(first, 'off', 1);
  rack.expectCount(second, 'off', 0);
}

/** An outlet is switched on again even if its relay opens long after the withdrawal. */
function lateRelay(rack: Rack, bench: Bench): void {
  const { first, second } = rack;
  first.relayMs = between(bench.random, 35_000, 60_000);
  first.parameters = { pcmk_delay_base: '10s' };
  rack.install([[first, second]]);
  rack.loseTarget();
  rack.expectCall(first, 'off', 10_000);
  rejoin(rack, 30_000);
  bench.eventually('the relay opens', () => !first.isOn, first.relayMs);
  rack.expectPower(12_000);
}

export const WITHDRAWAL_CASES: readonly FencerCase[] = [
  duringHostCheck,
  betweenSupplies,
  duringOff,
  lateRelay,
];
