/** Entry point of `npm run accept -- migration`, which migrates a stand-in guest on real DRBD, with and without faults. */
import { bootGuestPair, runScenario, type Scenario } from './migration-pair.ts';
import * as rows from './migration-rows.ts';
import { runKernelRows } from './rows.ts';

const SCENARIOS: readonly (readonly [name: string, scenario: Scenario])[] = [
  ['a move migrates the guest, and a standby migrates it back', rows.roundTrip],
  ['the DRBD link fails before the switchover', rows.linkFails('copying')],
  ['the DRBD link fails after the migration', rows.linkFails('completed')],
  ['the DRBD link fails, and returns before the demotion', rows.linkReturnsEarly],
  ['the DRBD link fails just after the switchover', rows.linkFailsAtSwitchover],
  ['all links fail before the switchover', rows.allLinksFail],
  ['the source loses power before the switchover', rows.losesPower('source', 'copying')],
  ['the target loses power before the switchover', rows.losesPower('target', 'copying')],
  ['the source loses power after the migration', rows.losesPower('source', 'completed')],
  ['the target loses power after the migration', rows.losesPower('target', 'completed')],
];

await runKernelRows({
  name: 'migration',
  boot: bootGuestPair,
  rows: SCENARIOS.map(([name, scenario]) => ({
    name,
    act: (hosts) => runScenario(hosts, scenario),
  })),
});
