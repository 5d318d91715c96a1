/** Protects the cluster's data records from commands that replace the configuration, and from unintended removal. */
import { guardCibDataRecords, keepCibDataRecords, type XmlElement } from '@holdfast/cib';
import { acceptsByDefault, LONG_COUNTDOWN_MS } from '../countdown.ts';
import { type ConfigureDraft, type CrmShell, printShellInfo, printShellWarning } from '../shell.ts';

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
  return acceptsByDefault(
    shell,
    'Continue, and accept the possible loss of data?',
    LONG_COUNTDOWN_MS,
  );
}

/** States the loss, if there is one. Returns false if the user declines it. A script always continues. */
export async function acceptsRecordLoss(shell: CrmShell, edit: Edit): Promise<boolean> {
  return !warnOfRecordLoss(shell, edit) || !asksAboutRecordLoss(shell) || askAboutRecordLoss(shell);
}
