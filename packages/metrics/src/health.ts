/** The verdicts of the health checks for load balancers. */
import { isTimerAgent } from '@holdfast/base';
import { type CrmStatus, liveDownServices } from '@holdfast/crm-status';
import type { NodeServing } from '@holdfast/ipc';
import {
  type ClusterResource,
  clusterServices,
  everyResourcePart,
  placedResourceOf,
  primitivesOf,
  resourceStatusTargetRole,
  topAncestorOf,
} from '@holdfast/status';

export type HealthVerdict = { readonly status: 200 | 404 | 503; readonly word: string };

type Local = Pick<CrmStatus, 'found'> & {
  readonly cluster: { readonly node: string; readonly quorum: { readonly quorate: boolean } };
  readonly serving: NodeServing;
};

/** Returns the word of the first problem that applies, or else `word`. */
function verdictOf(word: string, problems: Readonly<Record<string, boolean>>): HealthVerdict {
  const problem = Object.keys(problems).find((name) => problems[name]);
  return problem === undefined ? { status: 200, word } : { status: 503, word: problem };
}

/** Without quorum, or after a freeze, another partition may have taken over. */
function membershipProblems({ cluster, found, serving }: Local): Readonly<Record<string, boolean>> {
  const node = found.nodeByName.get(cluster.node.toLowerCase());
  return {
    offline: !serving.isViewValid || node?.isOnline !== true,
    'no-quorum': !cluster.quorum.quorate && found.options.quorumPolicy !== 'ignore',
    unclean: node?.isUnclean === true,
  };
}

export function nodeHealth(local: Local): HealthVerdict {
  const node = local.found.nodeByName.get(local.cluster.node.toLowerCase());
  return verdictOf('online', { ...membershipProblems(local), standby: node?.isStandby === true });
}

export function clusterHealth(local: Local & Pick<CrmStatus, 'cluster'>): HealthVerdict {
  const { found } = local;
  const primitives = found.resources.flatMap(primitivesOf);
  return verdictOf('healthy', {
    ...membershipProblems(local),
    unclean: found.nodes.some(({ isUnclean }) => isUnclean),
    blocked: primitives.some(({ isBlocked }) => isBlocked),
    failed: primitives.some(({ isFailed }) => isFailed),
    stopped: liveDownServices(local).length > 0,
  });
}

/** A group or clone passes only if each of its primitives has an instance on this node that does. */
export function resourceHealth(
  local: Local,
  id: string,
  role: 'promoted' | 'unpromoted' | undefined,
): HealthVerdict {
  const { cluster, serving } = local;
  const parts = primitivesNamed(local, id);
  if (parts.length === 0) return { status: 404, word: 'unknown' };
  const here = parts.filter(({ active }) => active.some(({ name }) => name === cluster.node));
  const running = new Set(here.map(({ xmlId }) => xmlId));
  const isLeaving = ({ id: own, xmlId, historyName }: ClusterResource): boolean =>
    serving.leaving.some((name) => name === own || name === xmlId || name === historyName);
  const isPromoted = here.some((each) => each.role === 'Promoted');
  const actual = isPromoted ? 'promoted' : 'unpromoted';
  return verdictOf(role ?? 'running', {
    ...membershipProblems(local),
    stopped: parts.some(({ xmlId }) => !running.has(xmlId)),
    stopping: here.some(isLeaving),
    failed: here.some(({ isFailed }) => isFailed),
    pending: here.some(({ pending }) => pending !== undefined && CHANGES.has(pending.task)),
    conflict: here.some(isInConflict),
    [actual]: role !== undefined && role !== actual,
  });
}

/**
 * Returns whether the jobs of a service belong on this node, or undefined if there is no such resource. A member that
 * was stopped on purpose does not count, and a job may ask while its own timer is starting or stopping.
 */
export function isServiceActive(local: Local, name: string): boolean | undefined {
  // An ID takes precedence over a service of the same name.
  const isActive = isResourceActive(local, name);
  if (isActive !== undefined) return isActive;
  const service = clusterServices(local.found).find((each) => each.name === name);
  return service && isResourceActive(local, placedResourceOf(service).xmlId);
}

function isResourceActive(local: Local, id: string): boolean | undefined {
  const parts = primitivesNamed(local, id);
  if (parts.length === 0) return undefined;
  const enabled = parts.filter(
    (part) => !part.isManaged || resourceStatusTargetRole(part) !== 'Stopped',
  );
  const programs = enabled.filter(({ agent }) => !isTimerAgent(agent));
  const isServing = (part: ClusterResource): boolean => {
    const role = topAncestorOf(part).isPromotable ? 'promoted' : undefined;
    const { status, word } = resourceHealth(local, part.id === id ? id : part.xmlId, role);
    return status === 200 || (programs.length === 0 && /^(pending|stopping)$/.test(word));
  };
  return enabled.length > 0 && (programs.length > 0 ? programs : enabled).every(isServing);
}

function primitivesNamed({ found }: Local, id: string): readonly ClusterResource[] {
  return everyResourcePart(found.resources)
    .filter((each) => !each.isRemoved && (each.id === id || each.xmlId === id))
    .flatMap(primitivesOf);
}

/** After partitions have merged, a resource may be active or promoted on too many nodes until the cluster resolves that. */
function isInConflict(resource: ClusterResource): boolean {
  if (resource.active.length > 1) return true;
  if (resource.role !== 'Promoted') return false;
  const top = topAncestorOf(resource);
  const promoted = primitivesOf(top).filter(
    ({ xmlId, role }) => xmlId === resource.xmlId && role === 'Promoted',
  );
  return promoted.length > top.promotedMax;
}

const CHANGES: ReadonlySet<string> = new Set([
  'start',
  'stop',
  'promote',
  'demote',
  'migrate_from',
]);
