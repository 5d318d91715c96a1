/** The status with its explained problems, from data that can be sent to a thread. */
import { epochMs } from '@holdfast/base';
import type { Cib } from '@holdfast/cib';
import type { ServiceOverview } from '@holdfast/ipc';
import type { schedule } from '@holdfast/scheduler';
import { readClusterStatus, withFrozenResources } from '@holdfast/status';
import type { ProblemDetails } from '../problem-detection.ts';
import { crmStatusText, type StatusWithFindings } from '../status-text.ts';
import type { CrmStatusView } from '../status-view.ts';
import { clusterFacts } from './facts.ts';
import { statusProblems } from './problems.ts';

export type StatusToExplain = {
  readonly status: Omit<StatusWithFindings, 'found'> & { readonly cib: Cib };
  readonly details: ProblemDetails;
  readonly view: CrmStatusView;
  readonly services: ServiceOverview | undefined;
};

export function explainedStatusText(
  { status: { cib, ...given }, details, view, services }: StatusToExplain,
  run: typeof schedule,
): string {
  const found = withFrozenResources(readClusterStatus(cib, epochMs(given.now.getTime())));
  const status = { ...given, found };
  const problems = statusProblems(clusterFacts(status, details, run), status.findings);
  return crmStatusText({ ...status, problems }, view, services);
}
