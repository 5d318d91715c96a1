/** Finds, over ssh, the individual files behind the digests in which the nodes differ. */
import { fail, isLeftoverFile, ok, type Result } from '@holdfast/base';
import type { PreflightRecord } from '@holdfast/ipc';
import { hasPreflightResult, hasUnknownFiles } from '@holdfast/readiness';
import { type CrmShell, printShellWarning } from '../../../core/shell.ts';
import { type ClusterHost, findClusterHosts, onClusterHosts } from '../../../host/cluster-hosts.ts';
import { runScript } from '../../../change/nodes.ts';
import { filesDifferingFrom, runPreflight } from './results.ts';

export type FileVersion = {
  readonly digest: string;
  readonly modifiedAt: number;
  readonly mode: string;
  readonly owner: string;
  /** The target of a symbolic link, or an empty string for a regular file. */
  readonly link: string;
};

export type FileDifference = {
  readonly host: ClusterHost;
  readonly path: string;
  readonly here: FileVersion | undefined;
  readonly there: FileVersion | undefined;
};

type Differences = {
  readonly files: readonly FileDifference[];
  /** The differences that `files` does not explain, such as the ID of a user. */
  readonly others: readonly string[];
  /** False if a node was not examined, or only in part. */
  readonly isComplete: boolean;
};

/** Stays on one filesystem and follows no links within a directory, because they may lead to the cluster's volumes. */
const LIST_FILES = String.raw`for path; do
  [ ! -e "$path" ] || find -H "$path" -xdev -type f -printf '%T@/%m/%u:%g/\0' -exec sha256sum --zero {} ';' \
    -o -type l -printf '%T@/%m/%u:%g/%l\0link  %p\0' || exit
done`;
/** Each node may have its own key, whose contents are not displayed. */
const PRIVATE_KEY = /\.key$|key\.pem$|\/private\//;
const LISTED_FILE = /([^/]+)\/(\d+)\/([^/]+)\/([^\0]*)\0(\w+) {2}([^\0]+)\0/g;

export async function findDifferences(
  shell: CrmShell,
  ids: readonly string[],
  scope: 'all' | 'must-match',
): Promise<Result<Differences, string>> {
  const results = await runPreflight(shell, ids);
  if (!results.ok) return fail(results.fault.message);
  const { records, unanswered } = results.value;
  const differing = records
    .flatMap((record) =>
      filesDifferingFrom(record, records).map((file) => ({
        ...file,
        isOneSided: isUnusedSomewhere(file.name, record, records),
      })),
    )
    .filter(({ mustMatch }) => mustMatch || scope === 'all');
  const partial = records.filter(hasUnknownFiles);
  for (const { resource, node, problems, unknown } of partial)
    printShellWarning(
      shell,
      `${resource} was not examined completely on ${node}: ${problems[0]?.message ?? unknown[0] ?? 'a file is unreadable'}`,
    );
  const paths = new Set(
    [...differing, ...filesOfPeers(partial, records)]
      .filter(({ mustMatch }) => mustMatch || scope === 'all')
      .filter(({ path, mustMatch }) => mustMatch || !PRIVATE_KEY.test(path))
      .map(({ path }) => path)
      .filter((path) => path.startsWith('/')),
  );
  const files =
    paths.size === 0
      ? ok([])
      : await compareFiles(
          shell,
          [...paths],
          records.map(({ node }) => node),
        );
  if (!files.ok) return files;
  const others = differing
    .filter(
      ({ path }) => !paths.has(path) || !files.value.some((each) => each.path.startsWith(path)),
    )
    .map(({ name, isOneSided }) => (isOneSided ? `the use of ${name}` : name));
  return ok({
    files: files.value,
    others: [...new Set(others)],
    isComplete: unanswered.length + partial.length === 0,
  });
}

/** A missing file may be the reason why a check has ended early, so the files of the other nodes are compared directly. */
function filesOfPeers(
  partial: readonly PreflightRecord[],
  records: readonly PreflightRecord[],
): PreflightRecord['files'] {
  return partial.filter(hasPreflightResult).flatMap(({ resource, files: listed }) =>
    records
      .filter((each) => each.resource === resource && !partial.includes(each))
      .flatMap(({ files }) => files)
      .filter(({ name }) => listed.every((each) => each.name !== name)),
  );
}

function isUnusedSomewhere(
  name: string,
  { resource }: PreflightRecord,
  records: readonly PreflightRecord[],
): boolean {
  return records.some(
    (each) => each.resource === resource && each.files.every((file) => file.name !== name),
  );
}

/** A leftover counts only if it is itself one of the compared paths. */
function isCompared(path: string, tops: readonly string[]): boolean {
  return tops.some(
    (top) => path.startsWith(top) && !path.slice(top.length).split('/').some(isLeftoverFile),
  );
}

async function compareFiles(
  shell: CrmShell,
  paths: readonly string[],
  nodes: readonly string[],
): Promise<Result<readonly FileDifference[], string>> {
  if (process.geteuid?.() !== 0) return fail('this command requires root; run it with sudo');
  const hosts = await findClusterHosts(shell, nodes);
  if (!hosts.ok) return hosts;
  const answers = await onClusterHosts(shell, hosts.value, (access, host) =>
    runScript({ ...host, access }, LIST_FILES, { args: paths }),
  );
  const listings = [];
  for (const { host, answer } of answers) {
    if (!answer.ok) return answer;
    listings.push({ host, files: parseListing(answer.value) });
  }
  const own = listings.find(({ host }) => host.isLocal)?.files;
  if (own === undefined)
    return fail(`run this command on ${hosts.value.map(({ name }) => name).join(' or ')}`);
  return ok(
    listings.flatMap(({ host, files }) =>
      [...new Set([...own.keys(), ...files.keys()])]
        .filter((path) => isCompared(path, paths))
        .sort()
        .map((path) => ({ host, path, here: own.get(path), there: files.get(path) }))
        .filter(({ here, there }) => here?.digest !== there?.digest || here?.link !== there?.link),
    ),
  );
}

function parseListing(text: string): ReadonlyMap<string, FileVersion> {
  return new Map(
    [...text.matchAll(LISTED_FILE)].map(
      ([, time, mode = '', owner = '', link = '', digest = '', path = '']) => [
        path,
        { digest, modifiedAt: Number(time), mode, owner, link },
      ],
    ),
  );
}
