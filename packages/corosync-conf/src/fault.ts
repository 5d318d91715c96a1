/** Errors and warnings about a configuration file, phrased so that an operator can fix them. */
import { explainOddCharacter } from '@holdfast/base';

/**
 * One error or warning. `line` starts at 1. For a missing item, it is the line of the enclosing section or the last
 * line of the file.
 */
export type ConfFault = {
  readonly file: string;
  readonly line: number;
  /** The dotted key, such as `totem.token`, or an empty string if the line has no key. */
  readonly key: string;
  /** The value as written, `(hidden)` for a secret, or an empty string if there is none. */
  readonly value: string;
  /** A clause that completes "KEY VALUE …", such as `is not a number from 0 to 65535`. */
  readonly what: string;
  /** The fix, phrased as an imperative, or an empty string if no action is needed. */
  readonly wayOut: string;
};

/**
 * Formats an error, such as `/etc/corosync/corosync.conf:4: totem.token "fast" is not a whole number …; use digits
 * only.`
 */
export function describeConfFault(fault: ConfFault): string {
  const subject = [fault.key, fault.value === '' ? '' : `"${fault.value}"`]
    .filter((part) => part !== '')
    .join(' ');
  const odd = explainOddCharacter(fault.key + fault.value);
  const said = subject === '' ? fault.what : `${subject} ${fault.what}${odd}`;
  const wayOut = fault.wayOut === '' ? '' : `; ${fault.wayOut}`;
  const end = wayOut.endsWith('?') ? '' : '.';
  return `${fault.file}:${fault.line}: ${said}${wayOut}${end}`;
}

/** The errors and warnings collected while a file is parsed. All errors are reported, not only the first. */
export type ConfFindings = {
  readonly file: string;
  readonly faults: ConfFault[];
  readonly warnings: ConfFault[];
  /**
   * Settings that Corosync's parser accepts silently. Holdfast also parses them, but they prevent the daemon from
   * starting.
   */
  readonly refusals: ConfFault[];
};

export function newConfFindings(file: string): ConfFindings {
  return { file, faults: [], warnings: [], refusals: [] };
}

type Place = { readonly line: number; readonly key: string; readonly value?: string };

export function addFault(found: ConfFindings, place: Place, what: string, wayOut: string): void {
  found.faults.push({ file: found.file, value: '', ...place, what, wayOut });
}

export function addWarning(found: ConfFindings, place: Place, what: string, wayOut = ''): void {
  found.warnings.push({ file: found.file, value: '', ...place, what, wayOut });
}

export function addRefusal(found: ConfFindings, place: Place, what: string, wayOut: string): void {
  found.refusals.push({ file: found.file, value: '', ...place, what, wayOut });
}

/** Converts a refusal into a warning that states its consequence. */
export function asWarning(refusal: ConfFault): ConfFault {
  return { ...refusal, what: `${refusal.what}, so the daemon will refuse to start` };
}
