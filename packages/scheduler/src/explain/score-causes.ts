/** Describes the causes of a score and identifies the scheduler input that each cause refers to. */
import { findDataProtection, manualMoveKind } from '@holdfast/cib';
import {
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  failCountWithLaunched,
  primitivesOf,
  resourceStatusTargetRole,
  type ScoreCause,
} from '@holdfast/status';
import { optionWithout } from './cause-removal.ts';
import { type CauseRemedy, type DecisionCause, ruleCause, stating } from './cause.ts';
import { clientLinkCause } from './client-link-cause.ts';
import { fastCheckCause } from './fast-check-cause.ts';
import { holdCause } from './hold-cause.ts';
import { migrationCause } from './migration-cause.ts';
import { colocationCause } from './colocation-causes.ts';
import { nodeScoreCause, nodeStateCause, noQuorumCause } from './node-causes.ts';
import {
  failureCause,
  metaCause,
  propertyCause,
  recordedFailure,
  stopCause,
  unmanagedCause,
} from './option-causes.ts';
import { fenceLimitCause, hasFailedElsewhere } from './failures.ts';
import { lacksRequiredScore } from '../assign/unpromotable.ts';
import { cleanupRemedy, deleteRemedy, wholeOf } from './remedies.ts';
import { ticketCause } from './ticket-cause.ts';
import { unsetRuleAttributes } from './unset-attributes.ts';

const INFINITE = 1_000_000;

export type PlacementQuestion = {
  readonly cluster: Cluster;
  readonly resource: ClusterResource;
  readonly node: ClusterNode;
};

/** A score cause that is not composite. `score-terms.ts` breaks down the composite ones. */
export type SingleScoreCause = Exclude<
  ScoreCause,
  'collective' | 'exclusive-discovery' | { readonly kind: 'preference' | 'promotion' }
>;

export function explainScoreCause(
  asked: PlacementQuestion,
  cause: SingleScoreCause,
): DecisionCause {
  if (typeof cause === 'string') return explainWord(asked, cause);
  const { resource, node } = asked;
  switch (cause.kind) {
    case 'location':
      return constraintCause(asked, cause.id);
    case 'health':
      return {
        kind: 'attribute',
        id: node.name,
        ...stating({ kind: 'health', node: cause.id }),
        remedy: undefined,
        removals: [{ kind: 'node-attribute', node: node.name, name: '#health' }],
      };
    case 'ticket':
      return ticketCause(asked.cluster, cause, 'ticket');
    case 'colocation':
      return colocationCause(asked.cluster, node, cause);
    case 'operation': {
      const { entry } = cause;
      const known = asked.cluster.failures.filter((each) => each.entry === entry);
      const failures = known.length > 0 ? known : recordedFailure(asked.cluster, resource, entry);
      return failureCause(failures, cleanupRemedy(known[0]?.resource ?? resource));
    }
    case 'capacity':
      return capacityCause(cause.users);
    case 'failures':
      return failuresCause(asked, cause.resource);
    case 'fence-limit':
      return fenceLimitCause(cause.resource);
    case 'client-link':
      return clientLinkCause(cause.resource, node);
    case 'fast-check':
      return fastCheckCause(cause.resource, node);
    case 'hold':
      return holdCause(cause);
    case 'migration':
      return migrationCause(asked.cluster, cause.resource);
    case 'promotion-attribute':
      return promotionScoreCause(asked, cause.resource);
  }
}

function explainWord(
  asked: PlacementQuestion,
  word: Extract<SingleScoreCause, string>,
): DecisionCause {
  const { cluster, resource, node } = asked;
  switch (word) {
    case 'node':
    case 'node-state':
      return nodeStateCause(cluster, node) ?? nodeScoreCause(cluster, node);
    case 'no-quorum':
      return noQuorumCause(cluster);
    case 'unmanaged':
      return unmanagedCause(cluster, resource) ?? ruleCause('was-unmanaged');
    case 'multiple-active':
      return metaCause(cluster, resource, {
        name: 'multiple-active',
        usual: 'stop_only',
        value: 'stop_start',
      });
    case 'removed':
      return ruleCause('removed', 'removed');
    case 'stickiness':
      return metaCause(cluster, resource, {
        name: 'resource-stickiness',
        usual: String(resource.stickiness),
      });
    case 'shutdown-lock':
      return propertyCause('shutdown-lock', 'true');
    case 'stopped':
      return stopCause(cluster, resource) ?? ruleCause('no-eligible-node');
    case 'promotion-score':
    case 'role-choice':
      return promotionScoreCause(asked, firstPrimitiveOf(resource));
    case 'no-promotion-score':
      return missingPromotionScoreCause(asked);
    case 'unpromoted':
      return unpromotedCause(asked);
    case 'clone-max':
    case 'clone-node-max':
      return instanceLimitCause(cluster, wholeOf(resource), word);
    case 'remote-node':
      return ruleCause('not-on-remote-node');
    case 'guest':
      return ruleCause('not-outside-guest');
  }
}

/** Returns the cause for a clone or bundle that has reached its instance limit, in total or on one node. */
export function instanceLimitCause(
  cluster: Cluster,
  clone: ClusterResource,
  name: 'clone-max' | 'clone-node-max',
): DecisionCause {
  if (clone.variant === 'bundle' && name === 'clone-max') {
    const removals = [{ kind: 'option', owner: clone.id, ...optionWithout('replicas') }] as const;
    const value = String(clone.replicas.length);
    const stated = stating({ kind: 'option', name: 'replicas', value, owner: clone.id });
    return { kind: 'meta-attribute', id: name, ...stated, remedy: undefined, removals };
  }
  if (name === 'clone-node-max' && (clone.variant === 'bundle' || !clone.isUnique)) {
    return {
      kind: 'resource',
      id: name,
      ...stating({ kind: 'other-instance' }),
      remedy: undefined,
    };
  }
  const count = name === 'clone-max' ? clone.instancesMax : clone.instancesPerNode;
  return metaCause(cluster, clone, { name, usual: String(count), value: String(count + 1) });
}

function capacityCause(users: readonly ClusterResource[]): DecisionCause {
  // A container inherits the utilization of its bundled resource.
  const configured = users.map(({ parent, xmlId }) => {
    const bundle = parent?.configured;
    return bundle?.kind === 'bundle' ? (bundle.child?.id ?? xmlId) : xmlId;
  });
  const ids = [...new Set(configured)];
  return {
    kind: 'attribute',
    id: ids.join(),
    ...stating({ kind: 'capacity', resources: ids }),
    remedy: undefined,
    removals: ids.map((resource) => ({ kind: 'utilization', resource })),
  };
}

function firstPrimitiveOf(resource: ClusterResource): ClusterResource {
  return primitivesOf(resource)[0] ?? resource;
}

function promotionScoreCause(
  { node }: PlacementQuestion,
  { xmlId }: ClusterResource,
): DecisionCause {
  const id = `master-${xmlId}`;
  return {
    kind: 'attribute',
    id,
    ...stating({ kind: 'promotion-score', resource: xmlId }),
    remedy: undefined,
    removals: [{ kind: 'promotion-score', node: node.name, of: xmlId }],
  };
}

/** Describes a missing promotion score. The agent sets a score when the instance is ready to be promoted. */
function missingPromotionScoreCause({ resource, node }: PlacementQuestion): DecisionCause {
  const { xmlId } =
    primitivesOf(resource).find((part) => lacksRequiredScore(part, node)) ??
    firstPrimitiveOf(resource);
  const name = `master-${xmlId}`;
  if (node.attributes.has(name)) {
    return ruleCause('promotion-score-pending', '', xmlId);
  }
  const removals = [{ kind: 'new-attribute', node: node.name, name, value: '0' }] as const;
  const stated = stating({ kind: 'no-promotion-score', resource: xmlId });
  return { kind: 'attribute', id: name, ...stated, remedy: undefined, removals };
}

/** Returns the reason why the instance may run but not be promoted. */
function unpromotedCause({ cluster, resource }: PlacementQuestion): DecisionCause {
  const parts = primitivesOf(resource);
  const limited = parts.find((part) => resourceStatusTargetRole(part) !== undefined);
  if (limited !== undefined) {
    const option = { name: 'target-role', usual: 'Unpromoted', value: 'Started' };
    return metaCause(cluster, limited, option);
  }
  const missing = parts.find(({ assigned }) => assigned === undefined);
  if (missing !== undefined) {
    const { id } = missing;
    const stated = stating({ kind: 'colocation', primary: id, placement: { kind: 'unassigned' } });
    return { kind: 'resource', id, ...stated, remedy: undefined, behind: id };
  }
  const failures = cluster.failures.filter((each) => parts.includes(each.resource));
  const [first] = failures;
  if (first !== undefined) return failureCause(failures, cleanupRemedy(first.resource));
  return cluster.options.isQuorate ? ruleCause('not-promotable') : noQuorumCause(cluster);
}

function constraintCause({ cluster, node }: PlacementQuestion, id: string): DecisionCause {
  const removals = [{ kind: 'constraint', id }] as const;
  const isOutdated = findDataProtection(cluster.cib.configuration, id) === 'outdated-copy';
  const unset = isOutdated ? [] : unsetRuleAttributes(cluster, node, id);
  return {
    kind: 'constraint',
    id,
    ...stating({
      kind: 'constraint',
      id,
      ...(isOutdated && { effect: 'outdated-copy' }),
      ...(unset.length > 0 && { unset }),
    }),
    ...removeRemedy(cluster, id),
    removals,
  };
}

/** Suggests a command that removes a constraint. Constraints left by `move` and `ban` are all cleared together. */
function removeRemedy(cluster: Cluster, id: string): CauseRemedy {
  const manual = cluster.cib.configuration.constraints.flatMap((each) => {
    if (each.kind !== 'location' || each.what.kind !== 'resource') return [];
    const resource = each.what.id;
    return manualMoveKind(each.id, resource) === undefined ? [] : [{ id: each.id, resource }];
  });
  const resource = manual.find((each) => each.id === id)?.resource;
  if (resource === undefined) return deleteRemedy(cluster, id);
  return {
    remedy: `crm resource clear ${resource}`,
    remedyChanges: manual
      .filter((each) => each.resource === resource)
      .map((each) => ({ kind: 'constraint', id: each.id })),
  };
}

function failuresCause(
  { cluster, node }: PlacementQuestion,
  resource: ClusterResource,
): DecisionCause {
  const count = failCountWithLaunched(cluster, resource, node);
  const { threshold, xmlId } = resource;
  const limit = threshold >= INFINITE ? undefined : threshold;
  return {
    kind: 'failure',
    id: xmlId,
    ...stating({ kind: 'fail-count', resource: xmlId, count, threshold: limit }),
    ...cleanupRemedy(
      resource,
      hasFailedElsewhere(cluster, resource, node.name) ? undefined : node.name,
    ),
    removals: [{ kind: 'failures', node: node.name, of: xmlId }],
  };
}
