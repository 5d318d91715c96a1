/**
 * Entry point of `npm run accept -- ra-test`. Checks the reports of `crm ra test` for Holdfast's agents, Debian's agents
 * and deliberately broken ones.
 */
import { runAcceptanceList } from '../program.ts';
import { ROWS } from './rows.ts';

await runAcceptanceList({
  name: 'ra-test',
  rows: ROWS,
  count: ROWS.length,
  needsMax: 0,
  atOnce: 2,
});
