/** Implements `crm explain stop`, which shows why a resource has not stopped or a node has not left. */
import { formatDuration, milliseconds } from '@holdfast/base';
import {
  type ClusterNode,
  type ClusterResource,
  type FailedOperation,
  failedOperationText,
  isFencingWithheld,
  primitivesOf,
  topAncestorOf,
} from '@holdfast/status';
import { type Answer, type FullAnswer, namesText, secondsText, wayOut } from './explanation.ts';
import type { ClusterFacts } from './facts.ts';
import { explainOpenFence } from './fence.ts';

export type BlockedStop = Answer & {
  readonly resource: ClusterResource;
  readonly node: ClusterNode;
};

/** Explains the blocked stops of the resource or node `name`, or all blocked stops if no name is given. */
export function explainStop(facts: ClusterFacts, name: string | undefined): FullAnswer {
  const stops = findBlockedStops(facts).filter(
    (stop) => name === undefined || isStopOf(stop, name),
  );
  const [first, ...others] = stops;
  const leaving = facts.found.nodes.find(
    (node) =>
      node.isLeaving &&
      node.isOnline &&
      (first === undefined ? (name ?? node.name) === node.name : first.node === node),
  );
  const answer = first ?? explainUnblocked(facts, name, leaving);
  const more = others.map(({ resource, node }) => `${resource.id} on ${node.name}`);
  const { state, reason, ways, sinceMs } = answer;
  return {
    ...{ state, reason, ways, sinceMs },
    notes: [
      ...answer.notes,
      ...(leaving === undefined || first === undefined ? [] : [describeHeldLeave(facts, leaving)]),
      ...(more.length === 0 ? [] : [`also not stopped: ${namesText(more)}`]),
    ],
    record: stops.map((stop) => `${stop.state}: ${stop.reason}`),
    facts: {
      stops: stops.map((stop) => ({
        resource: stop.resource.id,
        node: stop.node.name,
        reason: stop.reason,
      })),
      leaving: leaving?.name ?? null,
    },
  };
}

export function isStopOf({ resource, node }: BlockedStop, name: string): boolean {
  if (node.name === name) return true;
  for (let part: ClusterResource | undefined = resource; part !== undefined; part = part.parent)
    if (part.id === name || part.xmlId === name) return true;
  return false;
}

/** Returns the blocked stops, with failed ones first because the others may only be waiting for them. */
export function findBlockedStops(facts: ClusterFacts): readonly BlockedStop[] {
  const failed = findFailedStops(facts);
  const active = facts.found.resources
    .flatMap(primitivesOf)
    .filter((part) => part.active.length > 0 && !failed.some(({ resource }) => resource === part));
  return [
    ...failed,
    ...active.flatMap((part) =>
      part.active.flatMap((node) => explainHeldStop(facts, part, node, failed)),
    ),
  ];
}

/** Returns the failed stops whose resource may still be running on that node. */
export function findFailedStops(facts: ClusterFacts): readonly BlockedStop[] {
  const failures = facts.found.failures.filter(
    ({ entry, resource, node }) => entry.task === 'stop' && resource.active.includes(node),
  );
  const byPlace = new Map(failures.map((each) => [`${each.resource.id} ${each.node.name}`, each]));
  return [...byPlace.values()].map((failure) => explainFailedStop(facts, failure));
}

function explainFailedStop(
  facts: ClusterFacts,
  { resource, node, entry }: FailedOperation,
): BlockedStop {
  const stop = {
    resource,
    node,
    state: `${resource.id} could not be stopped on ${node.name}, so it cannot be started elsewhere`,
    reason: `its stop failed: ${failedOperationText(entry)}`,
    sinceMs: entry.lastRcChange > 0 ? entry.lastRcChange * 1000 : null,
  };
  const isLimited = isFencingWithheld(resource, node);
  const cleanup = wayOut({
    first: `fix the cause on ${node.name}, or stop ${resource.xmlId} there manually`,
    command: `crm resource cleanup ${resource.xmlId}${isLimited ? '' : ` ${node.name}`}`,
  });
  if (!node.isUnclean) {
    const setting = facts.found.options.isFencing ? 'on-fail=block' : 'stonith-enabled=false';
    const why = isLimited ? `${resource.xmlId} has caused repeated fencing` : setting;
    return {
      ...stop,
      notes: [`it may still be running, and ${node.name} will not be fenced: ${why}`],
      ways: [cleanup],
    };
  }
  const fence = explainOpenFence(facts, node);
  return {
    ...stop,
    notes: [`${node.name} must be fenced before the resource can be recovered; ${fence.reason}`],
    ways: [...fence.ways.slice(0, 1), cleanup],
  };
}

/** Explains a required stop that has not started or has not finished. */
function explainHeldStop(
  facts: ClusterFacts,
  resource: ClusterResource,
  node: ClusterNode,
  failed: readonly BlockedStop[],
): readonly BlockedStop[] {
  const { id, pending, pendingNode } = resource;
  const stop = {
    resource,
    node,
    state: `${id} has not stopped on ${node.name}`,
    notes: [],
    sinceMs: null,
  };
  if (pending?.task === 'stop' && (pendingNode ?? node) === node) {
    const ways = [wayOut({ first: 'wait for the stop to finish or time out' })];
    return [{ ...stop, reason: 'the stop operation is still in progress', ways }];
  }
  if (node.isUnclean) {
    const fence = explainOpenFence(facts, node);
    return [
      {
        ...stop,
        reason: `${node.name} is not confirmed off: ${fence.reason}`,
        ways: fence.ways,
        sinceMs: fence.sinceMs,
      },
    ];
  }
  const causes = keepingCauses(facts, resource, node);
  if (causes.length === 0) return [];
  const reason = causes.map(({ text }) => text).join('; ');
  const blocker = failed.find((each) =>
    causes.some(({ unmanaged }) => unmanaged === each.resource.id),
  );
  const commands = [...new Set(causes.flatMap(({ remedy }) => remedy ?? []))];
  const ways =
    blocker?.ways ?? (commands.length === 0 ? [] : [wayOut({ command: commands.join('; ') })]);
  return [{ ...stop, reason, ways }];
}

/** Returns the reasons why the scheduler is leaving the resource running even though it should be stopped. */
function keepingCauses(
  facts: ClusterFacts,
  resource: ClusterResource,
  node: ClusterNode,
): readonly {
  readonly text: string;
  readonly remedy: string | undefined;
  readonly unmanaged?: string;
}[] {
  const isWanted = resource.meta.get('target-role')?.toLowerCase() === 'stopped' || node.isStandby;
  const ledger = facts.ledger();
  if (!resource.isManaged)
    return isWanted ? (ledger?.explain(topAncestorOf(resource).id)?.unmanagedBy ?? []) : [];
  const blocked = ledger?.blockedStops() ?? [];
  return (
    blocked.find((stop) => stop.resource === resource.id && stop.node === node.name)?.causes ?? []
  );
}

function describeHeldLeave({ cluster, stopping }: ClusterFacts, { name }: ClusterNode): string {
  const inMs = name === cluster.node ? (stopping?.escalatesInMs ?? null) : null;
  const when =
    inMs === null
      ? 'after shutdown-escalation'
      : `in ${formatDuration(milliseconds(Math.ceil(inMs / 1000) * 1000))} (shutdown-escalation)`;
  return `this is preventing ${name} from leaving the cluster; the node will leave anyway ${when}`;
}

function explainUnblocked(
  facts: ClusterFacts,
  name: string | undefined,
  leaving: ClusterNode | undefined,
): Answer {
  const answer = { notes: [], sinceMs: null };
  if (leaving === undefined) {
    const state = `no stop${name === undefined ? '' : ` of ${name}`} is blocked`;
    return {
      ...answer,
      state,
      reason: 'no stop operations have failed, are waiting or are in progress',
      ways: [],
    };
  }
  const state = `${leaving.name} is leaving the cluster`;
  const [wait] = leaving.name === facts.cluster.node ? (facts.stopping?.waitsFor ?? []) : [];
  if (wait === undefined) {
    const ways =
      leaving.name === facts.cluster.node
        ? []
        : [
            wayOut({
              purpose: 'to see what it is waiting for',
              node: leaving.name,
              command: 'crm explain stop',
            }),
          ];
    return { ...answer, state, reason: 'no stop operation is blocked on that node', ways };
  }
  const limit =
    wait.ageMs === null || wait.limitMs === null
      ? ''
      : `, ${secondsText(wait.ageMs)} elapsed (timeout ${secondsText(wait.limitMs)})`;
  return {
    ...answer,
    state,
    reason: `it is waiting for ${wait.what}${limit}`,
    ways: [wayOut({ first: 'wait for that to finish' })],
  };
}
