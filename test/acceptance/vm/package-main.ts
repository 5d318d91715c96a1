/** Entry point of `npm run accept -- package`. Tests the Debian packages on two emulated machines with systemd. */
import { runMachineRows } from './machine-rows.ts';
import { PACKAGE_ROWS_COUNT, packageRows } from './package-rows.ts';
import { PackagedPair } from './packaged-pair.ts';

await runMachineRows({
  program: 'package',
  count: PACKAGE_ROWS_COUNT,
  install: (lab, tell) => new PackagedPair(lab, tell).install(),
  rows: (lab, tell) => packageRows(new PackagedPair(lab, tell)),
});
