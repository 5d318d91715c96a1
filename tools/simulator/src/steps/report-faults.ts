/**
 * Faults that make a device report a running node as off. The cluster then distrusts the device until a drill, so they
 * suit only runs whose other faults need no fencing after the repair.
 */
import { between, pick } from '@holdfast/world';
import type { StepKind, StepKinds } from './step-kind.ts';

function reportFault(apply: StepKind['apply']): StepKind {
  return {
    weight: 4,
    suits: ({ hasWrongReports }) => hasWrongReports === true,
    draw: ({ random, wiring }) => ({
      target: pick(random, wiring.plugs).controller,
      forMs: between(random, 500, 5000),
    }),
    apply,
  };
}

export const REPORT_FAULTS: StepKinds = {
  misreport: reportFault(({ world, step: { target = '', forMs = 0 }, afterward }) => {
    world.log('world', `${target} reports every plug as off for ${forMs} ms`);
    world.devices.misleading.add(target);
    afterward(() => world.devices.misleading.delete(target));
  }),
  'restart-device': reportFault(({ world, step: { target = '', forMs = 0 } }) => {
    world.log('world', `${target} needs ${forMs} ms to restart`);
    world.devices.restart(target, forMs, 0);
  }),
};
