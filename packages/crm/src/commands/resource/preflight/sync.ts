/** `crm resource sync-files`: copies the files of resources from this node to the others. */
import { lstatSync } from 'node:fs';
import { resolve } from 'node:path';
import { fail, isBelow, ok, type Result, shellLine } from '@holdfast/base';
import { CLUSTER_SUBJECT } from '@holdfast/crm-status';
import { type Outcome, type PlanOutcome } from '../../../change/plan.ts';
import type { CrmShell } from '../../../core/shell.ts';
import { changeText } from '../../../host/files/changes.ts';
import { copyFiles, findSizeError } from '../../../host/files/copy.ts';
import { readIdentities } from '../../../host/files/identities.ts';
import { fileBackupDirectory } from '../../../host/files/requests.ts';
import { afterCopyOf } from '../../../host/files/scope.ts';
import {
  type HeldFile,
  holdText,
  mayBeReplaced,
  OVERWRITTEN,
  selectCopies,
  type Selection,
} from '../../../host/files/selection.ts';
import type { Conversations } from '../../../host/member-command.ts';
import {
  type DifferenceQuery,
  type Differences,
  findDifferences,
  type PeerDifferences,
} from './differences.ts';

type SyncInput = {
  readonly resource: readonly string[];
  readonly only: readonly string[];
  readonly overwrite: boolean;
  readonly delete: boolean;
};

type PeerPlan = PeerDifferences & Selection;
type SyncPlan = Omit<Differences, 'peers'> & { readonly peers: readonly PeerPlan[] };

/** The cluster may have any size, a node may be down, and files that still differ are a finding. */
export async function planFileSync(
  shell: CrmShell,
  conversations: Conversations,
  input: SyncInput,
): Promise<PlanOutcome> {
  const { resource: ids } = input;
  const query = { ids, conversations, only: input.only.map((path) => resolve(path)) };
  const found = await selectFiles(shell, query, input);
  if (!found.ok) return found;
  const { peers } = found.value;
  const missing = query.only.find((path) => isMissing(peers, path));
  if (missing !== undefined)
    return fail(`${shellLine('--only', missing)}: no such file or directory`);
  const errors = peers.flatMap(findObstacles);
  if (errors.length > 0) return fail(errors);
  const command = shellLine('crm', 'resource', 'sync-files', ...ids);
  const change = {
    kind: 'resource sync-files',
    subject: ids.join(' ') || CLUSTER_SUBJECT,
    command,
  };
  const warnings = [...new Set(peers.flatMap((peer) => listWarnings(peer, input)))];
  const details = peers.flatMap(({ nodes, copies }) =>
    copies.map((file) => `${nodes[1].name}: ${changeText(file)}`),
  );
  if (details.length === 0) {
    const result = conclude(found.value, peers, input);
    const isEqual = result.ok && warnings.length === 0;
    const text = isEqual ? 'No file needs to be copied.\n' : 'No file was copied.\n';
    return ok({ change, steps: [], text, warnings, finish: () => Promise.resolve(result) });
  }
  return ok({
    change,
    steps: [{ title: 'copy the files', details, run: () => copyToPeers(shell, peers) }],
    text: `${details.join('\n')}\n`,
    summary: ['Copy the files of this node:', ...details],
    warnings,
    question: 'Make these changes?',
    finish: async () => {
      const after = await selectAfterCopy(shell, query, input, found.value);
      return after.ok ? conclude(after.value, peers, input) : after;
    },
  });
}

function isMissing(peers: readonly PeerPlan[], path: string): boolean {
  return (
    lstatSync(path, { throwIfNoEntry: false }) === undefined &&
    peers.every(({ files }) => files.every((each) => !isBelow(path, each.path)))
  );
}

/**
 * The destination has verified the copies, and the preflight compares the digests of all trees, so the files are listed
 * again only if something is unexpected. 0.6.0 verifies less, and a copy to it is recorded by this comparison.
 */
async function selectAfterCopy(
  shell: CrmShell,
  query: DifferenceQuery,
  input: SyncInput,
  before: SyncPlan,
): Promise<Result<SyncPlan, string>> {
  if (before.isComplete && before.peers.every((peer) => !peer.hasOldRelease)) {
    const peers = before.peers.map((peer) => ({ ...peer, files: peer.held }));
    const after = await selectFiles(shell, { ...query, remaining: { ...before, peers } }, input);
    const known = before.others.map(({ name }) => name);
    if (after.ok && after.value.others.every(({ name }) => known.includes(name))) return after;
  }
  return selectFiles(shell, query, input);
}

async function selectFiles(
  shell: CrmShell,
  query: DifferenceQuery,
  input: SyncInput,
): Promise<Result<SyncPlan, string>> {
  const found = await findDifferences(shell, query);
  if (!found.ok) return found;
  const overruled = input.overwrite ? OVERWRITTEN : input.delete ? (['deleted'] as const) : [];
  const peers: PeerPlan[] = [];
  for (const peer of found.value.peers) {
    const identities = await readIdentities(shell, peer.nodes);
    peers.push({ ...peer, ...selectCopies(peer.files, { identities, overruled }) });
  }
  return ok({ ...found.value, peers });
}

function findObstacles({ nodes, copies, held }: PeerPlan): readonly string[] {
  const renamed = held
    .filter((file) => mayBeReplaced(file, copies))
    .map(
      ({ path, resource }) =>
        `${path} exists only on ${nodes[1].name}, and could conflict with a new file, so nothing was copied; to remove it, add --delete, or else list it in local-files of ${resource}`,
    );
  return [renamed, findSizeError(copies) ?? []].flat();
}

/** A setting that has differed from the start is not a failure, unless the user has edited it or asked for it. */
function isFailure({ reason, kind, here }: HeldFile, { only }: SyncInput): boolean {
  if (kind !== 'setting') return kind === 'shared';
  return here !== undefined && (reason !== 'as-found' || only.length > 0);
}

function listWarnings(peer: PeerPlan, input: SyncInput): readonly string[] {
  const { nodes, held, copies, scope, hasOldRelease } = peer;
  const { tests, databases } = afterCopyOf(scope, copies);
  return [
    ...peer.warnings,
    ...held.flatMap((file) => (isFailure(file, input) ? [] : (holdText(file, nodes) ?? []))),
    ...(hasOldRelease && tests.length + databases.length > 0
      ? [
          `${nodes[1].name} has an older release, which neither tests the files nor reloads a database`,
        ]
      : []),
  ];
}

function conclude(now: SyncPlan, planned: readonly PeerPlan[], input: SyncInput): Outcome<string> {
  const names = now.others.filter(({ mustMatch }) => mustMatch).map(({ name }) => name);
  const errors = [
    ...planned.flatMap(({ nodes, held }) =>
      held.flatMap((file) => (isFailure(file, input) ? (holdText(file, nodes) ?? []) : [])),
    ),
    ...now.peers.flatMap(({ nodes, copies }) =>
      copies.map(({ path }) => `${path} still differs on ${nodes[1].name}`),
    ),
    ...(names.length === 0
      ? []
      : [`the nodes still differ in ${names.join(', ')}; correct this by hand`]),
  ];
  return errors.length === 0 && now.isComplete ? ok('') : fail(errors);
}

async function copyToPeers(shell: CrmShell, peers: readonly PeerPlan[]): Promise<Outcome> {
  const backup = fileBackupDirectory(shell.io.now());
  const errors: string[] = [];
  for (const { nodes, scope, copies, hasOldRelease } of peers) {
    if (copies.length === 0) continue;
    const copied = await copyFiles(nodes, copies, backup, {
      ...afterCopyOf(scope, copies),
      hasOldRelease,
      isRecorded: !hasOldRelease,
    });
    const users = [...new Set(copies.flatMap((each) => each.users))];
    const reloads = users.flatMap((id) => scope.traits.get(id)?.reloadAdvice ?? []);
    const lines = copied.ok
      ? [`updated; any replaced files are in ${backup}`, ...copied.value, ...reloads]
      : [];
    for (const line of lines) shell.io.out(`${nodes[1].name}: ${line}\n`);
    if (!copied.ok) errors.push(copied.fault);
  }
  return errors.length === 0 ? ok(undefined) : fail(errors);
}
