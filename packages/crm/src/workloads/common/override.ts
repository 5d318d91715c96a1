/** Gives a resource settings that expire by themselves, in case the command that needs them is interrupted. */
import { fail, ok } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import { changeCib } from '../../core/cib/change.ts';
import { overrideUntil, type ShellCibEdit } from '../../core/cib/resource-edits.ts';
import { overrideTerm } from '../../core/dc-time.ts';
import { type CrmShell, SHELL_EXIT_OK } from '../../core/shell.ts';
import type { StepResult } from './host-steps.ts';

export type CibEdit = (cib: XmlElement) => ShellCibEdit;

/** A program that is being tried must not move the volume or the database to the other node, where it would fail too. */
export const IN_PLACE = { critical: 'false' };

/** The time for which a new or changed service is tried in place, unless the command ends that earlier. */
const TRIAL_MS = 60 * 60_000;

export async function expiringOverride(
  shell: CrmShell,
  id: string,
  meta: Readonly<Record<string, string>>,
  durationMs = TRIAL_MS,
): Promise<CibEdit> {
  const until = await overrideTerm(shell, durationMs);
  return (cib) => overrideUntil(cib, id, until, meta);
}

/** Lets the resource's own settings apply again. */
export function withoutOverride(id: string): CibEdit {
  return (cib) => overrideUntil(cib, id, undefined);
}

export function combinedEdit(edits: readonly CibEdit[]): CibEdit {
  return (cib) =>
    edits.reduce<ShellCibEdit>(
      (edited, edit) => (edited.ok ? edit(edited.value) : edited),
      ok(cib),
    );
}

/** Makes the edits in one commit. */
export async function commitEdits(
  shell: CrmShell,
  id: string,
  ...edits: readonly CibEdit[]
): Promise<StepResult> {
  const code = await changeCib(shell, combinedEdit(edits));
  return code === SHELL_EXIT_OK
    ? ok(undefined)
    : fail(`the configuration of ${id} could not be changed`);
}
