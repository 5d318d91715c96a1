/** Repeats mixed-pair.release.test.ts with the remaining releases. */
import { runCases } from './cases/table.ts';

runCases('services', 'extended');
