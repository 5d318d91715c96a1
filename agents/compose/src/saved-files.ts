/**
 * Saves the files outside the volumes of stopped containers. A stop or a probe begins this in the background, so a
 * later start on this node, as in a failover, normally has nothing to wait for.
 */
import { savedFilesDirectory, savedMarkPath, saveFilesCommand } from '@holdfast/compose';
import type { Container } from './containers.ts';
import { type Operation, runCommand, within } from './operation.ts';

const WAIT_MS_MAX = 60_000;

export async function beginSaving(
  operation: Operation,
  containers: readonly Container[],
): Promise<void> {
  const unsaved = await findUnsaved(operation, containers);
  if (unsaved.length === 0) return;
  // The next start saves the files if this fails.
  await operation.context.launch(saveFilesCommand(operation.settings, unsaved), { directory: '/' });
}

/** A failure does not prevent the start, because the service would otherwise stay down. */
export async function finishSaving(
  operation: Operation,
  containers: readonly Container[],
): Promise<void> {
  const { context, settings } = operation;
  const unsaved = await findUnsaved(operation, containers);
  if (unsaved.length === 0) return;
  const limited = within(operation, Math.min(WAIT_MS_MAX, operation.remainingMs() / 4));
  const saved = await runCommand(limited, saveFilesCommand(settings, unsaved));
  if (saved.ok) return;
  const directory = savedFilesDirectory(settings.project);
  context.log(
    'warning',
    `the old containers' files outside their volumes could not all be saved in ${directory}: ${saved.fault}`,
  );
}

async function findUnsaved(
  { context, settings }: Operation,
  containers: readonly Container[],
): Promise<readonly Container[]> {
  const unsaved: Container[] = [];
  for (const each of containers.filter(({ status }) => status !== 'created')) {
    const mark = await context.files.read(savedMarkPath(settings.project, each.id)).catch(() => '');
    if (mark !== each.startedAt) unsaved.push(each);
  }
  return unsaved;
}
