/** Explains the findings, each with its start time, its cause and the command that fixes it. */
import { PATCH_KIND } from '@holdfast/findings';
import type { Finding } from '@holdfast/ipc';
import { afterFixText, explainedFailureText } from '@holdfast/scheduler';
import {
  type Cluster,
  type ClusterNode,
  type DownService,
  downServices,
  downServiceText,
  failedOperationName,
  isResourceActive,
  primitivesOf,
  resourceFailureText,
  topAncestorOf,
} from '@holdfast/status';
import { EXPLAINED_CODES } from '../findings-text.ts';
import { failurePolicyNotes } from '../failure-policy.ts';
import { isStatusNodeWrong, type StatusProblem } from '../problem-detection.ts';
import { explainAbsentNode } from './absent-node.ts';
import { type Answer, wayOutText } from './explanation.ts';
import { explainDiskTrouble } from './disk.ts';
import { type ClusterFacts, type Ledger, lostSinceMs } from './facts.ts';
import { explainOpenFence } from './fence.ts';
import { downLinks, explainDownLink, explainSilentMember } from './links.ts';
import { absentNodes, explainNoQuorum } from './quorum.ts';
import { findFailedStops } from './stop.ts';

type Topic = keyof typeof EXPLAINED_CODES;
type Explainer = (
  facts: ClusterFacts,
  findings: readonly Finding[],
  all: readonly Finding[],
) => readonly StatusProblem[];

const EXPLAINERS: Readonly<Record<Topic, Explainer>> = {
  silence: (facts, findings) =>
    subjectsOf(findings).map((name) => problemOf(explainSilentMember(facts, name))),
  quorum: (facts) => [problemOf(explainNoQuorum(facts))],
  nodes: (facts, findings) => {
    // If there is no quorum, the quorum explanation already covers the absent nodes.
    const covered = facts.cluster.quorum.quorate ? [] : absentNodes(facts);
    return facts.found.nodes
      .filter((node) => isStatusNodeWrong(node) && !covered.includes(node.name))
      .map((node) => patchProblem(findings, node) ?? nodeProblem(facts, node));
  },
  disks: ({ cluster: { disks } }) => disks.map(explainDiskTrouble).map(problemOf),
  links: (facts, findings) =>
    downLinks(facts, subjectsOf(findings)).map((link) => problemOf(explainDownLink(facts, link))),
  resources: (facts, _, all) => resourceProblems(facts, all),
  restarts: (_, findings) =>
    findings.map(({ text, subject }) => ({
      ...{ text, sinceMs: null, remedy: null },
      notes: [`to see its output: crm resource log ${subject.replace(/:\d+$/, '')}`],
    })),
  alerts: (_, findings) =>
    findings.map(({ text, sinceMs, fix: remedy }) => ({
      text,
      sinceMs,
      remedy,
      ...(remedy !== null && { advice: afterFixText(remedy) }),
    })),
};

export function statusProblems(
  facts: ClusterFacts,
  all: readonly Finding[],
): readonly StatusProblem[] {
  const explained = Object.entries(EXPLAINERS).flatMap(([topic, explain]) => {
    const codes: readonly string[] = EXPLAINED_CODES[topic as Topic];
    const findings = all.filter(({ code }) => codes.includes(code));
    return findings.length === 0 ? [] : explain(facts, findings, all);
  });
  const warnings = all.filter(({ agentCode }) => agentCode !== undefined);
  return [
    ...explained,
    ...warnings.map(({ text, sinceMs, fix }) => ({ text, sinceMs, remedy: fix })),
  ];
}

function subjectsOf(findings: readonly Finding[]): readonly string[] {
  return findings.map(({ subject }) => subject);
}

function resourceProblems(
  facts: ClusterFacts,
  findings: readonly Finding[],
): readonly StatusProblem[] {
  const { found } = facts;
  const ledger = facts.ledger();
  const missing = ledger === undefined ? [] : missingProblems(found, ledger);
  const stops = findFailedStops(facts);
  const failures = found.failures.filter(
    (failure) =>
      !stops.some(({ resource, node }) => resource === failure.resource && node === failure.node),
  );
  const recovering = [
    ...subjectsOf(findings.filter(({ code }) => code === 'check-failed')),
    ...downServices(found).flatMap(({ id, resource }) =>
      resource.isManaged && resource.agent?.class !== 'stonith' ? id : [],
    ),
  ];
  return [
    ...stops.map(problemOf),
    ...withPolicyNotes(facts, joinFailures(missing, failureProblems(failures, recovering))),
  ];
}

function problemOf({ state, reason, notes, ways, sinceMs }: Answer): StatusProblem {
  const [remedy = null, ...alternatives] = ways.map(wayOutText);
  return { text: `${state}: ${reason}`, sinceMs, remedy, notes, alternatives };
}

/** The explanation of an absent node does not know that a patch is rebooting it. */
function patchProblem(
  findings: readonly Finding[],
  { name }: ClusterNode,
): StatusProblem | undefined {
  const own = findings.find(({ subject, change }) => subject === name && change === PATCH_KIND);
  return own && { text: own.text, sinceMs: null, remedy: own.fix };
}

function nodeProblem(facts: ClusterFacts, node: ClusterNode): StatusProblem {
  if (node.isUnclean) return problemOf(explainOpenFence(facts, node));
  if (!node.isOnline) return problemOf(explainAbsentNode(facts, node));
  const cause = facts.ledger()?.explainNode(node.name)?.unavailable;
  const text = cause?.text ?? `${node.name} cannot run resources`;
  return { text, sinceMs: lostSinceMs(facts, node.name), remedy: cause?.remedy ?? null };
}

type ResourceProblem = StatusProblem & {
  readonly resource: string;
  readonly clearsFailures?: boolean;
};

/** Explains the first outage of each top-level resource. Failures and lost nodes are problems of their own. */
function missingProblems(found: Cluster, ledger: Ledger): readonly ResourceProblem[] {
  return withoutStandbyDevices(downServices(found), ledger)
    .filter(({ top }, index, all) => all[index - 1]?.top !== top)
    .flatMap((service) => {
      if (service.reason === 'stopped') return stoppedProblem(found, ledger, service) ?? [];
      if (service.reason !== 'unpromoted') return [];
      const { id } = service.top;
      const notes = [`to see why: crm explain ${id}`];
      return { resource: id, text: downServiceText(service), sinceMs: null, remedy: null, notes };
    });
}

/**
 * Omits the fence devices that only a standby keeps from running, if a service is down too. Any node would do for a
 * device, so its fix could name a node that cannot run the service.
 */
function withoutStandbyDevices(
  down: readonly DownService[],
  ledger: Ledger,
): readonly DownService[] {
  const isDevice = ({ resource }: DownService): boolean => resource.agent?.class === 'stonith';
  const awaitsNode = ({ id }: DownService): boolean => {
    const causes = ledger.explain(id)?.parts.flatMap(({ stoppedBy }) => stoppedBy) ?? [];
    return (
      causes.length > 0 &&
      causes.every(
        ({ statement }) => statement.kind === 'node-state' && statement.state === 'standby',
      )
    );
  };
  return down.every(isDevice) ? down : down.filter((each) => !isDevice(each) || !awaitsNode(each));
}

/** Returns undefined if the cluster is about to start the service. */
function stoppedProblem(
  found: Cluster,
  ledger: Ledger,
  service: DownService,
): ResourceProblem | undefined {
  const { top, reason } = service;
  const resource = isResourceActive(top) ? service.resource : top;
  const id = resource.xmlId;
  const answer = ledger.explain(id);
  if (answer === undefined || answer.parts.some(({ next }) => next !== undefined)) return undefined;
  const held = answer.parts.find(({ stoppedBy }) => stoppedBy.length > 0)?.stoppedBy ?? [];
  const causes = answer.unmanagedBy.length === 0 ? held : answer.unmanagedBy;
  const why = causes.map(({ text }) => text).join('; ');
  return {
    resource: top.id,
    text: `${downServiceText({ id, reason })}${why === '' ? '' : `: ${why}`}`,
    sinceMs: lastStopMs(found, new Set(primitivesOf(resource).map(({ xmlId }) => xmlId))),
    ...remedyOf(found, answer),
  };
}

function remedyOf(
  found: Cluster,
  { failures, wayOut }: NonNullable<ReturnType<Ledger['explain']>>,
): Omit<ResourceProblem, 'resource' | 'text' | 'sinceMs'> {
  if (wayOut === undefined) return { remedy: null, notes: [] };
  const remedy = wayOut.commands.join('; ');
  if (!wayOut.hasCleanup)
    return wayOut.isEnough
      ? { remedy, notes: [] }
      : { remedy: null, notes: [`a first step: ${remedy}`] };
  return {
    remedy,
    clearsFailures: true,
    notes: failures.map((each) => {
      const failure = found.failures.find(({ entry }) => entry.operationKey === each.operationKey);
      return explainedFailureText(
        failure === undefined ? each : { ...each, operationKey: failedOperationName(failure) },
      );
    }),
    ...(failures.some(({ hasReason }) => hasReason) && { advice: afterFixText(remedy) }),
  };
}

/** Returns the time of the latest stop or failed start of these primitives, or null if they have never run. */
function lastStopMs({ cib }: Cluster, ids: ReadonlySet<string>): number | null {
  const times = cib.status.nodes
    .flatMap(({ history }) => history)
    .filter(({ resource }) => ids.has(resource.replace(/:\d+$/, '')))
    .flatMap(({ ops }) => ops)
    .filter(({ task }) => task === 'stop' || task === 'start')
    .map(({ lastRcChange }) => lastRcChange * 1000);
  const last = Math.max(0, ...times);
  return last === 0 ? null : last;
}

/** Returns one problem per resource and node. A cleanup is not advised during a recovery, which it would reset. */
function failureProblems(
  failures: Cluster['failures'],
  recovering: readonly string[],
): readonly ResourceProblem[] {
  const latest = [
    ...new Map(failures.map((each) => [`${each.resource.xmlId} ${each.node.name}`, each])).values(),
  ];
  return latest.map((failure) => {
    const { resource, node, entry } = failure;
    const isOnlyNode = latest.filter((each) => each.resource.xmlId === resource.xmlId).length === 1;
    const remedy = `crm resource cleanup ${resource.xmlId}${isOnlyNode ? ` ${node.name}` : ''}`;
    return {
      resource: topAncestorOf(resource).id,
      text: resourceFailureText(failure),
      sinceMs: entry.lastRcChange > 0 ? entry.lastRcChange * 1000 : null,
      ...(recovering.includes(resource.xmlId)
        ? { remedy: null, notes: ['to see what happens next: crm status services'] }
        : { remedy, ...(entry.exitReason !== '' && { advice: afterFixText(remedy) }) }),
    };
  });
}

/**
 * A failure that prevents its resource from running is reported as part of that resource's problem, not as a separate
 * one.
 */
function joinFailures(
  missing: readonly ResourceProblem[],
  failures: readonly ResourceProblem[],
): readonly ResourceProblem[] {
  const explained = missing.filter((each) => each.clearsFailures).map(({ resource }) => resource);
  return [...missing, ...failures.filter(({ resource }) => !explained.includes(resource))];
}

/** Adds the next attempts and the suggested settings to the first problem of each resource. */
function withPolicyNotes(
  facts: ClusterFacts,
  problems: readonly ResourceProblem[],
): readonly StatusProblem[] {
  return problems.map((problem) => {
    if (problems.find(({ resource }) => resource === problem.resource) !== problem) return problem;
    const resources = facts.found.resources.filter(({ id }) => id === problem.resource);
    const notes = failurePolicyNotes(facts, resources);
    return notes.length === 0
      ? problem
      : { ...problem, notes: [...(problem.notes ?? []), ...notes] };
  });
}
