/** The socket methods that arm and drill watchdogs. */
import { errorMessage, fail, ok, type Result } from '@holdfast/base';
import type { Methods, RpcFault } from '@holdfast/ipc';
import { readNodeLossFacts } from '@holdfast/node';
import { currentPartitionRules } from '@holdfast/quorum';
import { reportedWatchdog } from '../watchdog/service.ts';
import type { DiagnosticsParts } from './diagnostics.ts';

export type OutcomeResponse = Result<{ readonly outcome: string }, RpcFault>;

export function watchdogOutcome(work: Promise<string>): Promise<OutcomeResponse> {
  return work.then(
    (outcome) => ok({ outcome }),
    (cause: unknown) => fail<RpcFault>({ code: 'failed', message: errorMessage(cause) }),
  );
}

export async function apiArmWatchdog(
  { world, access }: DiagnosticsParts,
  { node, device, dry }: Methods['watchdog.arm']['params'],
): Promise<Result<Methods['watchdog.arm']['result'], RpcFault>> {
  if (access.kind !== 'full')
    return fail({ code: 'forbidden', message: 'only root may arm a watchdog' });
  const machine = world.parts.node;
  if (!dry && readNodeLossFacts(machine)?.members.every((each) => each.keepsQuorum) !== true)
    return fail({
      code: 'not-ready',
      message:
        'the loss of one node would end the quorum, and the watchdogs would reset all others; see crm corosync status quorum',
    });
  if (!dry && !currentPartitionRules(machine.quorum).isExclusive)
    return fail({
      code: 'not-ready',
      message:
        'both sides of a split could keep quorum, so no watchdog would fire; correct the quorum options (docs/operate/quorum.md)',
    });
  const wasArmed = reportedWatchdog(machine, node) !== '';
  const armed = await watchdogOutcome(world.watchdogs.arm(node, { device, dry }));
  return armed.ok ? ok({ ...armed.value, wasArmed }) : armed;
}
