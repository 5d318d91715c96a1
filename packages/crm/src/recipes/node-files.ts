/** Gives a new node the listed files of the services. Its own are the defaults of its packages, however new they are. */
import { FILE_BACKUPS, ok, type Result } from '@holdfast/base';
import type { NodePair } from '../change/nodes.ts';
import type { ChangeStep } from '../change/plan.ts';
import type { CrmShell } from '../core/shell.ts';
import { changeText } from '../host/files/changes.ts';
import { copyFiles } from '../host/files/copy.ts';
import { readIdentities } from '../host/files/identities.ts';
import { directFileNode } from '../host/files/operations.ts';
import { fileBackupDirectory } from '../host/files/requests.ts';
import { readFileScope, readServiceFiles } from '../host/files/scope.ts';
import { holdText, OVERWRITTEN, selectCopies } from '../host/files/selection.ts';
import { compareServiceFiles, type FileDifference } from '../host/files/service-files.ts';
import type { HostRepair } from './hosts.ts';

export async function planServiceFiles(
  shell: CrmShell,
  [survivor, node]: NodePair,
): Promise<Result<HostRepair, string>> {
  const list = await readServiceFiles(shell);
  if (!list.ok) return list;
  const scope = await readFileScope(shell, list.value.files, survivor.access);
  if (!scope.ok) return scope;
  const { root } = shell.options;
  const nodes = [
    directFileNode(survivor.name, survivor.access, root),
    directFileNode(node.name, node.access, root),
  ] as const;
  const found = await compareServiceFiles(nodes, scope.value);
  if (!found.ok) return found;
  const { copies: planned, held } = selectCopies(found.value.files.map(asOnNewNode), {
    identities: await readIdentities(shell, nodes),
    overruled: OVERWRITTEN.filter(
      (each) => !['never-equal', 'as-found', 'names-source'].includes(each),
    ),
  });
  const paths = new Set(planned.map(({ path }) => path));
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
      const current = await compareServiceFiles(nodes, scope.value);
      if (!current.ok) return current;
      const files = current.value.files.filter(({ path }) => paths.has(path));
      return copyFiles(nodes, files, fileBackupDirectory(shell.io.now()));
    },
  };
  return ok({
    steps: planned.length === 0 ? [] : [step],
    warnings: held.flatMap((file) => holdText(file, nodes) ?? []),
  });
}

/** Only a setting that both nodes have can be the node's own because it has never been equal. */
function asOnNewNode(file: FileDifference): FileDifference {
  if (file.kind === 'shared') return { ...file, history: 'changed-here', texts: undefined };
  return file.here && file.there ? file : { ...file, history: 'changed-here' };
}
