/** `crm resource sync-files`: copies the files of resources from this node to the others. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { fail, ok, shellLine } from '@holdfast/base';
import { CLUSTER_SUBJECT, type Outcome, type PlanOutcome } from '../../../change/plan.ts';
import type { CrmShell } from '../../../core/shell.ts';
import { changeText, isTypeConflict } from '../../../host/files/changes.ts';
import { copyFiles, fileBackupDirectory } from '../../../host/files/operations.ts';
import {
  type FileDifference,
  skippedFileWarnings,
  isCopiedKind,
  mayBeReplaced,
  selectCopies,
} from '../../../host/files/service-files.ts';
import { type Differences, findDifferences, type PeerDifferences } from './differences.ts';

type SyncInput = {
  readonly resource: readonly string[];
  readonly only: readonly string[];
  readonly overwrite: boolean;
};

/** The cluster may have any size, a node may be down, and files that still differ are a finding. */
export async function planFileSync(shell: CrmShell, input: SyncInput): Promise<PlanOutcome> {
  const { resource: ids, overwrite } = input;
  const missing = input.only.find((path) => !existsSync(path));
  if (missing !== undefined)
    return fail(`${shellLine('--only', missing)}: no such file or directory`);
  const only = input.only.map((path) => resolve(path));
  const found = await findDifferences(shell, ids, only);
  if (!found.ok) return found;
  const { peers } = found.value;
  const copies = peers
    .map(({ nodes, files }) => ({ nodes, files: selectCopies(files, overwrite) }))
    .filter(({ files }) => files.length > 0);
  const copied = copies.flatMap(({ files }) => files);
  const conflicts = overwrite
    ? []
    : describeFiles(peers, (file, node) => conflictError(file, node, copied));
  if (conflicts.length > 0) return fail(conflicts);
  const command = shellLine('crm', 'resource', 'sync-files', ...ids);
  const change = {
    kind: 'resource sync-files',
    subject: ids.join(' ') || CLUSTER_SUBJECT,
    command,
  };
  const warnings = listWarnings(found.value, overwrite);
  const finish = async (): Promise<Outcome<string>> => {
    const after = copies.length === 0 ? found : await findDifferences(shell, ids, only);
    return after.ok ? conclude(after.value) : after;
  };
  if (copies.length === 0) {
    const isEqual = conclude(found.value).ok && warnings.length === 0;
    const text = isEqual ? 'No file needs to be copied.\n' : 'No file was copied.\n';
    return ok({ change, steps: [], text, warnings, finish });
  }
  const details = describeFiles(copies, (file, node) => `${node}: ${changeText(file)}`);
  return ok({
    change,
    steps: [{ title: 'copy the files', details, run: () => copyToPeers(shell, copies) }],
    text: `${details.join('\n')}\n`,
    summary: ['Copy the files of this node:', ...details],
    warnings,
    question: 'Make these changes?',
    finish,
  });
}

function describeFiles(
  peers: readonly PeerDifferences[],
  describe: (file: FileDifference, node: string) => string | undefined,
): readonly string[] {
  return peers.flatMap(({ nodes, files }) =>
    files.flatMap((file) => describe(file, nodes[1].name) ?? []),
  );
}

function conflictError(
  file: FileDifference,
  node: string,
  copied: readonly FileDifference[],
): string | undefined {
  if (mayBeReplaced(file, copied))
    return `${file.path} exists only on ${node}, and could conflict with a new file, so nothing was copied; to remove it, add --overwrite, or else list it in local-files of ${file.resource}`;
  return file.kind === 'shared' && file.isNewerThere && !file.isCosmetic
    ? `${file.path} may have been changed on ${node}, so nothing was copied; run this command there, or add --overwrite`
    : undefined;
}

function listWarnings({ peers }: Differences, overwrite: boolean): readonly string[] {
  const extra = describeFiles(peers, (file, node) =>
    file.kind === 'setting' && file.here === undefined && !overwrite
      ? `${file.path} exists only on ${node}; to remove it, add --overwrite`
      : undefined,
  );
  return [...new Set([...skippedFileWarnings(peers.flatMap(({ files }) => files)), ...extra])];
}

function conclude({ peers, others, isComplete }: Differences): Outcome<string> {
  const names = others.filter(({ mustMatch }) => mustMatch).map(({ name }) => name);
  const errors = [
    ...describeFiles(peers, remainingError),
    ...(names.length === 0
      ? []
      : [`the nodes still differ in ${names.join(', ')}; correct this by hand`]),
  ];
  return errors.length === 0 && isComplete ? ok('') : fail(errors);
}

function remainingError(file: FileDifference, node: string): string | undefined {
  const { path, kind, here, resource } = file;
  if (file.isCosmetic || !isCopiedKind(file)) return undefined;
  if (here === undefined)
    return kind === 'shared'
      ? `${path} exists only on ${node}; to remove it, add --overwrite`
      : undefined;
  if (isTypeConflict(file)) return `${path} is a directory on only one node; correct this by hand`;
  return file.isNewerThere
    ? `${path} is newer on ${node}; run this command there, add --overwrite, or list it in local-files of ${resource}`
    : `${path} still differs on ${node}`;
}

async function copyToPeers(shell: CrmShell, copies: readonly PeerDifferences[]): Promise<Outcome> {
  const backup = fileBackupDirectory(shell.io.now());
  const errors: string[] = [];
  for (const { nodes, files } of copies) {
    const copied = await copyFiles(nodes, files, backup);
    if (copied.ok) shell.io.out(`${nodes[1].name}: updated; any replaced files are in ${backup}\n`);
    else errors.push(copied.fault);
  }
  return errors.length === 0 ? ok(undefined) : fail(errors);
}
