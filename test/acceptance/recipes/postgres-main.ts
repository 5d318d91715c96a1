/** Entry point of `npm run accept -- setup-postgres`, which runs the PostgreSQL recipe on two hosts with systemd. */
import { runAcceptanceList } from '../program.ts';
import { POSTGRES_ROWS } from './postgres-rows.ts';

await runAcceptanceList({
  name: 'setup-postgres',
  rows: POSTGRES_ROWS,
  count: POSTGRES_ROWS.length,
  needsMax: 0,
  atOnce: 1,
});
