/** Entry point of `npm run accept -- vm`. Tests the two-node cluster from the DRBD guide on two emulated machines. */
import { runMachineRows } from './machine-rows.ts';
import { GuidePair } from './pair.ts';
import { guideRows, ROWS_COUNT } from './rows.ts';

await runMachineRows({
  program: 'vm',
  count: ROWS_COUNT,
  install: (lab, tell) => new GuidePair(lab, tell).install(),
  rows: (lab, tell) => guideRows(new GuidePair(lab, tell)),
});
