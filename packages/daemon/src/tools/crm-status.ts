/**
 * Serves `crm status` requests from the shell's launcher. The daemon has all the data in memory and responds faster
 * than Node.js can start.
 */
import { epochMs, ok, wallClockNow } from '@holdfast/base';
import type { Cib } from '@holdfast/cib';
import {
  crmStatusText,
  type CrmStatusView,
  isExplainedFinding,
  LIST_INTERFACES,
  neededProblemDetails,
  parseHostInterfaces,
  parseSimpleStatusArguments,
  type ProblemDetails,
  showsServices,
  showsStatusProblems,
} from '@holdfast/crm-status';
import type { Caller, ClusterStatus, Handler, ToolSocketAnswer } from '@holdfast/ipc';
import { CRM_EXIT } from '@holdfast/pacemaker-tools';
import { readClusterStatus, withFrozenResources } from '@holdfast/status';
import type { RequestChecker } from '../api/request-checks.ts';
import type { NodeDriver } from '../node/driver.ts';

type StatusCall = {
  readonly api: Handler;
  readonly world: NodeDriver;
  readonly caller: Caller;
  /** Returns the current CIB as the caller may see it, or undefined if the shell must respond. */
  readonly readCib: () => Cib | undefined;
  /** Runs a calculation in a worker thread. */
  readonly check: RequestChecker;
};

/** The program name that the launcher sends, which is also its first argument. */
export const CRM_STATUS_PROGRAM = 'crm-status';

/** Tells the launcher to start the shell, which handles every other case. */
export const CRM_STATUS_IN_SHELL: ToolSocketAnswer = {
  code: CRM_EXIT.usage,
  stdout: '',
  stderr: '',
};

export async function answerCrmStatus(
  call: StatusCall,
  [, ...words]: readonly string[],
): Promise<ToolSocketAnswer> {
  const view = parseSimpleStatusArguments(words);
  if (view === undefined || view.everyMs !== undefined || view.subject === 'outages')
    return CRM_STATUS_IN_SHELL;
  return answerView(call, view);
}

async function answerView(call: StatusCall, view: CrmStatusView): Promise<ToolSocketAnswer> {
  const { api, caller } = call;
  // The readiness may have to be calculated first, so the rest is read afterward.
  const failover = await api('cluster.readiness', {}, caller);
  const cib = call.readCib();
  if (!failover.ok || cib === undefined) return CRM_STATUS_IN_SHELL;
  const [cluster, history, fencing, list, services] = await Promise.all([
    api('cluster.status', {}, caller),
    api('fence.history', {}, caller),
    api('fence.status', {}, caller),
    api('cluster.findings', { waitMs: 0 }, caller),
    showsServices(view) ? api('cluster.services', { waitMs: 0 }, caller) : ok(undefined),
  ]);
  if (!cluster.ok || !history.ok || !fencing.ok || !list.ok || !services.ok)
    return CRM_STATUS_IN_SHELL;
  const now = wallClockNow();
  const status = {
    cluster: cluster.value,
    fences: history.value.entries,
    fencing: fencing.value,
    failover: failover.value,
    findings: list.value.findings,
    problems: [],
    now: new Date(now),
  };
  if (!showsStatusProblems(view) || !status.findings.some(isExplainedFinding)) {
    const found = withFrozenResources(readClusterStatus(cib, epochMs(now)));
    return printed(crmStatusText({ ...status, found }, view, services.value));
  }
  // Explaining problems requires scheduler runs, which must not block the daemon's main thread.
  const details = await readProblemDetails(call, status.cluster);
  return printed(
    await call.check('explainedStatusText', {
      status: { ...status, cib },
      details,
      view,
      services: services.value,
    }),
  );
}

function printed(stdout: string): ToolSocketAnswer {
  return { code: CRM_EXIT.ok, stdout, stderr: '' };
}

async function readProblemDetails(
  { api, world, caller }: StatusCall,
  cluster: ClusterStatus,
): Promise<ProblemDetails> {
  const needs = neededProblemDetails({ cluster, found: world.interpretedCib() });
  const [listed, device, stopping] = await Promise.all([
    needs.interfaces ? world.parts.runners.queryHost(LIST_INTERFACES) : undefined,
    needs.arbitrator ? api('quorum.device', {}, caller) : undefined,
    needs.stopping ? api('cluster.stopping', {}, caller) : undefined,
  ]);
  return {
    interfaces: listed?.ok === true ? parseHostInterfaces(listed.value) : undefined,
    arbitrator: device?.ok === true ? device.value.device : null,
    stopping: stopping?.ok === true ? stopping.value : undefined,
  };
}
