/** Finds the files of resources in which the other nodes differ from this one. */
import { isDeepStrictEqual } from 'node:util';
import { fail, isBelow, ok, type Result } from '@holdfast/base';
import type { PreflightRecord, ServiceFile } from '@holdfast/ipc';
import { hasUnknownFiles } from '@holdfast/readiness';
import { type CrmShell, printShellWarning } from '../../../core/shell.ts';
import type { FileNodes } from '../../../host/files/changes.ts';
import { findFilePeers } from '../../../host/files/operations.ts';
import { type FileScope, readFileScope, readServiceFiles } from '../../../host/files/scope.ts';
import { type Comparison, compareServiceFiles } from '../../../host/files/service-files.ts';
import type { Conversations } from '../../../host/member-command.ts';
import { filesDifferingFrom, runPreflight, selectPrimitives } from './results.ts';

export type PeerDifferences = Comparison & { readonly nodes: FileNodes; readonly scope: FileScope };

/** A difference that the listed files do not explain, such as a program or the ID of a user. */
type OtherDifference = PreflightRecord['files'][number] & { readonly resource: string };

export type Differences = {
  readonly peers: readonly PeerDifferences[];
  readonly others: readonly OtherDifference[];
  /** The results of the preflight, whose digests were compared. */
  readonly records: readonly PreflightRecord[];
  /** False if a node was not examined, or only in part. */
  readonly isComplete: boolean;
};

type FileList = {
  readonly files: readonly ServiceFile[];
  /** Equal units may be in different directories, or have different descriptions. */
  readonly equalUnits: readonly string[];
  readonly gaps: readonly string[];
};

export type DifferenceQuery = {
  readonly ids: readonly string[];
  readonly conversations: Conversations;
  readonly only?: readonly string[];
  /**
   * The differences that a copy has left, with the records from before it. Only the destinations are examined again,
   * and the files are compared only if the list of them has changed.
   */
  readonly remaining?: Pick<Differences, 'peers' | 'records'>;
};

type Selection = Omit<DifferenceQuery, 'ids'> & {
  readonly resources: readonly string[] | undefined;
  readonly only: readonly string[];
  readonly absent: readonly string[];
};

export async function findDifferences(
  shell: CrmShell,
  { ids, only = [], ...query }: DifferenceQuery,
): Promise<Result<Differences, string>> {
  const resources = await selectPrimitives(shell, ids);
  if (!resources.ok) return fail(resources.fault.message);
  const results = await examineNodes(shell, resources.value, query.remaining);
  if (!results.ok) return fail(results.fault.message);
  const { records, unanswered } = results.value;
  const differing = differingDigests(records);
  const partial = records.filter(hasUnknownFiles);
  for (const { resource, node, problems, unknown } of partial)
    printShellWarning(
      shell,
      `${resource} was not examined completely on ${node}: ${problems[0]?.message ?? unknown[0] ?? 'a file is unreadable'}`,
    );
  const selection = {
    resources: resources.value,
    only,
    absent: unanswered.map(({ node }) => node),
    ...query,
  };
  const peers = await compareWithPeers(shell, records, selection);
  if (!peers.ok) return peers;
  const { compared, files, gaps } = peers.value;
  for (const gap of gaps) printShellWarning(shell, gap);
  const explained = files
    .filter(({ path }) =>
      compared.some((peer) => peer.files.some((each) => isBelow(path, each.path))),
    )
    .map(({ source }) => source);
  return ok({
    peers: compared,
    records,
    others:
      only.length > 0
        ? []
        : differing.filter(({ path }) => !explained.includes(path.replace(/\/+$/, ''))),
    isComplete: unanswered.length + partial.length + gaps.length === 0,
  });
}

async function examineNodes(
  shell: CrmShell,
  resources: Selection['resources'],
  remaining: DifferenceQuery['remaining'],
): ReturnType<typeof runPreflight> {
  if (remaining === undefined) return runPreflight(shell, resources);
  const changed = remaining.peers.map(({ nodes }) => nodes[1].name);
  const results = await runPreflight(shell, resources, changed);
  if (!results.ok) return results;
  const kept = remaining.records.filter(({ node }) => !changed.includes(node));
  return ok({ ...results.value, records: [...kept, ...results.value.records] });
}

function differingDigests(records: readonly PreflightRecord[]): readonly OtherDifference[] {
  const all = records.flatMap((record) =>
    filesDifferingFrom(record, records).map((file) => {
      const { resource } = record;
      const isOneSided = records.some(
        (each) => each.resource === resource && each.files.every(({ name }) => name !== file.name),
      );
      return { ...file, resource, name: isOneSided ? `the use of ${file.name}` : file.name };
    }),
  );
  return [...new Map(all.map((each) => [`${each.name} ${each.path}`, each])).values()];
}

async function compareWithPeers(
  shell: CrmShell,
  records: readonly PreflightRecord[],
  selection: Selection,
): Promise<Result<FileList & { compared: readonly PeerDifferences[] }, string>> {
  const { only, remaining: { peers = [] } = {} } = selection;
  const listed = await listFilesToCompare(shell, records, selection);
  if (!listed.ok) return listed;
  const { files } = listed.value;
  const unknown = only.find((top) =>
    files.every((file) =>
      [file.path, file.source].every((path) => !isBelow(top, path) && !isBelow(path, top)),
    ),
  );
  if (unknown !== undefined)
    return fail(`--only ${unknown}: no resource is known to use it; list it in shared-files`);
  if (files.length === 0) return ok({ ...listed.value, compared: [] });
  const isKnown = isDeepStrictEqual(files, peers[0]?.scope.files);
  const compared = isKnown ? ok(peers) : await compareListed(shell, listed.value, selection);
  return compared.ok ? ok({ ...listed.value, compared: compared.value }) : compared;
}

async function compareListed(
  shell: CrmShell,
  { files, equalUnits }: FileList,
  { resources, only, absent, conversations }: Selection,
): Promise<Result<readonly PeerDifferences[], string>> {
  const scope = await readFileScope(shell, files);
  if (!scope.ok) return scope;
  const peers = await findFilePeers(shell, absent, { resources, conversations });
  if (!peers.ok) return peers;
  const compared: PeerDifferences[] = [];
  for (const nodes of peers.value) {
    const found = await compareServiceFiles(nodes, scope.value, only);
    if (!found.ok) return found;
    const unequal = found.value.files.filter(
      ({ kind, source }) => kind === 'local' || !equalUnits.includes(source),
    );
    compared.push({ ...found.value, nodes, scope: scope.value, files: unequal });
  }
  return ok(compared);
}

async function listFilesToCompare(
  shell: CrmShell,
  records: readonly PreflightRecord[],
  { resources, only, absent }: Selection,
): Promise<Result<FileList, string>> {
  const differing = differingDigests(records).filter(({ path }) => path.startsWith('/'));
  if (process.geteuid?.() !== 0)
    return differing.length + only.length === 0
      ? ok({ files: [], equalUnits: [], gaps: [] })
      : fail('this command requires root; run it with sudo');
  const list = await readServiceFiles(shell, resources);
  if (!list.ok) return list;
  const { files, gaps } = list.value;
  const equalUnits = records
    .filter(
      (record) =>
        !records.some((each) => each.resource === record.resource && hasUnknownFiles(each)),
    )
    .flatMap((record) => record.files)
    .filter(
      ({ path }) => path.includes('/systemd/') && differing.every((each) => each.path !== path),
    )
    .map(({ path }) => path);
  // A member whose list is missing has reported only digests.
  const unlisted = differing
    .filter(({ path, mustMatch }) => mustMatch && files.every(({ source }) => source !== path))
    .filter(() => files.length === 0 || gaps.length > 0)
    .map(
      ({ resource, path }) =>
        ({ node: '', resource, path, source: path, kind: 'shared', isIndirect: false }) as const,
    );
  // A resource that is stopped or needs no failover is included only on request.
  const isNamed = resources !== undefined || only.length > 0;
  const wanted = files
    .filter(({ resource }) => isNamed || records.some((each) => each.resource === resource))
    .filter(
      ({ kind, source }) => kind !== 'program' || differing.some(({ path }) => path === source),
    );
  const texts = gaps
    .filter(({ node }) => !absent.includes(node) && only.length === 0)
    .map(
      ({ node, resource = 'the resources', reason }) =>
        `the list of the files of ${resource} is incomplete on ${node}: ${reason}`,
    );
  return ok({ files: [...wanted, ...unlisted], equalUnits, gaps: texts });
}
