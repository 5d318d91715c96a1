/** Explains why the scheduler would not recover a service on any other node. */
import { type NodeName, OCF } from '@holdfast/base';
import {
  type Cib,
  findDataProtection,
  type LocationConstraint,
  manualMoveKind,
  OUTDATED_COPY_ADVICE,
  type Rule,
} from '@holdfast/cib';
import type { DecisionCause, NodeLossOutcome } from '@holdfast/scheduler';
import {
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  primitivesOf,
  resourceStatusAgent,
  topAncestorOf,
} from '@holdfast/status';
import type { Obstacle, ReadinessInput } from './model.ts';
import type { RunningPrimitive } from './services.ts';
import { warningsExplaining } from './warnings.ts';

export type LostService = {
  readonly input: ReadinessInput;
  readonly outcome: NodeLossOutcome;
  readonly service: RunningPrimitive;
  /** The nodes that fail or leave. */
  readonly nodes: readonly NodeName[];
};

/** The number of other nodes whose obstacles are explained. Removing those of one node is enough. */
const CANDIDATES_MAX = 3;

export function placementObstacles(lost: LostService): readonly Obstacle[] {
  const { service } = lost;
  const found = candidatesFor(lost).flatMap((candidate) => obstaclesOn(lost, candidate));
  if (found.length > 0) return found;
  const { xmlId } = service.resource;
  const what = service.task === 'promote' ? 'be promoted' : 'run';
  const text = `${xmlId} could not ${what} on the remaining nodes`;
  return [{ code: 'placement', subject: xmlId, text, fix: `see crm explain ${xmlId}` }];
}

/** Returns the nodes to explain. Nodes on which the resource is not meant to run count only if there are no others. */
function candidatesFor({ outcome, service, nodes }: LostService): readonly ClusterNode[] {
  const { cluster } = outcome;
  const others = cluster.nodes.filter(
    ({ name, kind }) => !nodes.includes(name) && kind === 'member',
  );
  const intended = others.filter(
    ({ name }) =>
      !outcome.barriers(placedId(service), name).some((cause) => isByDesign(cluster.cib, cause)),
  );
  return (intended.length > 0 ? intended : others)
    .toSorted((a, b) => Number(b.isOnline) - Number(a.isOnline))
    .slice(0, CANDIDATES_MAX);
}

/** Returns the ID under which the scheduler places the service. */
function placedId({ resource }: RunningPrimitive): string {
  const top = topAncestorOf(resource);
  return top.variant === 'group' ? resource.id : top.id;
}

/** Returns true for an opt-in cluster, and for a location constraint that is neither manual nor conditional. */
function isByDesign(cib: Cib, { id, statement }: DecisionCause): boolean {
  if (statement.kind !== 'constraint') return statement.kind === 'opt-in';
  const { what, rules = [] } = locationOf(cib, id) ?? {};
  if (what === undefined || rules.flatMap(attributesOf).length > 0) return false;
  return !(what.kind === 'resource' && manualMoveKind(id, what.id));
}

function locationOf({ configuration }: Cib, id: string): LocationConstraint | undefined {
  const constraint = configuration.constraints.find((each) => each.id === id);
  return constraint?.kind === 'location' ? constraint : undefined;
}

function obstaclesOn(lost: LostService, candidate: ClusterNode): readonly Obstacle[] {
  const { input, outcome, service, nodes } = lost;
  const { resource, task } = service;
  const missing = missingAgent(outcome.cluster, resource, candidate);
  if (missing !== undefined) return [missing];
  const top = topAncestorOf(resource);
  const causes = outcome
    .obstacles(placedId(service), candidate.name, task)
    .filter((cause) => cause.isLink !== true && !nodes.some((node) => isLossItself(cause, node)));
  // A node in standby runs no copy, so its other obstacles would mostly be consequences.
  const standby = causes.filter(
    ({ statement }) => statement.kind === 'node-state' && statement.state === 'standby',
  );
  return (standby.length > 0 ? standby : causes).flatMap((cause) => {
    const { statement } = cause;
    if (statement.kind !== 'no-promotion-score' && statement.kind !== 'promotion-score')
      return obstacleOf(outcome.cluster, cause, { id: top.id, candidate: candidate.name });
    const warnings = nodes.flatMap((from) =>
      warningsExplaining(input.warnings, {
        resource: statement.resource,
        from,
        to: candidate.name,
      }),
    );
    return warnings.length > 0 ? warnings : notPromotable(statement.resource, candidate.name);
  });
}

function isLossItself({ statement }: DecisionCause, node: NodeName): boolean {
  const state = statement.kind === 'unfenced' ? statement.cause : statement;
  return state.kind === 'node-state' && state.node === node && state.state !== 'maintenance';
}

function notPromotable(resource: string, node: NodeName): Obstacle {
  return {
    code: 'not-promotable',
    subject: `${resource} on ${node}`,
    text: `the agent of ${resource} does not allow promotion on ${node}`,
    fix: `see crm resource log ${resource}`,
  };
}

/** Returns an obstacle if a probe found that the resource, or one in the same group, is not installed on the node. */
function missingAgent(
  cluster: Cluster,
  resource: ClusterResource,
  node: ClusterNode,
): Obstacle | undefined {
  const top = cluster.byId.get(topAncestorOf(resource).id);
  for (const part of top === undefined ? [] : primitivesOf(top)) {
    const probe = part.masked.get(node);
    if (probe?.rc !== OCF.notInstalled) continue;
    const why = probe.exitReason || `${resourceStatusAgent(part)} is not installed`;
    return {
      code: 'agent-missing',
      subject: `${part.xmlId} on ${node.name}`,
      text: `${part.xmlId} cannot run on ${node.name}: ${why.replace(/\.$/, '')}`,
      fix: `install what is missing, then run crm resource cleanup ${part.xmlId}`,
      sinceMs: probe.lastRcChange * 1000,
    };
  }
  return undefined;
}

type Place = { readonly id: string; readonly candidate: NodeName };

function obstacleOf(cluster: Cluster, cause: DecisionCause, { id, candidate }: Place): Obstacle {
  const { statement, text, remedy: fix = null } = cause;
  const code = codeOf(cause);
  const obstacle = { code, subject: cause.id || id, text, fix };
  if (code === 'maintenance' && cause.kind === 'property')
    return { ...obstacle, text: 'the cluster is in maintenance mode' };
  if (statement.kind === 'node-state' || code === 'maintenance' || code === 'unmanaged')
    return obstacle;
  return {
    ...obstacle,
    text: `${id} cannot take over on ${candidate}: ${text}`,
    fix: conditionFix(cluster, cause, candidate) ?? fix,
    ...originOf(cluster, cause, candidate),
  };
}

/** A data record, or a rule on an attribute such as `pingd`, reports a condition that a deletion would only hide. */
function conditionFix(
  { cib }: Cluster,
  { id }: DecisionCause,
  candidate: NodeName,
): string | undefined {
  const protection = findDataProtection(cib.configuration, id);
  if (protection === 'outdated-copy') return OUTDATED_COPY_ADVICE;
  if (protection === 'reads-record') return `wait until the copy on ${candidate} is up to date`;
  const names = new Set(locationOf(cib, id)?.rules.flatMap(attributesOf));
  return names.size === 0
    ? undefined
    : `check the node attribute ${[...names].join(', ')} of ${candidate}`;
}

function attributesOf({ expressions }: Rule): readonly string[] {
  return expressions.flatMap((each) => {
    if (each.kind === 'rule') return attributesOf(each.rule);
    return each.kind === 'attribute' && !each.attribute.startsWith('#') ? [each.attribute] : [];
  });
}

const NODE_STATE_CODES: Readonly<Record<string, string>> = {
  standby: 'standby',
  maintenance: 'maintenance',
  lost: 'node-unclean',
  'must-be-fenced': 'node-unclean',
};

const OPTION_CODES: Readonly<Record<string, string>> = {
  maintenance: 'maintenance',
  'maintenance-mode': 'maintenance',
  'is-managed': 'unmanaged',
};

function codeOf({ kind, statement }: DecisionCause): string {
  if (statement.kind === 'node-state') return NODE_STATE_CODES[statement.state] ?? 'node-offline';
  if (statement.kind === 'option' || statement.kind === 'property')
    return OPTION_CODES[statement.name] ?? 'placement';
  if (kind === 'failure') return 'fail-count';
  return kind === 'constraint' ? 'constraint' : 'placement';
}

/** Returns the author and time of a manual move, or the time of the last failure. */
function originOf(
  { cib, failures }: Cluster,
  { id, statement }: DecisionCause,
  candidate: NodeName,
): Pick<Obstacle, 'by' | 'sinceMs'> {
  if (statement.kind === 'fail-count') {
    const last = failures.findLast(
      ({ resource, node }) => resource.xmlId === statement.resource && node.name === candidate,
    );
    return { sinceMs: last && last.entry.lastRcChange * 1000 };
  }
  const manual = locationOf(cib, id)?.manual;
  return { by: manual?.by, sinceMs: manual?.at };
}
