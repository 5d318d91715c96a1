/** Gives a guest back to libvirt when its setup is rolled back. A guest that has written to the volume keeps that data. */
import { ok, type Result, shellLine } from '@holdfast/base';
import { guestDefinitionPath, guestLayoutOf } from '@holdfast/guest';
import { printShellWarning } from '../../core/shell.ts';
import { onBothNodes, runScript } from '../../change/nodes.ts';
import { backupStamp, setAsideCommand } from '../common/plan.ts';
import { withPromotedVolume } from '../volume/synchronize.ts';
import { readDefinition } from './definition.ts';
import { exportImages, exportState, planExport } from './export.ts';
import {
  autostartCommand,
  isRetired,
  reinstateCommands,
  runLines,
  SHUT_OFF,
  VIRSH,
  virsh,
} from './libvirt.ts';
import { isEqualToVolume, type Transfer } from './transfer.ts';
import type { GuestImage } from './images.ts';
import type { GuestStep } from './import.ts';
import type { UndoContext } from '../common/workload.ts';

export async function undoImport(
  context: UndoContext,
  step: GuestStep,
): Promise<Result<unknown, string>> {
  const { shell, nodes } = context;
  const [node] = nodes;
  const defined = await defineAgain(context, step);
  if (!defined.ok) return defined;
  const state = await virsh(node, 'domstate', step.uuid);
  if (step.wasActive && state.ok && state.value === SHUT_OFF) {
    const started = await virsh(node, 'start', step.uuid);
    if (!started.ok) printShellWarning(shell, started.fault);
  }
  const command = setAsideCommand(
    guestDefinitionPath(step.volume.resource),
    `undone-${backupStamp()}`,
  );
  return onBothNodes(nodes, (each) => runScript(each, command));
}

async function defineAgain(
  context: UndoContext,
  step: GuestStep,
): Promise<Result<unknown, string>> {
  const { shell, nodes, wasManaged } = context;
  const { uuid, volume, backupDirectory } = step;
  const retired = await isRetired(nodes[0], uuid, backupDirectory);
  if (!retired.ok || !retired.value) return retired;
  const definition =
    wasManaged === true
      ? await withPromotedVolume(shell, nodes, volume, () => exportChanges(context, step))
      : ok(undefined);
  if (!definition.ok) return definition;
  return runLines(
    nodes[0],
    definition.value === undefined
      ? reinstateCommands(uuid, backupDirectory)
      : [`${VIRSH} define ${shellLine(definition.value)}`, autostartCommand(uuid, backupDirectory)],
  );
}

/** Returns the path of a new definition, or undefined if the original disks are still current. */
async function exportChanges(
  { shell, nodes: [node], to }: UndoContext,
  { volume, images }: GuestStep,
): Promise<Result<string | undefined, string>> {
  const domain = await readDefinition(node, guestDefinitionPath(volume.resource));
  if (!domain.ok) return domain;
  const transfer = { shell, node, volume, layout: guestLayoutOf(domain.value) };
  const restored = await exportState(transfer, domain.value);
  const isUnchanged = await areCurrent(transfer, images);
  // If the guest could not start, its original disks still match the state files that libvirt has kept.
  if (isUnchanged && !restored.ok)
    printShellWarning(
      shell,
      `${restored.fault}; ${domain.value.name} keeps the UEFI variables and the TPM state that ${node.name} has`,
    );
  if (isUnchanged) return ok(undefined);
  if (!restored.ok) return restored;
  const plan = await planExport(node, domain.value, `${volume.resource}-${backupStamp()}`, to);
  if (!plan.ok) return plan;
  printShellWarning(
    shell,
    `${node.name}: the original disks of ${domain.value.name} are out of date, so it gets its current data in ${plan.value.images.map(({ path }) => path).join(', ')}`,
  );
  const exported = await exportImages(transfer, plan.value);
  return exported.ok ? ok(plan.value.definition) : exported;
}

async function areCurrent(transfer: Transfer, images: readonly GuestImage[]): Promise<boolean> {
  for (const image of images) {
    const equal = await isEqualToVolume(transfer, image);
    if (!equal.ok || !equal.value) return false;
  }
  return true;
}
