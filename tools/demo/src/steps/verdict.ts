/** The final checks: no overlaps in the journals, no lost receipts, and no leftover processes. */
import { type DemoContext, readPowerCuts, readServiceInstances } from '../demo-context.ts';
import { followJournal } from '../journal.ts';
import { demoAddressConflicts, demoInstanceOverlaps, demoInstancesInJournal } from '../judge.ts';
import { NODE_NAMES } from '../paths.ts';
import { describeAudit } from '../shop/receipts.ts';
import { auditDisk, compareDisks } from '../volume-view.ts';

export const WHOLE_RUN = 'all steps';

/** Checks the whole run, and returns a summary. The last instance may still be running. */
export async function judgeWholeDemo(stage: DemoContext): Promise<string> {
  await judgeServiceOverlaps(stage);
  await judgeAddressOverlaps(stage);
  await stage.customer.pause();
  const disks = await compareDisks(stage.world.folder);
  const audits = NODE_NAMES.map((node) => ({ node, ...auditDisk(stage, node) }));
  stage.promise({
    name: WHOLE_RUN,
    promise: 'every receipt is on both disks, once',
    measured: [
      ...audits.map((each) => `${each.node}: ${describeAudit(each)}`),
      disks.description,
    ].join('; '),
    held: disks.areEqual && audits.every(({ isCorrect }) => isCorrect),
  });
  return `all ${stage.customer.receipts.length} receipts are on both disks, once`;
}

async function judgeServiceOverlaps(stage: DemoContext): Promise<void> {
  const instances = await readServiceInstances(stage);
  const overlaps = demoInstanceOverlaps(instances);
  const refusals = demoAddressConflicts(stage.journal());
  const [worst] = overlaps;
  stage.promise({
    name: WHOLE_RUN,
    promise: 'no two instances of the service ever overlapped',
    measured:
      worst === undefined
        ? `${instances.length} instances, each confirmed stopped before the next started; ${refusals.length} found the address in use`
        : `${overlaps.length} overlaps: ${worst.second.node} started before ${worst.first.node} had stopped`,
    held: overlaps.length === 0 && refusals.length === 0 && instances.length > 0,
  });
}

async function judgeAddressOverlaps(stage: DemoContext): Promise<void> {
  const journal = followJournal(stage.world.folder.addressJournal)();
  const claims = demoInstancesInJournal(journal, await readPowerCuts(stage));
  const [overlap] = demoInstanceOverlaps(claims);
  stage.promise({
    name: WHOLE_RUN,
    promise: 'the address was never on both nodes',
    measured:
      overlap === undefined
        ? `added ${claims.length} times, each time after it was removed or its node was off`
        : `${overlap.second.node} added it while ${overlap.first.node} had it`,
    held: overlap === undefined && claims.length > 0,
  });
}

export function judgeLeftovers(stage: DemoContext, processes: number): void {
  stage.promise({
    name: WHOLE_RUN,
    promise: 'nothing is left behind',
    measured: `${processes} processes`,
    held: processes === 0,
  });
}
