/** The numeric codes of the OCF standard and of Pacemaker's operation history. */

/** Exit codes of resource agents (C0.1). */
export const OCF = {
  ok: 0,
  error: 1,
  badArgument: 2,
  unimplemented: 3,
  noPrivilege: 4,
  notInstalled: 5,
  notConfigured: 6,
  notRunning: 7,
  promoted: 8,
  promotedFailed: 9,
  degraded: 190,
  promotedDegraded: 191,
  /** Recorded while the operation is still running. */
  pending: 193,
} as const;

/** `EX_TEMPFAIL`, with which an alert program asks for another call. Any other failure may have had effects. */
export const ALERT_EXIT_TEMPORARY = 75;

/** The exit code of a `migrate_to` that has left the resource running on the source. */
export const MIGRATION_CANCELED = 75;

/** With this transient attribute, an agent allows two promoted instances for the duration of a live migration. */
export function handoverAttribute(primitive: string): string {
  return `handover-${primitive}`;
}

type RecordedResult = { readonly task: string; readonly rc: number; readonly opStatus: number };

/** Only Holdfast's agents give the exit code this meaning. Another one may pass it on from any command. */
export function isCanceledMigration(
  agent: { readonly provider?: string | undefined } | undefined,
  { task, rc, opStatus }: RecordedResult,
): boolean {
  const isCanceled = rc === MIGRATION_CANCELED && opStatus === OCF_OPERATION_STATUS.done;
  return isCanceled && task === 'migrate_to' && agent?.provider === 'holdfast';
}

const OCF_EXIT_CODE_TEXTS: ReadonlyMap<number, string> = new Map<number, string>([
  [OCF.ok, 'ok'],
  [OCF.error, 'error'],
  [OCF.badArgument, 'invalid parameter'],
  [OCF.unimplemented, 'unimplemented feature'],
  [OCF.noPrivilege, 'insufficient privileges'],
  [OCF.notInstalled, 'not installed'],
  [OCF.notConfigured, 'not configured'],
  [OCF.notRunning, 'not running'],
  [OCF.promoted, 'promoted'],
  [OCF.promotedFailed, 'promoted (failed)'],
  [OCF.degraded, 'degraded'],
  [OCF.promotedDegraded, 'promoted (degraded)'],
]);

/** Returns Pacemaker's status text for an exit code, or undefined if it is not a valid exit code for an agent. */
export function ocfExitCodeText(code: number): string | undefined {
  return OCF_EXIT_CODE_TEXTS.get(code);
}

/** Values of `op-status` in a history entry, which indicate whether the operation ran to completion (C0.2). */
export const OCF_OPERATION_STATUS = {
  pending: -1,
  done: 0,
  cancelled: 1,
  'timed-out': 2,
  unsupported: 3,
  error: 4,
  'hard-error': 5,
  'fatal-error': 6,
  'not-installed': 7,
  'not-connected': 8,
  invalid: 9,
  'no-secrets': 11,
} as const;
