/** Finds the cluster resource that manages a DRBD resource, and plans the steps that concern it. */
import { fail, isGuestAgent, ok, type Result } from '@holdfast/base';
import { everyResourcePart, instanceParameters, isMigrating } from '@holdfast/status';
import type { CrmShell } from '../../../core/shell.ts';
import { followProgress, type Progress } from '../../../change/progress.ts';
import { nodeWithRole } from '../../common/readiness.ts';
import { listPrimitives } from '../../common/preparation.ts';
import type { StepResult } from '../../common/host-steps.ts';
import { readCrmStatus } from '../../../core/status.ts';
import type { Copy } from './pair.ts';
import type { ChangeStep } from '../../../change/plan.ts';
import { crmCommandsStep } from '../../common/resources.ts';

/** The cluster's view of one copy. */
export type Instance = {
  readonly id: string;
  readonly isRunning: boolean;
  /** Whether the cluster may start and promote the resource on this node. */
  readonly isAvailable: boolean;
};

const MOVE_MS = 15 * 60_000;
/** The controller is also idle just before a move, and between its transitions. This many polls take about 20 s. */
const IDLE_POLLS_MAX = 15;

/** Returns undefined if the DRBD resource is not in the cluster configuration. */
export async function readInstance(
  shell: CrmShell,
  { node: { name }, resource }: Copy,
): Promise<Result<Instance | undefined, string>> {
  const status = await readCrmStatus(shell);
  if (!status.ok) return fail(status.fault.message);
  const { found } = status.value;
  const id = listPrimitives(found, name).find(
    ({ agent, parameters }) =>
      ['volume', 'drbd'].includes(agent.type) && parameters['drbd_resource'] === resource.name,
  )?.id;
  const node = found.nodeByName.get(name);
  if (id === undefined || node === undefined) return ok(undefined);
  const parts = everyResourcePart(found.resources).filter(({ xmlId }) => xmlId === id);
  return ok({
    id,
    isRunning: node.running.some(({ xmlId }) => xmlId === id),
    isAvailable: node.isOnline && !node.isStandby && parts.every(({ isManaged }) => isManaged),
  });
}

/** Returns the ID of the guest that uses a DRBD resource, or undefined if there is none or the cluster is stopped. */
export async function findGuestOf(shell: CrmShell, volume: string): Promise<string | undefined> {
  const status = await readCrmStatus(shell);
  if (!status.ok) return undefined;
  const { found } = status.value;
  return everyResourcePart(found.resources).find(
    (each) =>
      isGuestAgent(each.agent) &&
      instanceParameters(found, each, each.active[0]).get('volume') === volume,
  )?.xmlId;
}

export function cleanupStep(shell: CrmShell, { node }: Copy, { id }: Instance): ChangeStep {
  const command = ['resource', 'cleanup', id, node.name];
  return crmCommandsStep(shell, `${node.name}: let the cluster start ${id}`, [command]);
}

/** The cluster completes the move and removes its constraint even if this command is interrupted. */
export function moveStep(shell: CrmShell, to: Copy, { id }: Instance): ChangeStep {
  const { name } = to.node;
  const command = ['resource', 'move', id, name, '--until-done'];
  const request = crmCommandsStep(shell, `${name}: take over the service`, [command]);
  return {
    ...request,
    impact: `MOVE the service of ${to.resource.name} to ${name}, which interrupts it.`,
    run: async (context) => {
      const requested = await request.run(context);
      return requested.ok ? waitUntilPromoted(shell, id, name) : requested;
    },
  };
}

function waitUntilPromoted(shell: CrmShell, id: string, node: string): Promise<StepResult> {
  const startedAt = shell.io.now();
  let idlePolls = 0;
  return followProgress(shell, MOVE_MS, async (): Promise<Progress<undefined>> => {
    const status = await readCrmStatus(shell);
    if (!status.ok) return { kind: 'failed', error: status.fault.message };
    const { found, cluster } = status.value;
    idlePolls = cluster.controller === 'idle' ? idlePolls + 1 : 0;
    if (idlePolls > 0 && nodeWithRole(found, id, 'Promoted')?.name === node)
      return { kind: 'done', value: undefined };
    // A migration has its own timeout, and a text that changes counts as progress.
    const minutes = Math.floor((shell.io.now() - startedAt) / 60_000);
    if (idlePolls === 0 && everyResourcePart(found.resources).some(isMigrating))
      return { kind: 'pending', text: `waiting for a live migration (${minutes} min)` };
    return idlePolls > IDLE_POLLS_MAX
      ? { kind: 'failed', error: `${id} was not promoted on ${node}; see crm explain ${id}` }
      : { kind: 'pending', text: `waiting for the service to move to ${node}` };
  });
}
