/** The terms that the daemon and `ocf:holdfast:address` share about borrowed addresses. */

/**
 * The values of the meta-attribute `loan_action`, which turns a monitor into one of these actions:
 *
 * - `query` exits with "not running" if it has shown that no other host responds for the address.
 * - `borrow` adds the address as a loan unless it is present, and announces it.
 * - `announce` announces the address if it is present.
 * - `return` removes the address if it is a loan.
 */
export type LoanAction = 'query' | 'borrow' | 'announce' | 'return';

/** The beginning of the name of a loan's record in the agents' state directory. */
export const LOAN_RECORD_KIND = 'holdfast-loan';

export type LoanRecord = { readonly ip: string; readonly nic: string; readonly prefix: number };
