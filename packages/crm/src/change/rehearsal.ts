/** Keeps a change from starting during a rehearsal, which moves the services and may switch a host off. */
import { callDaemonFromShell, type CrmShell } from '../core/shell.ts';

/** Must be called after the record has been written, because a rehearsal announces itself and then reads the records. */
export async function findRehearsal(shell: CrmShell): Promise<string | undefined> {
  const list = await callDaemonFromShell(shell, 'cluster.findings', { waitMs: 0 });
  return list.ok && list.value.findings.some(({ code }) => code === 'rehearsing')
    ? 'a rehearsal is in progress; wait until it has finished'
    : undefined;
}
