/** Gives a new node the listed files of the services. Its own are the defaults of its packages, however new they are. */
import { ok, type Result } from '@holdfast/base';
import type { NodePair } from '../change/nodes.ts';
import type { ChangeStep } from '../change/plan.ts';
import type { CrmShell } from '../core/shell.ts';
import { changeText } from '../host/files/changes.ts';
import {
  copyFiles,
  directFileNode,
  FILE_BACKUPS,
  fileBackupDirectory,
} from '../host/files/operations.ts';
import {
  compareServiceFiles,
  type FileDifference,
  skippedFileWarnings,
  readServiceFiles,
  selectCopies,
} from '../host/files/service-files.ts';
import type { HostRepair } from './hosts.ts';

export async function planServiceFiles(
  shell: CrmShell,
  [survivor, node]: NodePair,
): Promise<Result<HostRepair, string>> {
  const list = await readServiceFiles(shell);
  if (!list.ok) return list;
  const nodes = [
    directFileNode(survivor, survivor.access),
    directFileNode(node, node.access),
  ] as const;
  const compare = (): Promise<Result<readonly FileDifference[], string>> =>
    compareServiceFiles(nodes, list.value.files);
  const found = await compare();
  if (!found.ok) return found;
  const planned = selectCopies(found.value, true);
  const replaced = planned.filter(({ there }) => there !== undefined).length;
  const step: ChangeStep = {
    title: `${node.name}: copy the files of the services from ${survivor.name}`,
    details: planned.map(changeText),
    impact:
      replaced === 0
        ? undefined
        : `REPLACE or remove ${replaced} of the services' files on ${node.name}; they are kept in ${FILE_BACKUPS}.`,
    // The earlier steps may have copied some of them.
    run: async () => {
      const current = await compare();
      if (!current.ok) return current;
      const files = current.value.filter(({ path }) => planned.some((each) => each.path === path));
      return copyFiles(nodes, files, fileBackupDirectory(shell.io.now()));
    },
  };
  return ok({
    steps: planned.length === 0 ? [] : [step],
    warnings: skippedFileWarnings(found.value),
  });
}
