/** Opens the state directories of every release. */
import { runCases } from './cases/table.ts';

runCases('state', 'release');
