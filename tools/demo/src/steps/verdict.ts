/** The final checks: no overlaps in the whole journal, and no leftover processes. */
import { demoInstanceOverlaps, demoAddressConflicts } from '../judge.ts';
import { readServiceInstances, type DemoContext } from '../demo-context.ts';

const NAME = 'all steps';

/** Checks the whole run for overlapping instances. The last instance may still be running. */
export async function judgeWholeDemo(stage: DemoContext): Promise<void> {
  stage.timeline.step('The whole run');
  const instances = await readServiceInstances(stage);
  const overlaps = demoInstanceOverlaps(instances);
  const refusals = demoAddressConflicts(stage.journal());
  const [worst] = overlaps;
  stage.promise({
    name: NAME,
    promise: 'no two instances of the service ever overlapped',
    measured:
      worst === undefined
        ? `${instances.length} instances, each confirmed stopped before the next started; ${refusals.length} found the address in use`
        : `${overlaps.length} overlaps: ${worst.second.node} started before ${worst.first.node} had stopped`,
    held: overlaps.length === 0 && refusals.length === 0 && instances.length > 0,
  });
}

export function judgeLeftovers(stage: DemoContext, processes: number): void {
  stage.promise({
    name: NAME,
    promise: 'nothing is left behind',
    measured: `${processes} processes`,
    held: processes === 0,
  });
}
