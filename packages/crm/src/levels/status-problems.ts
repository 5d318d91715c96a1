/** What is wrong with the cluster, since when, why, and the command that mends it. */
import { type Cluster, type ClusterNode, primitivesOf, topAncestorOf } from '@holdfast/status';
import { explainAbsentNode } from '../explain/absent-node.ts';
import { type Answer, wayOutText } from '../explain/answer.ts';
import { explainDiskTrouble } from '../explain/disk.ts';
import { type ClusterFacts, type Ledger, lostSinceMs, readClusterFacts } from '../explain/facts.ts';
import { explainOpenFence } from '../explain/fence.ts';
import { downLinks, explainDownLink } from '../explain/links.ts';
import { absentNodes, explainNoQuorum } from '../explain/quorum.ts';
import { failureText, findFailedStops } from '../explain/stop.ts';
import type { CrmShell } from '../shell/shell.ts';
import { resourceWarningText } from './resource-warnings.ts';
import type { CrmStatus } from './status-text.ts';
import { isStatusNodeWrong, missingStatusResources, type StatusProblem } from './status-trouble.ts';

export async function findStatusProblems(
  shell: CrmShell,
  status: CrmStatus,
): Promise<readonly StatusProblem[]> {
  const facts = await readClusterFacts(shell, status);
  const { found, cluster } = facts;
  const ledger = facts.ledger();
  const missing = ledger === undefined ? [] : missingProblems(found, ledger);
  const stops = findFailedStops(facts);
  // Where there is no quorum, its answer tells of the absent nodes.
  const told = cluster.quorum.quorate ? [] : absentNodes(facts);
  const nodes = found.nodes.filter((node) => isStatusNodeWrong(node) && !told.includes(node.name));
  const failures = found.failures.filter(
    (failure) =>
      !stops.some(({ resource, node }) => resource === failure.resource && node === failure.node),
  );
  return [
    ...(cluster.quorum.quorate ? [] : [problemOf(explainNoQuorum(facts))]),
    ...nodes.map((node) => nodeProblem(facts, node)),
    ...(cluster.disks ?? []).map(explainDiskTrouble).map(problemOf),
    ...downLinks(facts, cluster.ring.members).map((link) =>
      problemOf(explainDownLink(facts, link)),
    ),
    ...stops.map(problemOf),
    ...joinFailures(missing, failureProblems(failures)),
    ...(cluster.resourceWarnings ?? []).map((warning) => ({
      text: resourceWarningText(warning, facts.now.getTime()),
      sinceMs: warning.sinceMs,
      remedy: null,
    })),
  ];
}

function problemOf({ state, reason, notes, ways, sinceMs }: Answer): StatusProblem {
  const [remedy = null, ...alternatives] = ways.map(wayOutText);
  return { text: `${state}: ${reason}`, sinceMs, remedy, notes, alternatives };
}

function nodeProblem(facts: ClusterFacts, node: ClusterNode): StatusProblem {
  if (node.isUnclean) return problemOf(explainOpenFence(facts, node));
  if (!node.isOnline) return problemOf(explainAbsentNode(facts, node));
  const cause = facts.ledger()?.explainNode(node.name)?.unavailable;
  const text = cause?.text ?? `${node.name} takes nothing`;
  return { text, sinceMs: lostSinceMs(facts, node.name), remedy: cause?.remedy ?? null };
}

type ResourceProblem = StatusProblem & { readonly resource: string };

function missingProblems(found: Cluster, ledger: Ledger): readonly ResourceProblem[] {
  const missing = missingStatusResources(found).filter(({ isRemoved }) => !isRemoved);
  return missing.flatMap((resource) => {
    const answer = ledger.explain(resource.id);
    if (answer === undefined || answer.parts.some(({ next }) => next !== undefined)) return [];
    const held = answer.parts.find(({ stoppedBy }) => stoppedBy.length > 0)?.stoppedBy ?? [];
    const causes = answer.unmanagedBy.length === 0 ? held : answer.unmanagedBy;
    const why = causes.map(({ text }) => text).join('; ');
    const ids = new Set(primitivesOf(resource).map(({ xmlId }) => xmlId));
    return [
      {
        resource: resource.id,
        text: `${resource.id} does not run${why === '' ? '' : `: ${why}`}`,
        sinceMs: lastStopMs(found, ids),
        remedy: answer.wayOut?.commands.join('; ') ?? null,
      },
    ];
  });
}

/** When the last of it was stopped, or has failed to start; null: it has never run. */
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

/** One for each resource and node. */
function failureProblems(failures: Cluster['failures']): readonly ResourceProblem[] {
  const byPlace = new Map(
    failures.map((each) => [`${each.resource.xmlId} ${each.node.name}`, each]),
  );
  return [...byPlace.values()].map(({ resource, node, entry }) => ({
    resource: topAncestorOf(resource).id,
    text: `${entry.operationKey} failed on ${node.name}: ${failureText(entry)}`,
    sinceMs: entry.lastRcChange > 0 ? entry.lastRcChange * 1000 : null,
    remedy: `crm resource cleanup ${resource.xmlId} ${node.name}`,
  }));
}

/** A failure that keeps its resource from running is told with that, and not a second time. */
function joinFailures(
  missing: readonly ResourceProblem[],
  failures: readonly ResourceProblem[],
): readonly StatusProblem[] {
  const isCauseOf = (failure: ResourceProblem, { resource, remedy }: ResourceProblem): boolean =>
    failure.resource === resource && remedy?.includes('crm resource cleanup ') === true;
  return [
    ...missing.map((problem) => ({
      ...problem,
      notes: failures.filter((each) => isCauseOf(each, problem)).map(({ text }) => text),
    })),
    ...failures.filter((each) => !missing.some((problem) => isCauseOf(each, problem))),
  ];
}
