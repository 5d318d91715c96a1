/** Compares the receipts that the customer holds with the till's ledger. */

/** The name of the ledger in the till's directory. Each line is a receipt: `NUMBER ID`. */
export const LEDGER_FILE = 'sales.log';

export type Receipt = { readonly number: number; readonly id: string };

export type ReceiptAudit = {
  /** The number of receipts that the customer holds. */
  readonly held: number;
  /** The number of sales in the ledger. A sale whose response is still outstanding has no receipt yet. */
  readonly recorded: number;
  /** Receipts that are missing from the ledger, or that it lists under another number. */
  readonly lost: readonly Receipt[];
  /** Ledger entries that repeat the ID or the number of an earlier entry. */
  readonly duplicated: readonly Receipt[];
  /** True if the customer holds at least one receipt, and none is lost or duplicated. */
  readonly isCorrect: boolean;
};

/** Parses the complete lines of a ledger, or of the till's responses. */
export function parseReceipts(text: string): Receipt[] {
  return [...text.matchAll(/^(\d+) (\S+)\n/gm)].map(([, number, id = '']) => ({
    number: Number(number),
    id,
  }));
}

export function auditReceipts(receipts: readonly Receipt[], ledgerText: string): ReceiptAudit {
  const ledger = parseReceipts(ledgerText);
  const [ids, numbers, lines] = [new Set<string>(), new Set<number>(), new Set<string>()];
  const duplicated: Receipt[] = [];
  for (const entry of ledger) {
    if (ids.has(entry.id) || numbers.has(entry.number)) duplicated.push(entry);
    ids.add(entry.id);
    numbers.add(entry.number);
    lines.add(`${entry.number} ${entry.id}`);
  }
  const lost = receipts.filter(({ number, id }) => !lines.has(`${number} ${id}`));
  const isCorrect = receipts.length > 0 && lost.length === 0 && duplicated.length === 0;
  return { held: receipts.length, recorded: ledger.length, lost, duplicated, isCorrect };
}

export function describeAudit({ held, lost, duplicated }: ReceiptAudit): string {
  const [first] = lost;
  const example = first === undefined ? '' : ` (first: number ${first.number})`;
  return `${held} receipts, ${lost.length} lost${example}, ${duplicated.length} duplicated`;
}
