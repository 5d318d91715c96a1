/** Entry point of `npm run accept -- fencing`, which runs every row of the fencing acceptance list. */
import { runAcceptanceList } from '../program.ts';
import { NEEDS_MAX, ROWS, ROWS_COUNT } from './rows.ts';

await runAcceptanceList({ name: 'fencing', rows: ROWS, count: ROWS_COUNT, needsMax: NEEDS_MAX });
