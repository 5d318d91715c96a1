/** The parts that the plans of the maintenance commands share. */
import { shellLine } from '@holdfast/base';
import type { ChangeIdentity } from '@holdfast/crm-status';
import type { ChangeStep } from '../../../change/plan.ts';
import type { CrmShell } from '../../../core/shell.ts';
import { printWarnings, runCommands } from '../../common/host-steps.ts';
import { type Copy, type CopyPair, onBothCopies, readCopy } from './pair.ts';

/** A plan is derived from the state of both nodes, so the record needs only the command. */
export function volumeChange(
  verb: string,
  resource: string,
  options: readonly string[],
): ChangeIdentity {
  const command = shellLine('crm', 'volume', verb, resource, ...options);
  return { kind: `volume ${verb}`, subject: resource, command };
}

export function commandsStep(
  shell: CrmShell,
  { node }: Copy,
  title: string,
  commands: readonly string[],
): ChangeStep {
  return {
    title: `${node.name}: ${title}`,
    details: commands,
    run: async () => printWarnings(shell, node, await runCommands(node, commands)),
  };
}

/** Lets the step run only if `findObstacle` finds nothing in the state that the copies have by then. */
export function guarded(
  step: ChangeStep,
  pair: CopyPair,
  findObstacle: (now: CopyPair) => string | undefined,
): ChangeStep {
  const guard = async (): Promise<string | undefined> => {
    const current = await onBothCopies(pair, readCopy);
    return current.ok ? findObstacle(current.value) : current.fault;
  };
  return { ...step, guard };
}
