/**
 * The acceptance list for Debian's agents: the rows exported by the `rows-*.ts` files in this directory, sorted by
 * number.
 */
import type { Row } from '../row.ts';
import { ROWS as DAEMON } from './rows-daemon.ts';
import { ROWS as HEARTBEAT } from './rows-heartbeat.ts';
import { ROWS as HEALTH } from './rows-health.ts';
import { ROWS as PACEMAKER } from './rows-pacemaker.ts';
import { ROWS as PGSQL } from './rows-pgsql.ts';

export const ROWS: readonly Row[] = [
  ...HEARTBEAT,
  ...PGSQL,
  ...PACEMAKER,
  ...HEALTH,
  ...DAEMON,
].sort((a, b) => a.number - b.number);
export const ROWS_COUNT = 13;
