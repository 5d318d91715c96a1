/** Checks the operations that really run: their order, and that none is repeated or outdated. */
import { OCF } from '@holdfast/base';
import type { World } from '@holdfast/world';
import { type ClusterDesign, isPromotable, primitivesOf } from '../scenario/scenario.ts';

/** A wrong clock may shorten `failure-timeout` by this much. */
const CLOCK_ERROR_MS = 5000;

/** `then` needs `first`, in the promoted role if `needsPromotion` is set. */
type Dependency = {
  readonly first: string;
  readonly then: string;
  readonly needsPromotion: boolean;
  readonly isColocated: boolean;
};

function dependenciesOf({ resources }: ClusterDesign): readonly Dependency[] {
  return resources.flatMap((resource) => {
    const [then = '', second] = primitivesOf(resource);
    const found =
      second === undefined
        ? []
        : [{ first: then, then: second, needsPromotion: false, isColocated: true }];
    const earlier = resources.find(({ id }) => id === resource.after);
    if (earlier === undefined) return found;
    const first = primitivesOf(earlier).at(-1) ?? '';
    return [
      ...found,
      {
        first,
        then,
        needsPromotion: isPromotable(earlier),
        isColocated: resource.isColocated === true,
      },
    ];
  });
}

/** The role of each resource that is ready, by "NODE RESOURCE". */
type Roles = Map<string, 'started' | 'promoted'>;

function checkStart(world: World, roles: Roles, node: string, dependency: Dependency): void {
  const { first, then, needsPromotion, isColocated } = dependency;
  const isReady = (place: string): boolean =>
    needsPromotion ? roles.get(`${place} ${first}`) === 'promoted' : roles.has(`${place} ${first}`);
  const places = isColocated ? [node] : world.hosts.map(({ name }) => name);
  if (places.some(isReady)) return;
  world.report(
    'order',
    `${then} is started on ${node} before ${first} has been ${needsPromotion ? 'promoted' : 'started'}`,
  );
}

/** As in Pacemaker, a failed resource counts as running if it is unmanaged, or once its failure has expired. */
function watchFailures(
  world: World,
  { resourceDefaults }: ClusterDesign,
  mayBeUnmanaged: () => boolean,
): (place: string) => boolean {
  const timeoutMs = Number.parseInt(resourceDefaults['failure-timeout'] ?? '') * 1000 || Infinity;
  const failedSince = new Map<string, number>();
  world.on('operation-ended', ({ node, op: { resource }, rc }) => {
    const place = `${node} ${resource}`;
    if (rc === OCF.ok || rc === OCF.notRunning) failedSince.delete(place);
    else if (rc !== OCF.promoted) failedSince.getOrInsert(place, world.now());
  });
  return (place) => {
    const since = failedSince.get(place);
    if (since === undefined) return false;
    return mayBeUnmanaged() || world.now() >= since + timeoutMs - CLOCK_ERROR_MS;
  };
}

/**
 * Reports `order` if a resource starts before what it depends on is ready, or if a dependency is stopped underneath it.
 * A resource is ready from the end of its start until the beginning of its stop. A crash does not change that, because
 * the cluster cannot know of it in time.
 */
export function watchOrder(
  world: World,
  cluster: ClusterDesign,
  isStopOrderWaived: () => boolean,
): void {
  const dependencies = dependenciesOf(cluster);
  const roles: Roles = new Map();
  const starting = new Set<string>();
  const countsAsRunning = watchFailures(world, cluster, isStopOrderWaived);
  world.on('operation-ended', ({ node, op: { resource, task }, rc }) => {
    starting.delete(`${node} ${resource}`);
    if (rc === OCF.promoted || (rc === OCF.ok && task === 'promote'))
      roles.set(`${node} ${resource}`, 'promoted');
    else if (rc === OCF.ok && ['start', 'monitor', 'migrate_from'].includes(task))
      roles.set(`${node} ${resource}`, 'started');
  });
  world.on('daemon-started', ({ node }) => {
    const { services } = world.host(node);
    for (const { first, then } of dependencies) {
      starting.delete(`${node} ${then}`);
      if (services.get(first) === undefined) roles.delete(`${node} ${first}`);
    }
  });
  const checkStop = (
    node: string,
    task: string,
    { first, then, needsPromotion, isColocated }: Dependency,
  ): void => {
    const { services } = world.host(node);
    const isInUse = needsPromotion
      ? services.get(first)?.isPromoted === true
      : task === 'stop' && services.get(first) !== undefined;
    if (
      isColocated &&
      isInUse &&
      (services.get(then) !== undefined || starting.has(`${node} ${then}`)) &&
      !isStopOrderWaived()
    )
      world.report(
        'order',
        `the ${task} of ${first} begins on ${node} while ${then}, which depends on it, is still active`,
      );
  };
  world.on('operation-started', ({ node, op: { resource, task } }) => {
    for (const dependency of dependencies) {
      if (
        task === 'start' &&
        resource === dependency.then &&
        !countsAsRunning(`${node} ${dependency.first}`)
      )
        checkStart(world, roles, node, dependency);
      if ((task === 'stop' || task === 'demote') && resource === dependency.first)
        checkStop(node, task, dependency);
    }
    if (task === 'start') starting.add(`${node} ${resource}`);
    if (task === 'stop') roles.delete(`${node} ${resource}`);
    if (task === 'demote' && roles.has(`${node} ${resource}`))
      roles.set(`${node} ${resource}`, 'started');
  });
}

/** Reports `started-twice`, `overlap` if two agents run for one resource on one node, and `frozen-acts`. */
export function watchOperations(world: World): void {
  const running = new Map<string, string>();
  const checkCurrent = (node: string, what: string): void => {
    if (world.host(node).daemon?.isOutdated === true)
      world.report(
        'frozen-acts',
        `${node} starts ${what}, which was requested before the host froze`,
      );
  };
  world.on('effect', ({ node, effect }) => {
    if (effect.kind === 'run') checkCurrent(node, `${effect.op.task} of ${effect.op.resource}`);
  });
  world.on('fence-ordered', ({ node, run }) => {
    checkCurrent(node, `fencing of ${run.target}`);
  });
  world.on('operation-started', ({ node, op: { resource, task } }) => {
    const other = running.get(`${node} ${resource}`);
    running.set(`${node} ${resource}`, task);
    if (other !== undefined)
      world.report(
        'overlap',
        `the ${task} of ${resource} begins on ${node} while its ${other} is still running`,
      );
    const { services } = world.host(node);
    // The cluster cannot know that two IDs mean one service, and a renaming can be undone while the new ID starts.
    const isRenamed = running.get(`${node} ${resource}-renamed`) === 'start';
    if (
      task === 'start' &&
      !isRenamed &&
      (services.get(resource)?.isHealthy === true || services.jobs.has(resource))
    )
      world.report(
        'started-twice',
        `${resource} is started on ${node} while it is already running or starting there`,
      );
  });
  world.on('operation-ended', ({ node, op }) => running.delete(`${node} ${op.resource}`));
  world.on('daemon-started', ({ node }) => {
    for (const key of running.keys()) if (key.startsWith(`${node} `)) running.delete(key);
  });
}

/** In a settled cluster, reports `colocation` if a resource runs without the one that it must share a node with. */
export function checkColocations(world: World, cluster: ClusterDesign): void {
  for (const { first, then, needsPromotion, isColocated } of dependenciesOf(cluster))
    for (const { name, services } of isColocated ? world.hosts : []) {
      const primary = services.get(first);
      const isMissing = primary === undefined || (needsPromotion && !primary.isPromoted);
      if (services.get(then) !== undefined && isMissing)
        world.report('colocation', `${then} runs on ${name} without ${first}`);
    }
}
