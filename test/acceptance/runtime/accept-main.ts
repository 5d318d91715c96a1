/** Entry point of `npm run accept -- runtime`, which runs the runtime acceptance list (docs/internals/spec/runtime.md, C10). */
import { runAcceptanceList } from '../program.ts';
import { NEEDS_MAX, ROWS, ROWS_COUNT } from './rows.ts';

await runAcceptanceList({ name: 'runtime', rows: ROWS, count: ROWS_COUNT, needsMax: NEEDS_MAX });
