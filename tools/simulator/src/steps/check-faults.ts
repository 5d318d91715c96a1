/** Faults that only a service check sees. */
import { between, type CheckFault, drawFrom, pick } from '@holdfast/world';
import type { ClusterDesign } from '../scenario/scenario.ts';
import type { StepKinds } from './step-kind.ts';

const CHECK_EFFECTS = [
  'errors',
  'hangs',
  'inconclusive',
  'refuses',
  'maintenance',
] as const satisfies readonly CheckFault['effect'][];

/** Long enough for one attempt of the check. */
const PHASE_MS = 5000;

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
  /** A running instance breaks, wherever it is, until it is restarted. `value` lists its phases, of which the last one lasts. */
  'break-instance': {
    weight: 16,
    suits: (cluster) => checkedResources(cluster).length > 0,
    causes: ['decision', 'stop', 'start'],
    draw: ({ random, cluster }) => {
      const earlier = random.chance(1, 2)
        ? [pick(random, ['errors', 'hangs', 'inconclusive']), 'passes']
        : [];
      return {
        target: pick(random, checkedResources(cluster)),
        value: [...earlier, pick(random, ['errors', 'hangs'])].join(),
        forMs: between(random, 30_000, 60_000),
      };
    },
    apply: ({ world, host, step: { target: resource = '', value = 'errors' }, afterward }) => {
      const owner = [host, ...world.hosts].find(({ services }) => services.get(resource));
      if (owner === undefined) return;
      const [phases, since] = [value.split(','), world.now()];
      let instance = owner.services.get(resource);
      const phase = (): string | undefined =>
        owner.services.get(resource) === instance
          ? (phases[Math.floor((world.now() - since) / PHASE_MS)] ?? phases.at(-1))
          : undefined;
      owner.log(`the instance of ${resource} is broken (${value})`);
      for (const effect of CHECK_EFFECTS.filter((each) => phases.includes(each)))
        world.checkFaults.add({
          resource,
          effect,
          isActive: (node) => node === owner.name && phase() === effect,
        });
      afterward(() => (instance = undefined));
    },
  },
};
