/** The daemon's current list of findings. */
import { ok, type Result, wallClockNow } from '@holdfast/base';
import { isWarningFinding } from '@holdfast/findings';
import { collectFindings, type HostFacts, hostFindings } from '@holdfast/findings/producers';
import type { ClusterStatus, FailoverReadiness, Finding, Methods } from '@holdfast/ipc';
import type { Cluster } from '@holdfast/status';
import type { NodeDriver } from '../../node/driver.ts';
import { outageRecorder } from '../../outages/recorder.ts';
import { hostFactsReader } from '../../readiness/host-facts.ts';
import { serviceCheckFacts } from '../../services/check-reports.ts';
import { type DiagnosticsParts, readableObjects } from '../diagnostics.ts';
import { apiFencingStatus } from '../fencing.ts';
import { readDaemonStatus } from './cluster-status.ts';
import { maySeeDetails, withoutDetails } from './readiness.ts';

const hostReaders = new WeakMap<NodeDriver, () => Promise<HostFacts>>();

/**
 * Returns the findings and the state on which they are based, which the caller must not modify. Waits up to `waitMs`
 * for an outdated forecast; with 0, no calculation is started.
 */
export async function currentFindings(
  world: NodeDriver,
  waitMs?: number,
): Promise<{
  readonly findings: readonly Finding[];
  readonly found: Cluster;
  readonly failover: FailoverReadiness;
  readonly cluster: ClusterStatus;
}> {
  const { root, confFile, node } = world.parts;
  const host = await hostReaders.getOrInsertComputed(world, () =>
    hostFactsReader(root, confFile.configured.self.name),
  )();
  const failover = await world.readiness.current(waitMs);
  const { cluster, reported } = await readDaemonStatus({ world, version: '' });
  const found = world.interpretedCib();
  const collected = collectFindings({
    ...{ cluster, found, failover, fencing: apiFencingStatus(node) },
    reported: [...reported, ...hostFindings(host)],
    checks: serviceCheckFacts(
      node,
      found.nodes.filter(({ isOnline }) => isOnline).map(({ name }) => name),
    ),
    now: new Date(wallClockNow()),
  });
  const findings = outageRecorder(world).withProbes(found, collected);
  return { findings, found, failover, cluster };
}

export async function apiFindings(
  parts: DiagnosticsParts,
  { waitMs }: Methods['cluster.findings']['params'],
): Promise<Result<Methods['cluster.findings']['result'], never>> {
  return ok({ findings: await visibleFindings(parts, waitMs) });
}

/** A finding may quote any part of the configuration, so ACLs hide its details unless they concern a readable object. */
async function visibleFindings(
  parts: DiagnosticsParts,
  waitMs: number | undefined,
): Promise<readonly Finding[]> {
  const { findings } = await currentFindings(parts.world, waitMs);
  if (await maySeeDetails(parts)) return findings;
  const isReadable = await readableObjects(parts, ['primitive', 'alert']);
  const nodes: readonly string[] = [...parts.world.parts.node.controller.config.names.values()];
  return findings.map((finding) => {
    const { code, subject, node, impact, sinceMs, isAccepted, isCause = false } = finding;
    const rest = { node, impact, sinceMs, isAccepted, isCause };
    const hidden = withoutDetails({ code, subject, text: '', fix: null, ...rest });
    const isKnown = isReadable(subject.replace(/:\d+$/, '')) || nodes.includes(subject);
    // The forecast may quote other objects than its subject.
    if (isKnown) return impact === 'no-failover' ? { ...hidden, subject } : finding;
    return isWarningFinding(finding) ? finding : hidden;
  });
}
