/** Cases for drills, and for the distrust that they can cause. */
import { pick } from '@holdfast/world';
import type { Bench } from '../bench.ts';
import { targetRole } from '../elements.ts';
import { type FencerCase, PASSWORD, type Rack } from './rack.ts';
import { FAILS, HANGS } from './scripted-device.ts';

function namedDevice(rack: Rack): void {
  const { first, second, third } = rack;
  first.agent = 'fence_heuristics_ping';
  second.replies = { status: { code: 1, output: `cannot use ${PASSWORD}` } };
  rack.install([[first, second]]);
  rack.expectSuccess(rack.drill(first));
  rack.expectCount(first, 'status', 0);
  for (const request of [rack.drill(second), rack.drill(third), rack.fence('reboot', third)])
    rack.expectFailure(request);
}

/** A drill fails as soon as its device is disabled or needed for fencing, or the membership changes. */
function interruptedDrill(rack: Rack, bench: Bench): void {
  const { first } = rack;
  first.parameters = { pcmk_status_timeout: '120s' };
  first.replies = { status: HANGS };
  rack.install([[first]]);
  const expectAnswer = rack.send(rack.drill());
  bench.run(1000);
  first.replies = {};
  if (bench.random.chance(1, 2))
    bench.commit('disable the device', [targetRole(first.id, 'Stopped')]);
  else {
    rack.loseTarget();
    rack.expectReboot(3000);
  }
  expectAnswer('fails');
}

/** A device that reports "off" for a running node cannot confirm fencing until another drill succeeds. */
function wrongOutlet(rack: Rack): void {
  const { first, second } = rack;
  rack.install([[first], [second]]);
  first.isOn = false;
  rack.expectFailure(rack.drill(first));
  second.replies = { off: FAILS };
  rack.expectFailure(rack.fence('reboot'));
  rack.expectCount(first, 'off', 0);
  first.isOn = true;
  rack.expectSuccess(rack.drill(first));
  rack.loseTarget();
  rack.expectReboot();
}

function installQueried(rack: Rack, { random }: Bench): void {
  const { first, second, third } = rack;
  for (const device of [second, third]) device.parameters = { pcmk_query_power: 'true' };
  third.relayMs = pick(random, [0, 2150]);
  // Slow responses would give the target time to fall silent even if the drill did not pause.
  for (const device of [second, third]) device.replyMs = 10;
  rack.install([[first], [second, third]]);
}

/** A drill with `--really` uses the whole level of its device, and no other level. */
function realDrill(rack: Rack, bench: Bench): void {
  const downs = bench.collect('powered-off');
  installQueried(rack, bench);
  rack.expectSuccess(rack.fence('reboot', rack.third));
  bench.expect(downs.length > 0, 'the drill switches the node off');
  rack.expectCount(rack.second, 'off', 1);
  rack.expectPower(10_000);
}

function survivedDrill(rack: Rack, bench: Bench): void {
  const { daemon } = rack.target;
  installQueried(rack, bench);
  rack.supplies = [];
  rack.expectFailure(rack.fence('reboot', rack.third));
  rack.expectPower(10_000);
  rack.expectCount(rack.first, 'off', 0);
  bench.expect(rack.target.daemon === daemon, 'a node that survives a drill keeps running');
}

export const DRILL_CASES: readonly FencerCase[] = [
  namedDevice,
  interruptedDrill,
  wrongOutlet,
  realDrill,
  survivedDrill,
];
