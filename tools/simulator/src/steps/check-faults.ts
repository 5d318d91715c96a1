/** Faults that only a service check sees. */
import { type CheckFault, drawFrom, pick } from '@holdfast/world';
import type { ClusterDesign } from '../scenario/scenario.ts';
import type { StepKinds } from './step-kind.ts';

const CHECK_EFFECTS = [
  'errors',
  'hangs',
  'inconclusive',
  'refuses',
  'maintenance',
] as const satisfies readonly CheckFault['effect'][];

function checkedResources({ resources }: ClusterDesign): readonly string[] {
  return resources.flatMap(({ id, hotStandby, isChecked }) =>
    hotStandby === 'service' || isChecked === true ? id : [],
  );
}

export const CHECK_FAULTS: StepKinds = {
  'break-check': {
    weight: 16,
    suits: (cluster) => checkedResources(cluster).length > 0,
    draw: ({ random, cluster }) => ({
      target: pick(random, checkedResources(cluster)),
      value: pick(random, ['errors', 'hangs', ...CHECK_EFFECTS]),
      forMs: drawFrom(random, [100, 1500], [1500, 15_000], [15_000, 60_000]),
    }),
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
