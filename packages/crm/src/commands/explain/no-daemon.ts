/**
 * Explains why a daemon is unreachable, based on its log and the host's interfaces. A daemon that is waiting for its
 * address has no socket yet.
 */
import { answerLines, interfaceFault, timeText } from '@holdfast/crm-status/explain';
import type { RpcFault } from '@holdfast/ipc';
import { logFieldsOf, parseDaemonLogLine } from '../../host/daemon-log.ts';
import { readHostInterfaces } from '../../host/interfaces.ts';
import { readDaemonLogs } from '../report/host-texts.ts';
import { type CrmShell, reportShellDaemonFault, type ShellExitCode } from '../../core/shell.ts';

/** Reports the error with its usual exit code and, if known, adds the reason why the daemon is not responding. */
export async function reportUnreachedDaemon(
  shell: CrmShell,
  fault: RpcFault,
): Promise<ShellExitCode> {
  const lines = fault.code === 'unreachable' ? await explainAwaitedAddress(shell) : undefined;
  return reportShellDaemonFault(shell, { ...fault, message: lines?.join('\n') ?? fault.message });
}

async function explainAwaitedAddress(shell: CrmShell): Promise<readonly string[] | undefined> {
  const now = new Date(shell.io.now());
  const logs = await readDaemonLogs(
    shell.options.root,
    { fromMs: 0, toMs: Infinity },
    'holdfast.log',
  );
  const last = parseDaemonLogLine(logs[0]?.text.trimEnd().split('\n').at(-1) ?? '');
  const [address] = last?.event === 'address-awaited' ? (logFieldsOf(last).addresses ?? []) : [];
  if (last === undefined || address === undefined) return undefined;
  const fault = interfaceFault((await readHostInterfaces()) ?? [], address, last.node);
  if (fault === undefined) return undefined;
  const state = `holdfastd on ${last.node} is not responding: it has been waiting for its network since ${timeText(last.atMs, now)}`;
  return answerLines({
    state,
    reason: fault.reason,
    notes: [],
    ways: [fault.way],
    sinceMs: last.atMs,
  });
}
