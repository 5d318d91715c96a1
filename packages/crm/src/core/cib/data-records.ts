/** Protects the cluster's data records from commands that replace the configuration. */
import { keepCibDataRecords, type XmlElement } from '@holdfast/cib';
import { type CrmShell, printShellInfo } from '../shell.ts';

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
