/** A program is suspended if a user or a script has stopped it, as for a backup, and is expected to start it again. */

/** How long the cluster waits for that. */
export const SUSPENSION_MS = 5 * 60_000;

/** `unchecked` reports an outage, because no service check shows whether clients are served without the unit. */
export const UNIT_SUSPENSION = { checked: 'unit-suspended', unchecked: 'unit-stopped' } as const;

const CODES: readonly string[] = ['container-suspended', ...Object.values(UNIT_SUSPENSION)];

export function isSuspensionWarning({ code }: { readonly code: string }): boolean {
  return CODES.includes(code);
}
