/** Protects the cluster's data records from commands that replace the configuration, and from unintended removal. */
import { guardCibDataRecords, keepCibDataRecords, type XmlElement } from '@holdfast/cib';
import { declinesByDefault } from '../countdown.ts';
import {
  callDaemonFromShell,
  type ConfigureDraft,
  type CrmShell,
  printShellInfo,
  printShellWarning,
  reportShellError,
} from '../shell.ts';

/** Returns `replacement` with the records of `current`. A shadow copy gets the current records when it is committed. */
export function withCurrentRecords(
  shell: CrmShell,
  current: XmlElement,
  replacement: XmlElement,
): XmlElement {
  if (shell.cibFile !== undefined) return replacement;
  const { cib, warnings } = keepCibDataRecords(current, replacement);
  for (const warning of warnings) printShellInfo(shell, warning);
  return cib;
}

type Edit = Pick<ConfigureDraft, 'before' | 'cib'>;

/** States the loss if the daemon would let the edit remove or override a record. Returns true if it has done so. */
export function warnOfRecordLoss(shell: CrmShell, { before, cib }: Edit): boolean {
  shell.statedLoss =
    shell.cibFile === undefined ? guardCibDataRecords(before, cib).loss : undefined;
  if (shell.statedLoss !== undefined) printShellWarning(shell, shell.statedLoss);
  return shell.statedLoss !== undefined;
}

/** Returns true if a user has typed the command on a terminal, and has not used `--force`. */
export function asksAboutRecordLoss({ io, isScript, options }: CrmShell): boolean {
  return io.confirm !== undefined && !isScript && !options.isForced;
}

export function askAboutRecordLoss(shell: CrmShell): Promise<boolean> {
  return declinesByDefault(shell, 'Continue, and accept the possible loss of data?');
}

/** Returns false, and prints the reason, if a script needs `--force` because a copy may be outdated. */
export async function mayScriptLoseRecords(
  shell: CrmShell,
  { before, cib }: Edit,
): Promise<boolean> {
  if (shell.options.isForced || shell.isPlanConfirmed) return true;
  const devices = await callDaemonFromShell(shell, 'node.devices', {});
  const volumes = devices.ok ? devices.value.drbd : [];
  const { refusal } = guardCibDataRecords(before, cib, volumes ?? []);
  if (refusal !== undefined) reportShellError(shell, refusal);
  return refusal === undefined;
}

/** States the loss, if there is one. Returns false unless it is accepted. */
export async function acceptsRecordLoss(shell: CrmShell, edit: Edit): Promise<boolean> {
  if (!warnOfRecordLoss(shell, edit)) return true;
  return asksAboutRecordLoss(shell) ? askAboutRecordLoss(shell) : mayScriptLoseRecords(shell, edit);
}
