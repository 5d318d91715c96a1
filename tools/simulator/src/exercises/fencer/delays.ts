/** Cases that measure the delay before each "off". */
import { between, pick } from '@holdfast/world';
import type { Bench } from '../bench.ts';
import type { Values } from '../elements.ts';
import type { FencerCase, Rack } from './rack.ts';
import { FAILS } from './scripted-device.ts';

function delayForms(rack: Rack, bench: Bench): void {
  const { first, target } = rack;
  const [parameters, leastMs, mostMs] = pick<[Values, number, number?]>(bench.random, [
    [{ pcmk_delay_base: `9s;${bench.other.name}:0` }, 9000],
    [{ pcmk_delay_base: `20s;${target.name.toUpperCase()}:5` }, 5000],
    [{ pcmk_delay_base: '10s', pcmk_delay_max: '14s' }, 10_000, 14_000],
  ]);
  first.parameters = { ...parameters, delay: '4' };
  rack.install([[first]]);
  rack.loseTarget();
  rack.expectCall(first, 'off', leastMs + 4000, (mostMs ?? leastMs) + 4000);
  bench.expect(
    first.calls('off')[0]?.parameters['delay'] === undefined,
    'the agent does not wait again',
  );
  bench.expect(
    first.count('status') <= 3,
    'the only login of the device is mostly left to the peer',
  );
  rack.expectReboot();
}

function wrongDelay(rack: Rack, { random }: Bench): void {
  const [parameters, waitMs, event] = pick<[Values, number, string]>(random, [
    [{ pcmk_delay_base: '30s', pcmk_delay_max: '8s' }, 8000, 'fence-delay-capped'],
    [{ pcmk_delay_base: 'soon' }, 60_000, 'fence-delay-unreadable'],
  ]);
  rack.first.parameters = parameters;
  rack.install([[rack.first]]);
  rack.loseTarget();
  rack.expectCall(rack.first, 'off', waitMs);
  rack.expectLogged(event);
  rack.expectReboot();
}

/** The delays of a level add up. A retry and the next level wait for that sum, which does not use up the timeout. */
function repeatedDelay(rack: Rack, { random }: Bench): void {
  const { first, second, third } = rack;
  const waitMs = between(random, 4000, 8000);
  for (const device of [first, second])
    device.parameters = {
      pcmk_delay_base: `${waitMs}ms`,
      pcmk_off_timeout: '5s',
      pcmk_off_retries: '3',
    };
  second.replies = { off: FAILS };
  rack.install([[first, second], [third]]);
  rack.loseTarget();
  for (const device of [first, second]) rack.expectCall(device, 'off', waitMs);
  for (const device of [second, second, third]) rack.expectCall(device, 'off', 2 * waitMs);
  rack.expectReboot();
}

/** A failed or late probe of any device of the level starts the delay again, but at most four times. */
function interruptedDelay(rack: Rack, bench: Bench): void {
  const { first, second } = rack;
  const device = pick(bench.random, [first, second]);
  first.parameters = { pcmk_delay_base: '12s' };
  rack.install([[first, second]]);
  rack.loseTarget();
  const restarts = pick(bench.random, [1, 4]);
  for (let round = 0; round < restarts; round += 1) {
    bench.run(500);
    const isLate = bench.random.chance(1, 2);
    device.replies = { status: isLate ? { code: 0, output: '', afterMs: 3000 } : FAILS };
    rack.expectCall(device, 'status', 1000, 6000);
    device.replies = {};
    bench.run(isLate ? 3000 : 1200);
  }
  if (restarts === 4) device.replies = { status: FAILS };
  rack.expectCall(first, 'off', 12_000);
  device.replies = {};
  rack.expectReboot();
}

/** The delay of a level that does not respond is added to that of the next one. */
function unservedDelay(rack: Rack): void {
  const { first, second } = rack;
  first.parameters = { pcmk_delay_base: '8s' };
  second.parameters = { pcmk_delay_base: '5s' };
  first.replies = { status: FAILS };
  rack.install([[first], [second]]);
  rack.loseTarget();
  rack.expectLogged('fence-level', 3000);
  rack.expectCall(second, 'off', 13_000);
  rack.expectCount(first, 'off', 0);
  rack.expectReboot();
}

export const DELAY_CASES: readonly FencerCase[] = [
  delayForms,
  wrongDelay,
  repeatedDelay,
  interruptedDelay,
  unservedDelay,
];
