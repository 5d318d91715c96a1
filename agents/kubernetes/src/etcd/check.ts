/** Watches the recipe's etcd. Every node does so, because a full etcd prevents a failover in either direction. */
import { networkInterfaces } from 'node:os';
import { dirname, join } from 'node:path';
import { errorMessage, type Warning } from '@holdfast/agent';
import { nextSpaceTrend } from '@holdfast/base';
import type { EtcdMemory, Memory } from '../memory.ts';
import { type KubernetesContext, splitPaths } from '../parameters.ts';
import { type Etcd, readEtcdConfiguration, readEtcdStatus } from './client.ts';
import { advanceJob, jobWarnings } from './jobs.ts';
import { isFull, needsDefragmentation, spaceWarnings } from './space.ts';

const CHECK_MS = 20_000;
const REQUEST_MS = 2000;
/** etcd has its own monitor, and is unreachable during every failover. */
const TOLERATED_FAILURES = 15;

export async function etcdWarnings(
  context: KubernetesContext,
  memory: Memory,
): Promise<readonly Warning[]> {
  const { kubeconfig, shared_files: files } = context.parameters;
  const path = join(dirname(kubeconfig), 'etcd.yaml');
  if (!splitPaths(files).includes(path)) return [];
  const state = (memory.etcd ??= { dueAtMs: 0, failures: 0, error: '', warnings: [] });
  if (context.monotonicNow() >= state.dueAtMs) {
    state.dueAtMs = context.monotonicNow() + CHECK_MS;
    try {
      await inspect(context, state, path);
      state.failures = 0;
    } catch (cause) {
      state.failures += 1;
      state.error = errorMessage(cause);
    }
  }
  const message = `cannot check etcd's size or save snapshots: ${state.error}`;
  return [
    ...state.warnings,
    ...(state.failures > TOLERATED_FAILURES
      ? [{ code: 'etcd-unchecked', harmless: true, message }]
      : []),
    ...jobWarnings('snapshot', state.snapshot),
    ...jobWarnings('defrag', state.defrag),
  ];
}

async function inspect(context: KubernetesContext, state: EtcdMemory, path: string): Promise<void> {
  const { snapshots, snapshot_directory: directory, defragment } = context.parameters;
  const etcd = await readEtcdConfiguration(path, REQUEST_MS);
  const status = await readEtcdStatus(etcd);
  const freeBytes = status.quotaBytes - status.usedBytes;
  state.trend = nextSpaceTrend(state.trend, { atMs: context.monotonicNow(), freeBytes });
  state.warnings = spaceWarnings(status, state.trend.daysLeft);
  const snapshotArgs = snapshots > 0 ? [path, directory, String(snapshots)] : undefined;
  state.snapshot = await advanceJob(context, 'snapshot', state.snapshot, snapshotArgs);
  const reclaims = defragment && (isFull(status) || needsDefragmentation(status)) && isLocal(etcd);
  state.defrag = await advanceJob(context, 'defrag', state.defrag, reclaims ? [path] : undefined);
}

function isLocal({ url }: Etcd): boolean {
  const address = url.hostname.replaceAll(/[[\]]/g, '');
  return Object.values(networkInterfaces())
    .flat()
    .some((each) => each?.address === address);
}
