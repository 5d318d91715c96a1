/** A problem in a CIB, with its location, the offending value and what was expected. */

export type CibFault = {
  /**
   * With `error`, the affected part of the configuration is ignored. With `warning`, that part is used but probably
   * does not do what was intended.
   */
  readonly severity: 'error' | 'warning';
  /** The ID of the element, or its name if it has no ID. */
  readonly element: string;
  /** The affected attribute or option, or an empty string for the element itself. */
  readonly attribute: string;
  readonly value: string;
  /** A description of the problem and of what was expected. */
  readonly what: string;
  /** A stable identifier, set for the diagnostics that programs need to recognize, such as `no-fence-device`. */
  readonly code?: string;
};

/** Formats a problem as one message with the location, the value and the fix. */
export function describeCibFault(fault: CibFault): string {
  const { element, attribute, value, what } = fault;
  if (attribute === '') return `${element}: ${what}`;
  return `${element}: ${attribute}="${value}": ${what}`;
}
