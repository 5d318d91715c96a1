/** Cases for the "on" that completes a reboot. */
import { readNodePowerOnWarnings } from '@holdfast/node';
import { type Host, type ModelReply, pick } from '@holdfast/world';
import type { Bench } from '../bench.ts';
import { property, targetRole } from '../elements.ts';
import type { FencerCase, Rack } from './rack.ts';
import { DENIES, FAILS, SUCCEEDS } from './scripted-device.ts';

function hasWarning({ daemon }: Host): boolean {
  return daemon !== undefined && readNodePowerOnWarnings(daemon.node).length > 0;
}

/** Fences the target with a device that does not switch it on again. Returns the host that keeps trying. */
function failPowerOn(rack: Rack, reply: ModelReply, level = [rack.first]): Host {
  rack.first.replies = { on: reply };
  rack.install([level]);
  rack.loseTarget();
  const executor = rack.expectCall(rack.first, 'on');
  rack.expectLogged('power-on-failed');
  return executor;
}

function repeatedOn(rack: Rack, bench: Bench): void {
  const reply = pick(bench.random, [FAILS, SUCCEEDS, DENIES]);
  const executor = failPowerOn(rack, reply);
  bench.expect(hasWarning(executor), 'the status warns of the missing power');
  rack.first.replies = {};
  rack.expectCall(rack.first, 'on', reply === DENIES ? 60_000 : 5000);
  rack.expectLogged('power-restored');
  bench.expect(!hasWarning(executor), 'the warning ends');
}

function executorRestarts(rack: Rack, bench: Bench): void {
  const executor = failPowerOn(rack, FAILS);
  executor.crashDaemon();
  rack.first.replies = {};
  bench.expendable.add(executor.name);
  executor.startDaemon();
  rack.expectPower(30_000);
}

function canceledOn(rack: Rack, bench: Bench): void {
  const executor = failPowerOn(rack, FAILS);
  const request = pick(bench.random, [rack.confirmation(), rack.fence('off'), undefined]);
  if (request === undefined)
    bench.commit('disable the device', [targetRole(rack.first.id, 'Stopped')]);
  else rack.expectSuccess(request);
  rack.expectLogged('power-on-canceled');
  rack.expectNoCall(rack.first, 'on', 12_000);
  bench.expect(!hasWarning(executor), 'the warning ends');
}

/** The "on" waits for the agent's metadata, and is never sent to a device that cuts access. */
function lateMetadata(rack: Rack, bench: Bench): void {
  const { first } = rack;
  const announce = (kind?: 'access' | 'unknown'): void => {
    const cuts = new Map(kind === undefined ? [] : [[first.agent, kind]]);
    for (const { daemon } of bench.members()) daemon?.input({ kind: 'fence-agent-kinds', cuts });
  };
  rack.install([[first]]);
  announce('unknown');
  rack.loseTarget();
  rack.expectNoCall(first, 'on', 10_000);
  bench.expect(bench.members().some(hasWarning), 'the status warns of the missing power');
  const cutsAccess = bench.random.chance(1, 2);
  announce(cutsAccess ? 'access' : undefined);
  if (cutsAccess) rack.expectNoCall(first, 'on', 10_000);
  else rack.expectPower();
  announce();
}

/** An old "on" is dropped once the target runs, unless the target may be running on its other supply. */
function obsoleteOn(rack: Rack, bench: Bench): void {
  const { first, second } = rack;
  const isOnlySupply = bench.random.chance(1, 2);
  failPowerOn(rack, FAILS, isOnlySupply ? [first] : [first, second]);
  bench.run(130_000);
  rack.expectCall(first, 'on', 0, 5000);
  if (!isOnlySupply) return;
  first.switch(true);
  bench.startAll();
  bench.run(8000);
  rack.expectNoCall(first, 'on', 12_000);
}

function afterFailedReboot(rack: Rack): void {
  const { first, second } = rack;
  second.replies = { off: FAILS };
  rack.install([[first, second]], property('stonith-max-attempts', '1'));
  rack.loseTarget();
  rack.expectLogged('fence-failed');
  rack.expectCall(first, 'on', 28_000, 30_000);
}

/** A damaged file of pending commands neither prevents a start nor switches anything. */
function damagedFile(rack: Rack, bench: Bench): void {
  const { first, target } = rack;
  rack.install([[first]]);
  bench.stop(target);
  const incomplete = { target: target.name, device: first.id };
  target.disk.powerOn = pick(bench.random, [
    '[{"tar',
    JSON.stringify({ pending: [null, incomplete] }),
  ]);
  bench.startAll();
  bench.run(5000);
  rack.expectCount(first, 'on', 0);
}

export const POWER_ON_CASES: readonly FencerCase[] = [
  repeatedOn,
  canceledOn,
  lateMetadata,
  obsoleteOn,
  afterFailedReboot,
  executorRestarts,
  damagedFile,
];
