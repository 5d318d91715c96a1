/** Entry point of `npm run accept -- volume`, which fails and maintains a volume of the service recipe on real DRBD. */
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { bootCopy } from '../host-pool.ts';
import * as faults from './disks-faults.ts';
import * as maintenance from './disks-maintenance.ts';
import * as handlers from './handler-rows.ts';
import * as link from './link-rows.ts';
import * as resumption from './resumption-rows.ts';
import { runKernelRows } from './rows.ts';
import { TILL_PAIR } from './setup/templates.ts';
import * as site from './site-rows.ts';
import { type Scenario, underCustomer } from './till-pair.ts';

const SCENARIOS: readonly (readonly [name: string, scenario: Scenario])[] = [
  [
    "the recipe's volume is authenticated, and its copies are identical",
    maintenance.startsIdentical,
  ],
  ["the standby's disk returns errors, also after a reboot, and is replaced", faults.standbyFails],
  ["the primary's disk rejects writes, and is replaced", faults.primaryFails],
  ["the standby's disk hangs, and later responds again", faults.standbyHangs],
  ["the primary's disk hangs, also after a reboot, and is replaced", faults.primaryHangs],
  ['the volume and its filesystem grow', maintenance.grows],
  ['a corrupted block of the standby is found and repaired', maintenance.repairsStandby],
  ['slow disks trigger nothing', faults.disksAreSlow],
  ['the filesystem turns read-only', faults.turnsReadOnly],
  ['a running volume gets a secret, verify-alg and another network', maintenance.securesLink],
  ['a corrupted block of the primary is repaired from the standby', maintenance.repairsPrimary],
  ["the primary's disk hangs, and responds after it was detached", faults.respondsTooLate],
  ['a failed disk returns with old data after a blackout', faults.returnsStale],
  ['the same happens before any monitor has seen the failure', faults.returnsUnnoticed],
  ["the service is restarted while the standby's disk hangs", faults.standbyHangsDuringStop],
  ["the standby's disk keeps hanging, and is detached", faults.standbyKeepsHanging],
  ['the primary loses power', link.primaryLosesPower],
  ['the link and then the primary fail, and the outdated copy waits', link.outdatedCopyWaits],
  ['a split brain is reported, and the discarded copy is saved first', link.splitBrainIsResolved],
  ['with resume-policy=safe, the survivor boots alone', resumption.survivorResumes],
  ['the same happens before its promotion', resumption.survivorResumesBeforePromotion],
  ['with resume-policy=always, a stale copy boots alone', resumption.staleCopyIsForced],
  ['the handlers are broken, and the standby fails', handlers.standbyFailsWithoutHandlers],
  ['the handlers are broken, and the link fails', handlers.linkFailsWithoutHandlers],
  ['the membership changes while the fence-peer handler runs', handlers.membershipChanges],
  ['the standby is replaced by a new machine', site.standbyIsReplaced],
];

/** These leave settings behind that would change the outcome of a later row. */
const SPENDING = new Set([
  faults.standbyKeepsHanging,
  link.splitBrainIsResolved,
  resumption.staleCopyIsForced,
  handlers.membershipChanges,
]);

await runKernelRows({
  name: 'volume',
  boot: () => bootCopy(TILL_PAIR),
  rows: [
    ...SCENARIOS.map(([name, scenario]) => ({
      name,
      act: (hosts: SystemdHosts) => underCustomer(hosts, scenario),
      spendsHosts: SPENDING.has(scenario),
    })),
    { name: 'the pair moves to another subnet', act: site.pairIsRenumbered, spendsHosts: true },
    {
      name: 'a deleted fence-peer constraint returns, unless the primary is in standby',
      act: (hosts) => underCustomer(hosts, link.constraintIsOverridden),
    },
  ],
});
