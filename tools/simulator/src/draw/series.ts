/** The series of scenarios that only `--exercise` selects. Adding one does not change what any other seed draws. */
import type { Prng } from '@holdfast/base';
import type { Scenario } from '../scenario/scenario.ts';
import { drawAdvice } from './advice.ts';
import { drawHotStandby } from './hot-standby.ts';
import { drawLeaseExpiries } from './leases.ts';
import { drawLoneStarts } from './lone-starts.ts';
import { drawPostgres, drawVolume } from './replicated-data.ts';
import { drawShortDelays } from './short-delays.ts';
import { drawTechnician } from './technician.ts';
import { drawTicketMerges } from './tickets.ts';
import { drawDiskFaults, drawLiveMigration } from './volume.ts';
import { drawYielding } from './yielding.ts';

type Series = (random: Prng, nodes: number | undefined) => Omit<Scenario, 'seed' | 'level'>;

export const SERIES: ReadonlyMap<string, Series> = new Map<string, Series>([
  ['technician', drawTechnician],
  ['ticket-merges', drawTicketMerges],
  ['lease-expiry', drawLeaseExpiries],
  ['lone-starts', drawLoneStarts],
  ['short-delays', drawShortDelays],
  ['yielding', drawYielding],
  ['disk-faults', drawDiskFaults],
  ['live-migration', drawLiveMigration],
  ['postgres', drawPostgres],
  ['volume', drawVolume],
  ['advice', drawAdvice],
  ['hot-standby', drawHotStandby],
]);
