/** Upgrades a running pair from every release. */
import { runCases } from './cases/table.ts';

runCases('upgrade', 'release');
