/** Injects the monitor failure with which a service check begins a recovery. */
import { type CheckRecovery, type EpochMs, OCF } from '@holdfast/base';
import type { Cib } from '@holdfast/cib';
import { applyWhatIfInjections } from './inject.ts';

type FailedCheck = {
  readonly resource: string;
  readonly node: string;
  readonly recovery: CheckRecovery;
};

/** Returns the CIB unchanged if no recurring monitor could fail. */
export function withFailedCheck(cib: Cib, check: FailedCheck, now: EpochMs): Cib {
  const { resource, recovery } = check;
  const before = cib.status.nodes.find(({ name }) => name === check.node);
  const monitor = before?.history
    .find((each) => each.resource === resource)
    ?.ops.findLast(({ task, intervalMs }) => task === 'monitor' && intervalMs > 0);
  if (before === undefined || monitor === undefined) return cib;
  const { task, intervalMs } = monitor;
  const op = { text: '', resource, task, intervalMs, node: before.name, rc: OCF.error };
  const injected = applyWhatIfInjections(cib, [{ kind: 'op', op }], now);
  if (!injected.ok) return cib;
  // The failure must follow the starts of all programs on the node.
  const callId =
    1 + Math.max(...before.history.flatMap(({ ops }) => ops.map((each) => each.callId)));
  const id = `${resource}_last_failure_0`;
  const nodes = injected.value.cib.status.nodes.map((node) => {
    if (node.name !== before.name) return node;
    const history = node.history.map((each) => ({
      ...each,
      ops: each.ops.map((entry) =>
        entry.id === id ? { ...entry, callId, checkRecovery: recovery } : entry,
      ),
    }));
    return { ...(recovery === 'count' ? node : before), history };
  });
  return { ...cib, status: { ...cib.status, nodes } };
}
