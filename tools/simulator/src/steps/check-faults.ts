/** Faults that only a service check sees. They are drawn together with a hot standby. */
import type { CheckFault } from '@holdfast/world';
import type { StepKinds } from './step-kind.ts';

export const CHECK_EFFECTS = [
  'errors',
  'hangs',
  'inconclusive',
] as const satisfies readonly CheckFault['effect'][];

export const CHECK_FAULTS: StepKinds = {
  'break-check': {
    weight: 0,
    suits: ({ resources }) => resources.some(({ hotStandby }) => hotStandby === 'service'),
    apply: ({ world, host, step: { target: resource = '', value, forMs = 0 }, afterward }) => {
      const effect = CHECK_EFFECTS.find((each) => each === value) ?? 'errors';
      let isOver = false;
      host.log(`the check of ${resource} is broken (${effect}) for ${forMs} ms`);
      world.checkFaults.add({
        resource,
        effect,
        isActive: (node) => !isOver && node === host.name,
      });
      afterward(() => (isOver = true));
    },
  },
};
