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
export { type Customer, startCustomer } from './shop/customer.ts';
export {
  auditReceipts,
  describeAudit,
  LEDGER_FILE,
  parseReceipts,
  type Receipt,
  type ReceiptAudit,
} from './shop/receipts.ts';
export { CUSTOMER_MAIN, TILL_MAIN } from './paths.ts';
