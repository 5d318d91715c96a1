/** Repeats features.release.test.ts with the remaining releases. */
import { runCases } from './cases/table.ts';

runCases('features', 'extended');
