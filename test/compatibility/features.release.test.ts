/** Tests tickets, fencing, resuming and the client library across releases. */
import { runCases } from './cases/table.ts';

runCases('features');
