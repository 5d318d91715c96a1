/** The series that ha_cluster_exporter derives from `crm_mon` and the CIB. */
import { INFINITY } from '@holdfast/base';
import { lastCibChange } from '@holdfast/cib';
import { crmMonShownAttributes } from '@holdfast/pacemaker-tools';
import {
  type Cluster,
  type ClusterNode,
  type ClusterResource,
  isSeenActive,
  primitiveName,
  resourceStatusAgent,
  resourceStatusRoleText,
  shownStatusHistories,
} from '@holdfast/status';
import { counter, gauge, type Labels, type Metric, type Sample } from './exposition.ts';

const PREFIX = 'ha_cluster_pacemaker_';

export function pacemakerMetrics(cluster: Cluster, showsAttributes = true): readonly Metric[] {
  const { nodes, resources, options, cib } = cluster;
  const histories = shownStatusHistories(cluster).flatMap(({ node, histories: own }) =>
    own
      .filter(({ operations, failures }) => operations.length > 0 || failures.count > 0)
      .map((history) => ({ ...history, labels: { node: node.name, resource: history.id } })),
  );
  const attributes = crmMonShownAttributes(cluster).flatMap(({ node, attributes: shown }) =>
    shown.map(({ name, value }): Sample => [{ node: node.name, name, value }, 1]),
  );
  const changedMs = Date.parse(lastCibChange(cib).time);
  return [
    gauge(`${PREFIX}nodes`, 'Whether a node has a status.', nodes.flatMap(nodeSamples)),
    gauge(
      `${PREFIX}node_attributes`,
      'The attributes of each node.',
      showsAttributes ? attributes : [],
    ),
    gauge(
      `${PREFIX}resources`,
      'Whether a resource has a status.',
      resources.flatMap((each) => resourceSamples(each, { group: '', clone: '' })),
    ),
    gauge(`${PREFIX}stonith_enabled`, 'Whether fencing is enabled.', options.isFencing),
    gauge(
      `${PREFIX}maintenance_mode_enabled`,
      'Whether maintenance mode is on.',
      options.isMaintenance,
    ),
    gauge(
      `${PREFIX}fail_count`,
      'The fail count of a resource on a node.',
      histories.map(({ labels, failures }) => [labels, scoreValue(failures.count)]),
    ),
    gauge(
      `${PREFIX}migration_threshold`,
      'The fail count at which a resource leaves a node.',
      histories.map(({ labels, resource }) => [labels, resource?.threshold ?? 0]),
    ),
    counter(
      `${PREFIX}config_last_change`,
      'The Unix time of the last configuration change.',
      Number.isNaN(changedMs) ? [] : changedMs / 1000,
    ),
    gauge(
      `${PREFIX}location_constraints`,
      'The score of a location constraint.',
      locationSamples(cluster),
    ),
  ];
}

function statusSamples(
  labels: Labels,
  states: Readonly<Record<string, boolean>>,
): readonly Sample[] {
  return Object.entries(states).map(([status, isSet]) => [{ ...labels, status }, isSet]);
}

function nodeSamples(node: ClusterNode): readonly Sample[] {
  return statusSamples(
    { node: node.name, type: node.kind === 'member' ? 'member' : 'remote' },
    {
      online: node.isOnline,
      standby: node.isStandby,
      standby_onfail: node.isStandbyOnFail,
      maintenance: node.isMaintenance,
      pending: node.isPending,
      unclean: node.isUnclean,
      shutdown: node.isLeaving,
      expected_up: node.isExpectedUp,
      dc: node.isDc,
    },
  );
}

function resourceSamples(resource: ClusterResource, parents: Labels): readonly Sample[] {
  const { variant, xmlId, children, active, isRemoved } = resource;
  if (variant !== 'primitive') {
    const own = { ...parents, [variant === 'group' ? 'group' : 'clone']: xmlId };
    return children.flatMap((child) => resourceSamples(child, own));
  }
  if (isRemoved && active.length === 0) return [];
  const labels = {
    ...parents,
    resource: primitiveName(resource),
    role: resourceStatusRoleText(resource).toLowerCase(),
    managed: resource.isManaged,
    agent: resourceStatusAgent(resource),
  };
  const states = {
    active: isSeenActive(resource),
    orphaned: isRemoved,
    blocked: resource.isBlocked,
    failed: resource.isFailed,
    failure_ignored: resource.isFailureIgnored,
  };
  const nodes = active.length === 0 ? [''] : active.map(({ name }) => name);
  return nodes.flatMap((node) => statusSamples({ ...labels, node }, states));
}

function locationSamples({ cib }: Cluster): readonly Sample[] {
  return cib.configuration.constraints.flatMap((constraint): readonly Sample[] => {
    if (constraint.kind !== 'location') return [];
    const { id, node = '', what, role = '', score = 0 } = constraint;
    const resource = what.kind === 'resource' ? what.id : '';
    return [[{ constraint: id, node, resource, role: role.toLowerCase() }, scoreValue(score)]];
  });
}

function scoreValue(score: number): number {
  return Math.abs(score) >= INFINITY ? score * Infinity : score;
}
