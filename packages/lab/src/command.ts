/** Outlet commands and their outcomes. */

export type OutletCommand = 'on' | 'off' | 'reboot';

/** The outcome of an acknowledged command: `taken` if it was executed, otherwise the kind of failure. */
export type OutletCommandOutcome = 'taken' | 'lied' | 'stuck' | 'wrong-outlet' | 'refused';

/** Validates an outlet command. Throws if the value is invalid. */
export function readOutletCommand(value: unknown): OutletCommand {
  if (value === 'on' || value === 'off' || value === 'reboot') return value;
  throw new Error('command must be on, off or reboot');
}
