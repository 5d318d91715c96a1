/**
 * Self-fencing with watchdogs and shared disks: rows 48, 73 to 78. In these tests a stand-in replaces the watchdog
 * timer, and the daemon's process group represents the machine.
 */
import type { Row } from '../row.ts';
import { described } from './rows-asking.ts';

const FENCING = 'packages/node/fencing';
const WATCHDOG = 'packages/daemon/watchdog';
const SBD = 'packages/daemon/sbd';

export const SELF_FENCING: readonly Row[] = [
  {
    number: 48,
    name: 'the watchdog agent provides metadata',
    run: () => described('fence_holdfast_watchdog', /<resource-agent name="fence-watchdog"/),
  },
  {
    number: 73,
    name: 'a lost node counts as fenced only after its watchdog timeout',
    carriedBy: [
      [FENCING, 'watchdog fencing is used if no device can fence, and never in a two-node cluster'],
      [
        'packages/watchdog/settings',
        'timeouts that could declare a live node dead are rejected with both values',
      ],
    ],
  },
  {
    number: 74,
    name: 'a node without an armed watchdog does not count as fenced',
    carriedBy: [
      [
        'packages/fencer/withdrawal-and-drills',
        'a watchdog device counts only for a target known to have one armed',
      ],
      [FENCING, 'watchdog fencing is used if no device can fence, and never in a two-node cluster'],
    ],
  },
  {
    number: 75,
    name: 'a node whose daemon is stopped, killed or blocked is reset in time',
    carriedBy: [[WATCHDOG, 'the watchdog fires in time after any failure of the daemon or keeper']],
  },
  {
    number: 76,
    name: 'a clean shutdown causes no reset',
    carriedBy: [
      [
        WATCHDOG,
        'a clean stop does not trigger the watchdog, and a simulated one causes a warning',
      ],
    ],
  },
  {
    number: 77,
    name: 'a message on the shared disk resets a node, and the sender waits for the timeout',
    carriedBy: [[SBD, 'a poison pill resets a node, and so does losing the disk without quorum']],
  },
  {
    number: 78,
    name: 'a node that cannot read the shared disk resets itself',
    carriedBy: [[SBD, 'a poison pill resets a node, and so does losing the disk without quorum']],
  },
];
