/** Entry point of `npm run accept -- agents`, which tests Debian's resource agents on two machines with fencing. */
import { runAcceptanceList } from '../program.ts';
import { ROWS, ROWS_COUNT } from './rows.ts';

await runAcceptanceList({ name: 'agents', rows: ROWS, count: ROWS_COUNT, needsMax: 0, atOnce: 2 });
