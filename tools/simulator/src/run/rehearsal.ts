/** Drills both nodes of a pair and sets the delay that the product derives, as `crm cluster rehearse --set-delay` does. */
import { assert } from '@holdfast/base';
import { type SafeFenceDelay, withSafeFenceDelay } from '@holdfast/fencing';
import { readNodeFenceDelay } from '@holdfast/node';
import type { Host } from '@holdfast/world';
import { fencingLevels } from '../cluster/fencing.ts';
import { Bench, ExerciseFailure, FAILOVER_MS } from '../exercises/bench.ts';
import { setRelayTime } from '../steps/site-faults.ts';
import type { Stage } from '../steps/step-kind.ts';

/** Returns false after a violation. */
export function rehearse(stage: Stage, relayMs: number, expendable: Set<string>): boolean {
  const bench = new Bench(stage, 'rehearsal', expendable);
  const { hardware } = stage.world;
  try {
    hardware.holdUpLimitMs = stage.cluster.rehearsedHoldUpMs ?? Infinity;
    setRelayTime(stage.world, relayMs);
    drill(bench, bench.one, bench.other);
    drill(bench, bench.other, bench.one);
    setDelay(bench);
  } catch (cause) {
    if (cause instanceof ExerciseFailure) return false;
    throw cause;
  }
  hardware.holdUpLimitMs = Infinity;
  bench.end();
  expendable.clear();
  return true;
}

function drill(bench: Bench, target: Host, peer: Host): void {
  for (const [device] of fencingLevels(bench.stage.cluster, target.name)) {
    const before = target.daemon;
    bench.request(
      { kind: 'fence', node: target.name, action: 'reboot', device: device?.id ?? '' },
      peer,
    );
    bench.eventually(
      `${target.name} reboots`,
      () => (target.daemon ?? before) !== before,
      FAILOVER_MS,
    );
    bench.settle();
  }
}

function setDelay(bench: Bench): void {
  const offer = delayOf(bench);
  bench.configure(offer.commands.join('; '), (cib) => {
    const changed = withSafeFenceDelay(cib, offer);
    bench.expect(changed.ok, 'the delay can be set');
    return changed.ok ? changed.value : cib;
  });
  const { configuredMs, shortestMs } = delayOf(bench);
  bench.expect(
    configuredMs === offer.shortestMs && shortestMs === configuredMs,
    'the offered delay is in effect, and the drills still count',
  );
}

function delayOf({ one: { daemon }, stage }: Bench): SafeFenceDelay {
  const delay = daemon && readNodeFenceDelay(daemon.node, 2.2 * stage.cluster.tokenMs);
  assert(delay !== undefined, 'a pair without an arbitrator needs a delay');
  return delay;
}
