/**
 * Entry point of `npm run accept -- volume`. Tests Holdfast's own agents for a replicated disk on two emulated machines
 * with real DRBD 8.4.
 */
import { runMachineRows } from './machine-rows.ts';
import { VolumePair } from './volume-pair.ts';
import { VOLUME_ROWS_COUNT, volumeRows } from './volume-rows.ts';

await runMachineRows({
  program: 'volume',
  count: VOLUME_ROWS_COUNT,
  install: (lab, tell) => new VolumePair(lab, tell).install(),
  rows: (lab, tell) => volumeRows(new VolumePair(lab, tell)),
});
