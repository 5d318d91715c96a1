/** The exit codes of a fence agent. */

export const DONE = 0;
export const FAILED = 1;
/** Only as the answer to `status`. */
export const OFF = 2;
