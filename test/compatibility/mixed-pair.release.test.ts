/** Runs services in a pair of a released and a current daemon. */
import { runCases } from './cases/table.ts';

runCases('services');
