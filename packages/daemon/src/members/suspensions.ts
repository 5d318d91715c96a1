/** Reports why the cluster is not managing resources: a member is in safe mode, or the DC's scheduler has failed. */
import { formatDuration } from '@holdfast/base';
import { isSchedulingSuspended, SAFE_MODE_GRACE_MS } from '@holdfast/controller';
import type { NodeMachine } from '@holdfast/node';
import type { Obstacle } from '@holdfast/readiness';
import { type MemberReportPublisher, readMemberReport, updateMemberReport } from './reports.ts';

const CONSEQUENCE = 'no resource is started, stopped or recovered';

/** Publishes the outcome of a calculation. `failure` is undefined if it has succeeded. */
export function publishSchedulerFailure(
  driver: MemberReportPublisher,
  failure: string | undefined,
): void {
  void updateMemberReport(driver, 'scheduler', failure === undefined ? null : { failure });
}

export function clusterSuspensions(node: NodeMachine, dc = ''): readonly Obstacle[] {
  const outlook = isSchedulingSuspended(node.controller)
    ? CONSEQUENCE
    : `it may be fenced after ${formatDuration(SAFE_MODE_GRACE_MS)} to recover them`;
  const safe = [...node.controller.safeMode.members].map(([name, { reason, downState }]) => {
    const effect =
      downState === undefined
        ? `resources may be active there, and ${outlook}`
        : 'it runs no resources';
    const text = `${name} is in safe mode: ${reason}; ${effect}`;
    return { code: 'safe-mode', subject: name, text, fix: 'correct the configuration' };
  });
  const { failure } = readMemberReport(node, 'scheduler', dc) ?? {};
  if (failure === undefined) return safe;
  const text = `the scheduler on ${dc} ${failure}; until a retry succeeds, ${CONSEQUENCE}`;
  const fix = `see the log on ${dc}, and undo the last change`;
  return [...safe, { code: 'scheduler', subject: dc, text, fix }];
}
