export {
  demoInstancesInJournal,
  longestOutageMs,
  demoInstanceOverlaps,
  type DemoInstanceEndProof,
  demoAddressConflicts,
  type DemoProbeSample,
} from './judge.ts';
export { type DemoServiceJournalEntry, parseDemoServiceJournal } from './journal.ts';
export { demoReportOf, type PromiseRow } from './report.ts';
