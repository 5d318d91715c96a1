/** Waits until a renumbered pair could fail over again. */
import type { Result } from '@holdfast/base';
import { alarmingFindings, findingRule, findingsFrom, findingText } from '@holdfast/findings';
import type { Finding } from '@holdfast/ipc';
import { callDaemonFromShell, closeShell, type CrmShell } from '../../../core/shell.ts';
import { checkCluster } from '../../../change/cluster-checks.ts';
import { followProgress, type Progress } from '../../../change/progress.ts';
import { readStatusWithFindings } from '../../../core/status.ts';

/** With one of these settings, the pair does not become ready by itself. */
const SETTINGS: readonly string[] = ['standby', 'maintenance', 'unmanaged', 'constraint'];
const JOIN_MS = 60_000;
const STALL_MS = 180_000;

/** Returns the remaining problems that waiting would not solve. */
export async function verifyPair(shell: CrmShell): Promise<Result<readonly string[], string>> {
  closeShell(shell);
  const joined = await followProgress(shell, JOIN_MS, async (): Promise<Progress<null>> => {
    const status = await readStatusWithFindings(shell, { needsForecast: false });
    return status.ok && status.value.found.nodes.filter(({ isOnline }) => isOnline).length > 1
      ? { kind: 'done', value: null }
      : { kind: 'pending', text: 'waiting for the nodes to reach each other' };
  });
  if (!joined.ok) return joined;
  // This tests the fence devices. A failure appears among the findings.
  await checkCluster(shell);
  return followProgress(shell, STALL_MS, async () => {
    const progress = await readProgress(shell);
    if (progress.kind !== 'done') return progress;
    await callDaemonFromShell(shell, 'resource.preflight', {});
    return readProgress(shell);
  });
}

async function readProgress(shell: CrmShell): Promise<Progress<readonly string[]>> {
  const status = await readStatusWithFindings(shell);
  if (!status.ok) return { kind: 'failed', error: status.fault.message };
  const { cluster, failover, findings, found } = status.value;
  if (cluster.controller !== 'idle' || failover?.isCurrent === false) {
    const position = found.nodes.flatMap(({ running }) => running).length;
    return { kind: 'pending', text: 'waiting for the resources to start', position };
  }
  const awaited = awaitedFinding(findings);
  // The text of a finding may state its age, which would pass for progress.
  return awaited === undefined
    ? { kind: 'done', value: alarmingFindings(findings).map((each) => findingText(each)) }
    : {
        kind: 'pending',
        text: `the cluster reports ${awaited.agentCode ?? awaited.code} (${awaited.subject})`,
      };
}

function awaitedFinding(findings: readonly Finding[]): Finding | undefined {
  if (findings.some(({ code }) => SETTINGS.includes(code))) return undefined;
  return (
    findingsFrom('no-failover', findings).find(
      ({ code }) => findingRule(code).isLasting !== true,
    ) ??
    // The arbitrator rejects the new addresses until the old connections have timed out.
    findings.find(({ code }) => code === 'arbitrator-unavailable')
  );
}
