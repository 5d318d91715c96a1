/** Waits until a service is served with the settings that an update has committed. */
import { fail, ok, type Result } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';
import { awaitIdleCluster } from '@holdfast/pacemaker-tools';
import {
  type Cluster,
  everyResourcePart,
  isHotStandbySetup,
  resourceStatusTargetRole,
} from '@holdfast/status';
import { fetchCib } from '../core/cib/change.ts';
import type { CrmShell } from '../core/shell.ts';
import { runToolStepsFromShell } from '../core/tool-steps.ts';
import type { StepResult } from '../workloads/common/host-steps.ts';
import { failureKeys, waitUntilServed } from '../workloads/common/readiness.ts';
import { metaOf } from '../workloads/common/setting.ts';
import { setupNamed } from '../workloads/common/setups.ts';
import type { PreviousSettings } from './previous-settings.ts';

/** While the cluster is busy, failures are looked for at this interval. */
const IDLE_WAIT_MS = 2000;
/** The time for a new check to pass if nothing is restarted. */
const CHECK_MS = 30_000;
/** A service that worked before, and keeps answering with an error, is not just slow to start. */
const ERROR_MS = 60_000;

/** Returns the primitives that the active node must have started. */
export function membersOf(cib: XmlElement, name: string): readonly string[] {
  const setup = setupNamed(cib, name);
  return (setup?.resources ?? [])
    .map((each) => (each.kind === 'clone' && setup && isHotStandbySetup(setup) ? each.child : each))
    .flatMap((each) => (each.kind === 'group' ? each.members : each))
    .filter(({ kind }) => kind === 'primitive')
    .map(({ id }) => id);
}

export function isDisabled({ resources }: Cluster, ids: readonly string[]): boolean {
  return everyResourcePart(resources).some(
    (each) => ids.includes(each.xmlId) && resourceStatusTargetRole(each) === 'Stopped',
  );
}

/** A service that an administrator has stopped is not tried. */
export async function verifyTrial(
  shell: CrmShell,
  { name, found }: { readonly name: string; readonly found: Cluster },
  { needsRestart, neighbors = [] }: PreviousSettings,
): Promise<Result<unknown, string>> {
  const current = await fetchCib(shell);
  if (!current.ok) return fail(current.fault.message);
  const dependents = membersOf(current.value.cib, name);
  if (isDisabled(found, [name, ...dependents])) return ok(undefined);
  const checkOf = (id: string): string | undefined =>
    everyResourcePart(found.resources)
      .find(({ xmlId }) => xmlId === id)
      ?.meta.get('service-check');
  const limits = {
    knownFailures: failureKeys(found),
    newChecks: dependents.filter(
      (id) => metaOf(current.value.cib, id, 'service-check') !== checkOf(id),
    ),
    ...(needsRestart ? { errorMs: ERROR_MS } : { stallMs: CHECK_MS }),
  };
  const goal = { dependents: [...dependents, ...(needsRestart ? neighbors : [])] };
  return confirmServed(shell, () => waitUntilServed(shell, goal, limits));
}

/** Repeats `wait` once the DC has acted on the commit. Until then, another node reports the old state as idle. */
async function confirmServed(
  shell: CrmShell,
  wait: () => Promise<StepResult>,
): Promise<StepResult> {
  for (let waitedMs = 0; waitedMs < CHECK_MS; waitedMs += IDLE_WAIT_MS) {
    const served = await wait();
    if (!served.ok) return served;
    const now = shell.io.now();
    const idle = await runToolStepsFromShell(shell, awaitIdleCluster(now, now + IDLE_WAIT_MS));
    if (!idle.ok) return fail(idle.fault.message);
    if (idle.value === 'idle') break;
  }
  return wait();
}
