/** Upgrades a running pair from the previous release. */
import { runCases } from './cases/table.ts';

runCases('upgrade');
