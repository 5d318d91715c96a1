/**
 * The records of running and unfinished changes to the hosts (`docs/internals/decisions/0040-one-runner.md`). `crm`
 * writes them on both nodes, and the daemons report them.
 */
import { parseJson, shellLine } from '@holdfast/base';
import type { PatchState } from '@holdfast/ipc';

/** Also holds copies of the files that a setup has replaced. */
export const SETUP_DIRECTORY = '/var/lib/holdfast-setup';
export const CHANGE_RECORDS_PATH = `${SETUP_DIRECTORY}/changes/records.json`;

/** The subject of a change that concerns every service. */
export const CLUSTER_SUBJECT = 'cluster';

export type ChangeOwner = {
  readonly node: string;
  readonly pid: number;
  /** The start time of the process, which distinguishes it from a later one with the same PID. */
  readonly startTicks: string;
  readonly bootId: string;
  readonly user?: string;
};

/** What a change is. It contains no secrets. */
export type ChangeIdentity = {
  /** The command without its arguments, such as `volume grow`. */
  readonly kind: string;
  /** The name of the service, volume, guest or database. */
  readonly subject: string;
  /** The command line that finishes the change. */
  readonly command: string;
  readonly undoCommand?: string;
  /** What the change leaves behind while it is unfinished, such as "db stays stopped". */
  readonly consequence?: string;
};

export type ChangeRecord = ChangeIdentity & {
  /** The process that is running the change, unless it has died. Null if it has exited after a failure. */
  readonly owner: ChangeOwner | null;
  /** True while the daemons run the change. It then holds the lock without a process, also across reboots. */
  readonly isDelegated?: boolean;
  readonly startedAtMs: number;
  /** The last step that was started. It may be incomplete. */
  readonly step: { readonly number: number; readonly count: number; readonly title: string } | null;
  /** Whatever the command needs in order to continue, such as a stored plan. */
  readonly data?: unknown;
};

export type ChangeRecords = {
  readonly format: 1;
  /** Increases with every write. If a write has reached only one node, the higher number identifies the newer copy. */
  readonly serial: number;
  readonly records: readonly ChangeRecord[];
  /** The plans that the migration has adopted on either node, and must not adopt again. */
  readonly converted?: readonly string[] | undefined;
  /** The last patch, if it has succeeded. Its user may have been disconnected by a reboot. */
  readonly lastPatch?: PatchState | undefined;
};

export const NO_CHANGE_RECORDS: ChangeRecords = { format: 1, serial: 0, records: [] };

export function recipeChange(recipe: string, subject: string): ChangeIdentity {
  const command = shellLine('crm', 'setup', recipe, '--name', subject);
  return { kind: `setup ${recipe}`, subject, command, undoCommand: `${command} --undo` };
}

export function isSameChange(one: ChangeIdentity, other: ChangeIdentity): boolean {
  return one.kind === other.kind && one.subject === other.subject;
}

/** Returns undefined if the text is damaged or has another format. */
export function parseChangeRecords(text: string): ChangeRecords | undefined {
  const parsed = (parseJson(text) ?? {}) as Record<string, unknown>;
  const { format, serial, records, converted, lastPatch } = parsed;
  const isValid =
    format === 1 && Number.isInteger(serial) && Array.isArray(records) && records.every(isRecord);
  const known: object = {
    format,
    serial,
    records,
    converted,
    ...(lastPatch !== undefined && { lastPatch }),
  };
  return isValid ? (known as ChangeRecords) : undefined;
}

function isRecord(value: unknown): boolean {
  const { kind, subject, command, owner, step } = (value ?? {}) as Record<string, unknown>;
  return (
    [kind, subject, command].every((each) => typeof each === 'string') &&
    [owner, step].every((each) => typeof each === 'object')
  );
}

export function runningChangeText(
  { kind, subject }: Pick<ChangeIdentity, 'kind' | 'subject'>,
  { node, pid, user }: ChangeOwner,
  verb = 'is running',
): string {
  return `crm ${kind} for ${subject} ${verb} on ${node} (PID ${pid}${user === undefined ? '' : `, user ${user}`})`;
}

export function delegatedChangeText({ kind, step }: Pick<ChangeRecord, 'kind' | 'step'>): string {
  const place = step === null ? '' : `, at step ${step.number} of ${step.count} (${step.title})`;
  return `crm ${kind} is running${place}`;
}

/** Names the commands that end an unfinished change. */
export function unfinishedChangeChoices({
  subject,
  command,
  undoCommand,
}: ChangeIdentity): readonly string[] {
  return [
    `to finish it, run ${command}`,
    ...(undoCommand === undefined ? [] : [`to roll it back, run ${undoCommand}`]),
    `if you have finished it by hand, run ${shellLine('crm', 'cluster', 'changes', '--discard', subject)}`,
  ];
}

export function unfinishedChangeAdvice(change: ChangeIdentity): string {
  return unfinishedChangeChoices(change).join('; ');
}
