/** Ends an unfinished change that another command has made pointless. */
import { shellLine } from '@holdfast/base';
import { CHANGE_RECORDS_PATH, type ChangeIdentity, parseChangeRecords } from '@holdfast/crm-status';
import { type CrmShell, printShellWarning } from '../core/shell.ts';
import { unfinishedRecord } from './plan.ts';
import { withNodePair } from './nodes.ts';
import { discardRecords } from './list.ts';

/** Contacts the other node only if this one has such a record. A failure is only a warning. */
export async function abandonChange(
  shell: CrmShell,
  wanted: Pick<ChangeIdentity, 'kind' | 'subject'>,
): Promise<void> {
  const text = await shell.io.readFile(CHANGE_RECORDS_PATH).catch(() => '');
  const record = unfinishedRecord({ unfinished: parseChangeRecords(text)?.records ?? [] }, wanted);
  if (record === undefined) return;
  const done = await withNodePair(shell, (nodes) => discardRecords(shell, nodes, wanted));
  if (!done.ok || !done.value.ok)
    printShellWarning(
      shell,
      `crm ${record.kind} is still recorded as unfinished; when both nodes are up, run ${shellLine('crm', 'cluster', 'changes', '--discard', record.subject)}`,
    );
}
