/** Cases in which the fencer must find out whether it may use a device. */
import { pick } from '@holdfast/world';
import { type Bench, FAILOVER_MS } from '../bench.ts';
import { property } from '../elements.ts';
import type { FencerCase, Rack } from './rack.ts';
import { FAILS, HANGS, type ScriptedDevice, SUCCEEDS } from './scripted-device.ts';

type Script = Partial<Pick<ScriptedDevice, 'parameters' | 'replies' | 'isOn'>>;

function unsuitable({ random, one, other }: Bench): Script {
  return pick<Script>(random, [
    { replies: { list: { code: 0, output: `${other.name}\n${one.name}2` } } },
    { replies: { list: FAILS, status: FAILS } },
    {
      parameters: { pcmk_host_check: 'dynamic-list' },
      replies: { list: { code: 1, output: one.name } },
    },
    {
      parameters: { pcmk_host_check: 'status', pcmk_status_timeout: '3s' },
      replies: { status: HANGS },
    },
    { parameters: { pcmk_host_list: `${one.name}2` } },
  ]);
}

function hostChecks(rack: Rack, bench: Bench): void {
  const {
    first,
    second,
    third,
    target: { name },
  } = rack;
  const suitable = pick<Script>(bench.random, [
    { parameters: { password: name }, replies: { list: { code: 0, output: `3,${name},on` } } },
    { replies: { list: FAILS } },
    { parameters: { pcmk_list_timeout: '3s' }, replies: { list: HANGS } },
    { parameters: { pcmk_host_check: 'status' }, isOn: false },
    { parameters: { pcmk_host_check: 'none' } },
  ]);
  for (const device of [first, second]) Object.assign(device, unsuitable(bench));
  rack.installWithoutLevels([first, second, Object.assign(third, suitable)]);
  rack.loseTarget();
  rack.expectReboot(12_000);
  for (const device of [first, second]) rack.expectCount(device, 'off', 0);
  rack.expectCount(third, 'off', 1);
}

function noSuitableDevice(rack: Rack, bench: Bench): void {
  rack.installWithoutLevels([Object.assign(rack.first, unsuitable(bench))]);
  rack.expectFailure(rack.fence('reboot'));
  rack.expectCount(rack.first, 'off', 0);
}

/** A heuristic blocks its level while it fails, and is tried again after `stonith-max-attempts`. */
function heuristic(rack: Rack): void {
  const { first, second } = rack;
  first.agent = 'fence_heuristics_ping';
  first.replies = { off: FAILS };
  rack.install([[first, second]], property('stonith-max-attempts', '2'));
  rack.supplies = [[second]];
  rack.loseTarget();
  rack.expectNoCall(second, 'off');
  first.replies = { off: SUCCEEDS };
  rack.expectReboot(FAILOVER_MS);
  rack.expectCount(second, 'off', 1);
  rack.expectCount(first, 'on', 0);
}

function trustedExitCode(rack: Rack, bench: Bench): void {
  const { first, target } = rack;
  first.parameters = {
    pcmk_trust_exit_code: 'true',
    pcmk_host_map: `${target.name}:4,5`,
    pcmk_delay_base: '2s',
  };
  rack.install([[first]]);
  rack.loseTarget();
  rack.expectReboot();
  rack.expectLogged('power-restored');
  rack.expectCount(first, 'status', 0);
  bench.expect(first.calls('off')[0]?.plug === '4,5', 'the agent receives the mapped plugs');
}

/** A watchdog level cannot confirm the fencing of a node that has no watchdog. */
function missingWatchdog(rack: Rack): void {
  const { first, second } = rack;
  first.agent = 'fence_watchdog';
  rack.install([[first], [second]]);
  rack.loseTarget();
  rack.expectCall(second, 'off');
  rack.expectReboot();
}

export const SELECTION_CASES: readonly FencerCase[] = [
  hostChecks,
  noSuitableDevice,
  heuristic,
  trustedExitCode,
  missingWatchdog,
];
