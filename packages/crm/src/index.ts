export { runCrm } from './run-crm.ts';
