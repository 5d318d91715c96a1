/** Interprets what the members have found out about their ability to start each resource. */
import {
  formatAgentName,
  LIVE_MIGRATION,
  PREFLIGHT_FAILED,
  sha256,
  UNKNOWN_DIGEST,
} from '@holdfast/base';
import type { PreflightRecord, StartRecord } from '@holdfast/ipc';
import {
  type Cluster,
  type ClusterResource,
  instanceParameters,
  isDeclaredHarmless,
  metaList,
} from '@holdfast/status';
import type { Obstacle } from './model.ts';
import type { Move } from './services.ts';

/** After one of these problems, a check cannot list all of the resource's files and identities. */
const ENDS_CHECK: ReadonlySet<string> = new Set([
  ...[PREFLIGHT_FAILED, 'agent-refuses', 'storage-unresponsive'],
  ...['engine-unavailable', 'project-unreadable'],
  ...['libvirt-unavailable', 'guest-emulator', 'guest-kvm', 'guest-machine-type'],
]);

/** Returns the node's record of the resource, unless the resource has been reconfigured since. */
export type PreflightLookup = (
  resource: ClusterResource,
  node: string,
) => PreflightRecord | undefined;

export function preflightDigest(value: unknown): string {
  return sha256(JSON.stringify(value)).slice(0, 12);
}

/** Identifies the part of the configuration that determines how the resource starts on the node. */
export function preflightSettings(
  cluster: Cluster,
  resource: ClusterResource,
  node: string,
): string {
  const parameters = instanceParameters(cluster, resource, cluster.nodeByName.get(node));
  const agent = resource.agent && formatAgentName(resource.agent);
  return preflightDigest([agent, [...parameters].sort(), metaList(resource, 'shared-files')]);
}

export function preflightLookup(
  cluster: Cluster,
  records: readonly PreflightRecord[],
): PreflightLookup {
  const byKey = new Map(records.map((each) => [`${each.resource} ${each.node}`, each]));
  return (resource, node) => {
    const found = byKey.get(`${resource.xmlId} ${node}`);
    return (
      found && (found.settings === preflightSettings(cluster, resource, node) ? found : undefined)
    );
  };
}

export function hasPreflightResult(record: Pick<PreflightRecord, 'problems'>): boolean {
  return record.problems.every(
    ({ code, isPartial }) => code !== PREFLIGHT_FAILED || isPartial === true,
  );
}

/** Returns true if the check has ended early, so that the absence of a file from its record means nothing. */
function isPartialPreflight({ problems }: Pick<PreflightRecord, 'problems'>): boolean {
  return problems.some(({ code, isPartial }) => ENDS_CHECK.has(code) && isPartial !== true);
}

type Files = PreflightRecord['files'];

/** Returns the problems that would prevent a start. */
export function startProblems({
  problems,
}: Pick<PreflightRecord, 'problems'>): PreflightRecord['problems'] {
  return problems.filter(({ code }) => code !== LIVE_MIGRATION);
}

/** Like `startProblems`, but without the tests that have no result. */
export function foundProblems(
  record: Pick<PreflightRecord, 'problems'>,
): PreflightRecord['problems'] {
  return startProblems(record).filter(({ code }) => code !== PREFLIGHT_FAILED);
}

/** Returns the files that a start needs and that are known to differ, or to exist on only one of the two nodes. */
export function differingFiles(one: PreflightRecord, other: PreflightRecord): Files {
  return differences(one, other).filter(({ basis }) => basis !== LIVE_MIGRATION);
}

/** Returns the reasons why a live migration to the record's node would fail. A failover restarts the guest anyway. */
export function migrationObstacles(
  record: PreflightRecord,
  records: readonly PreflightRecord[],
): readonly string[] {
  const differing = records
    .filter(({ resource }) => resource === record.resource)
    .flatMap((other) => differences(record, other))
    .filter(({ basis }) => basis === LIVE_MIGRATION)
    .map(({ name }) => `a live migration may fail: ${name} differs between the nodes`);
  const problems = record.problems.filter(({ code }) => code === LIVE_MIGRATION);
  return [...problems.map(({ message }) => message), ...new Set(differing)];
}

function differences(one: PreflightRecord, other: PreflightRecord): Files {
  const find = ({ files }: PreflightRecord, name: string): Files[number] | undefined =>
    files.find((each) => each.name === name);
  const added = other.files.filter(({ name }) => find(one, name) === undefined);
  return [...one.files, ...added].filter((file) => {
    const lacking = added.includes(file) ? one : other;
    const twin = find(lacking, file.name);
    if (file.digest === UNKNOWN_DIGEST) return false;
    if (twin === undefined) return !isPartialPreflight(lacking);
    return ![file.digest, UNKNOWN_DIGEST].includes(twin.digest) && areComparable(file, twin);
  });
}

/** A file in /etc that replaces a package's file is the administrator's, so no update explains the difference. */
function areComparable(one: Files[number], other: Files[number]): boolean {
  return one.basis === other.basis || [one, other].some(({ path }) => path.startsWith('/etc/'));
}

export function preflightObstacles(
  lookup: PreflightLookup,
  { resource, from, to }: Move,
): readonly Obstacle[] {
  const { xmlId } = resource;
  const [source, standby] = [lookup(resource, from), lookup(resource, to)];
  if (standby === undefined || !hasPreflightResult(standby)) return [];
  const subject = `${xmlId} on ${to}`;
  const problems = foundProblems(standby)
    .filter(({ code }) => !isDeclaredHarmless(resource, code))
    .map(({ code, message }) => `${message} (${code})`);
  if (problems.length > 0) {
    const text = `${xmlId} would fail on ${to}: ${problems.join('; ')}`;
    return [
      {
        code: 'preflight',
        subject,
        text,
        fix: `correct this, then run crm resource preflight ${xmlId}`,
      },
    ];
  }
  if (source === undefined || isDeclaredHarmless(resource, 'files-differ')) return [];
  const paths = differingFiles(source, standby)
    .filter(({ mustMatch }) => mustMatch)
    .map(({ name, path }) => path || name);
  const text = `files of ${xmlId} differ between ${from} and ${to}: ${paths.join(', ')}`;
  return paths.length === 0
    ? []
    : [{ code: 'files-differ', subject, text, fix: `see crm resource diff ${xmlId}` }];
}

/** A cleanup does not remove the cause of a failed start, so the failure counts until something has changed. */
export function unrepairedStart(
  lookup: PreflightLookup,
  { resource, task, to }: Move,
): readonly Obstacle[] {
  const code = 'start-failed';
  const standby = lookup(resource, to);
  if (standby === undefined || isDeclaredHarmless(resource, code)) return [];
  return standby.starts
    .filter(
      (each) =>
        each.task === task && each.failure !== null && each.fingerprint === standby.fingerprint,
    )
    .map(({ atMs: sinceMs }) => ({
      code,
      subject: `${resource.xmlId} on ${to}`,
      text: `${resource.xmlId} failed to start on ${to}, and nothing shows that the cause has been removed`,
      fix: `see crm resource log ${resource.xmlId}, and after the repair run crm cluster rehearse`,
      sinceMs,
    }));
}

/** Returns the reason why no earlier start or promotion shows that this one would succeed. */
export function unprovenStart(lookup: PreflightLookup, move: Move): Obstacle | undefined {
  const { resource, task, from, to } = move;
  const { xmlId } = resource;
  const subject = `${xmlId} on ${to}`;
  const [source, standby] = [lookup(resource, from), lookup(resource, to)];
  if (standby === undefined || !isExamined(resource, standby))
    return notExamined(xmlId, to, standby);
  if (source !== undefined && !isExamined(resource, source))
    return notExamined(xmlId, from, source);
  const about = { subject, fix: 'crm cluster rehearse' };
  const verb = task === 'start' ? 'started' : 'promoted';
  const start = standby.starts.find((each) => each.task === task);
  const text = `${xmlId} has not been ${verb} on ${to}`;
  if (start === undefined) return { ...about, code: 'not-started', text };
  if (start.failure !== null)
    return {
      ...about,
      code: 'start-failed',
      text: `${xmlId} failed when it was last ${verb} on ${to} (${start.failure})`,
    };
  const changed = changedRecord(start, standby, source);
  if (changed === undefined) return undefined;
  // A fingerprint also changes if files could not be examined.
  if (hasUnknownFiles(changed)) return notExamined(xmlId, changed.node, changed);
  const hint = areKnownToDiffer(source, standby)
    ? `, and the nodes differ (see crm resource diff ${xmlId})`
    : '';
  return {
    ...about,
    code: 'changed',
    text: `${text} since its parameters or files changed on ${changed.node}${hint}`,
  };
}

/** A running instance needs no proof of a start, but a test such as that of its firewall may have no result. */
export function unexaminedInstance(
  lookup: PreflightLookup,
  resource: ClusterResource,
  node: string,
): readonly Obstacle[] {
  const record = lookup(resource, node);
  return record === undefined || isExamined(resource, record)
    ? []
    : [notExamined(resource.xmlId, node, record)];
}

/** A user can accept that single tests have no result, because some limits apply for good. */
function isExamined(resource: ClusterResource, record: PreflightRecord): boolean {
  return isDeclaredHarmless(resource, PREFLIGHT_FAILED)
    ? hasPreflightResult(record)
    : record.problems.every(({ code }) => code !== PREFLIGHT_FAILED);
}

function areKnownToDiffer(source: PreflightRecord | undefined, standby: PreflightRecord): boolean {
  if (source === undefined || [source, standby].some(hasUnknownFiles)) return false;
  return source.fingerprint !== standby.fingerprint;
}

export function hasUnknownFiles(record: PreflightRecord): boolean {
  return isPartialPreflight(record) || record.files.some(({ digest }) => digest === UNKNOWN_DIGEST);
}

function notExamined(id: string, node: string, record: PreflightRecord | undefined): Obstacle {
  const problem =
    record?.problems.find(({ code }) => code === PREFLIGHT_FAILED) ?? record?.problems[0];
  const why = problem === undefined ? '' : `: ${problem.message}`;
  const text = `${id} has not been examined on ${node}${why}`;
  return {
    code: 'not-examined',
    subject: `${id} on ${node}`,
    text,
    fix: `crm resource preflight ${id}`,
  };
}

/** A change on the active node counts too, because the standby may have missed it. */
function changedRecord(
  { fingerprint, peerFingerprints }: StartRecord,
  standby: PreflightRecord,
  source: PreflightRecord | undefined,
): PreflightRecord | undefined {
  if (fingerprint !== standby.fingerprint) return standby;
  if (source === undefined) return undefined;
  return [fingerprint, ...peerFingerprints].includes(source.fingerprint) ? undefined : source;
}
