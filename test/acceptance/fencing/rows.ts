/** The fencing acceptance list, sorted by row number. */
import type { Row } from '../row.ts';
import { ASKING } from './rows-asking.ts';
import { CHOOSING } from './rows-choosing.ts';
import { CLIENT } from './rows-client.ts';
import { CLUSTER } from './rows-cluster.ts';
import { DEVICES } from './rows-devices.ts';
import { MERGING } from './rows-merging.ts';
import { REBOOTS } from './rows-reboots.ts';
import { UNFENCING } from './rows-unfencing.ts';
import { SELF_FENCING } from './rows-watchdog.ts';

export const ROWS_COUNT = 82;
/** Maximum number of rows that may be skipped because of a missing prerequisite. */
export const NEEDS_MAX = 6;

const GROUPS = [
  ...[CHOOSING, ASKING, REBOOTS, UNFENCING, CLIENT],
  ...[MERGING, DEVICES, CLUSTER, SELF_FENCING],
];

export const ROWS: readonly Row[] = GROUPS.flat().sort((a, b) => a.number - b.number);
