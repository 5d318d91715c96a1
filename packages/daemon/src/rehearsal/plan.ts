/** Plans a rehearsal from the failover forecast, or throws the reason to refuse it. */
import { isIP } from 'node:net';
import { nodeName } from '@holdfast/base';
import { readinessCauseText } from '@holdfast/crm-status';
import {
  deviceKnowsTarget,
  fenceLevelsFor,
  fencePlanFor,
  isManualFenceDevice,
  isWatchdogFenceDevice,
  readFencingConfig,
  switchingDevicesOf,
} from '@holdfast/fencing';
import { findingBlocks } from '@holdfast/findings';
import type {
  FailoverReadiness,
  NodeReadiness,
  RehearsalRequest,
  RehearsalRound,
} from '@holdfast/ipc';
import {
  addressParameters,
  type Cluster,
  type ClusterResource,
  isAddressAgent,
  primitivesOf,
  topAncestorOf,
} from '@holdfast/status';
import { checkLabel } from './client-check.ts';
import type { RehearsalCluster } from './context.ts';
import { liveResources, migrationObstacle } from './migration.ts';
import { readSituation } from './placement.ts';
import type { RehearsalRecord } from './record.ts';
import { planServiceChecks } from './service-checks.ts';

type Checks = RehearsalRound['checks'];
type Route = Pick<RehearsalRound, 'node' | 'peer' | 'moves'>;

const SETTLE_MS_MAX = 30_000;
const PORT_MS_MAX = 2000;

export function readinessObstacles(
  { state, isCurrent, causes }: FailoverReadiness,
  isRebooting: boolean,
): readonly string[] {
  if (state === 'not-applicable') return ['no running resource could fail over'];
  if (state === 'unknown' || !isCurrent)
    return ['the readiness is unknown; see crm explain readiness'];
  return causes
    .filter(
      (cause) =>
        findingBlocks(cause, 'rehearsal') || (isRebooting && findingBlocks(cause, 'power-cycle')),
    )
    .map((cause) => `failover is NOT ready: ${readinessCauseText(cause)}`);
}

export async function planRehearsal(
  context: RehearsalCluster & { readonly status: () => Cluster },
  request: RehearsalRequest,
  record: RehearsalRecord,
): Promise<readonly RehearsalRound[]> {
  await requireOpportunity(context, request, record);
  await settledReadiness(context);
  await context.preflight();
  const readiness = await settledReadiness(context);
  const cluster = context.status();
  const [obstacle = migrationObstacle(cluster)] = readinessObstacles(readiness, request.powerCycle);
  if (obstacle !== undefined) throw new Error(obstacle);
  const routes = readiness.nodes.map((each) => routeOf(cluster, each, readiness.nodes));
  const active = routes.filter(({ moves }) => moves.length > 0);
  if (active.length === 0 && !request.powerCycle)
    throw new Error(
      'no resource would move if a node failed; to test the fencing, add --power-cycle',
    );
  const rounds: RehearsalRound[] = [];
  const canCycle = (node: string): boolean => drillsOf(context, cluster, node).devices.length > 0;
  const standbys = routes.filter(
    (route) =>
      request.powerCycle &&
      !active.includes(route) &&
      (active.length === 0 || (mayCycleStandby(cluster, route.node) && canCycle(route.node))),
  );
  for (const route of [...active, ...standbys]) {
    const { node, moves } = route;
    if (request.powerCycle && !canCycle(node))
      throw new Error(
        `no fence device can power-cycle ${node}; omit --power-cycle, or see crm explain readiness`,
      );
    const local = primitivesOn(cluster, node);
    const leaving = local.filter((each) =>
      moves.some(
        ({ resource, task }) => task === 'start' && resource === topAncestorOf(each).xmlId,
      ),
    );
    rounds.push({
      ...route,
      ...(request.powerCycle ? drillsOf(context, cluster, node) : { devices: [] }),
      remaining: local.filter((each) => !leaving.includes(each)).map(({ xmlId }) => xmlId),
      checks: [
        ...(await planServiceChecks(context, cluster, route)),
        ...(await (request.checks.length > 0
          ? givenChecks(context, route, request)
          : derivedChecks(
              context,
              route,
              leaving.flatMap((each) => addressOf(cluster, each)),
            ))),
      ],
    });
  }
  requireFailedCycles(rounds, record, (node) => cluster.nodeByName.has(node) && canCycle(node));
  return rounds;
}

/** A rehearsal that really starts has announced itself by now, so a change that begins later will see it. */
async function requireOpportunity(
  context: RehearsalCluster,
  request: RehearsalRequest,
  record: RehearsalRecord,
): Promise<void> {
  if (record.needsCheck && request.checks.length === 0)
    throw new Error('a --check has failed in an earlier rehearsal; specify it again');
  const change = await context.runningChange();
  if (change !== null) throw new Error(`${change}; wait until it has finished`);
}

/** Throws unless the rounds repeat every failed power cycle that the fence devices still allow. */
function requireFailedCycles(
  rounds: readonly RehearsalRound[],
  { failedCycles }: RehearsalRecord,
  canCycle: (node: string) => boolean,
): void {
  const cycled = rounds.filter(({ devices }) => devices.length > 0).map(({ node }) => node);
  const omitted = failedCycles.find((node) => canCycle(node) && !cycled.includes(node));
  if (omitted === undefined || !rounds.every(({ node }) => canCycle(node))) return;
  const fix =
    cycled.length === 0
      ? 'specify it again'
      : 'bring that node online and out of maintenance mode first';
  throw new Error(`a --power-cycle has failed for ${omitted} in an earlier rehearsal; ${fix}`);
}

/** An administrator may be working on a node in standby or maintenance mode. */
function mayCycleStandby(cluster: Cluster, node: string): boolean {
  return (
    readSituation(cluster).available.includes(node) &&
    cluster.nodeByName.get(node)?.isMaintenance !== true
  );
}

async function settledReadiness({
  now,
  sleep,
  isIdle,
  readiness,
}: RehearsalCluster): Promise<FailoverReadiness> {
  for (const until = now() + SETTLE_MS_MAX; ;) {
    const found = await readiness();
    if (found.isCurrent && isIdle()) return found;
    if (now() >= until)
      throw new Error(
        readinessObstacles(found, false)[0] ?? 'the cluster has not settled; see crm status',
      );
    await sleep(200);
  }
}

function primitivesOn({ resources }: Cluster, node: string): readonly ClusterResource[] {
  return resources
    .flatMap(primitivesOf)
    .filter(
      ({ agent, active }) => agent?.class !== 'stonith' && active.some(({ name }) => name === node),
    );
}

function routeOf(
  cluster: Cluster,
  forecast: NodeReadiness,
  members: readonly NodeReadiness[],
): Route {
  const { node } = forecast;
  const local = primitivesOn(cluster, node);
  const live = liveResources(cluster);
  const all = forecast.moves.flatMap((move) =>
    local
      .filter(
        ({ xmlId, role }) =>
          xmlId === move.resource && (move.task === 'start' || role === 'Promoted'),
      )
      .map((each) => topAncestorOf(each).xmlId)
      .map((resource) => ({ ...move, resource, ...(live.includes(resource) && { isLive: true }) })),
  );
  const moves = [...new Map(all.map((move) => [`${move.task} ${move.resource}`, move])).values()];
  const peer = moves[0]?.to ?? members.find((each) => each.node !== node)?.node ?? node;
  return { node, peer, moves };
}

function drillsOf(
  { watchdogOf }: RehearsalCluster,
  cluster: Cluster,
  node: string,
): Pick<RehearsalRound, 'devices' | 'watchdog'> {
  const devices = drillDevices(cluster, node);
  const watchdog = cluster.options.isFencing ? watchdogOf(node) : undefined;
  return watchdog === undefined ? { devices } : { devices: [...devices, watchdog], watchdog };
}

/** A drill uses the first level that contains the named device. */
function drillDevices({ cib, options }: Cluster, node: string): readonly string[] {
  const config = readFencingConfig(cib.configuration);
  const target = nodeName(node);
  const hasTopology = fenceLevelsFor(config, target).length > 0;
  const levels = options.isFencing ? fencePlanFor(config, { target, action: 'off' }) : [];
  const devices = levels.flatMap((level, index) => {
    if (level.some((each) => isManualFenceDevice(each) || isWatchdogFenceDevice(each))) return [];
    const earlier = levels
      .slice(0, index)
      .flat()
      .map(({ id }) => id);
    return switchingDevicesOf(level).find(({ id }) => !earlier.includes(id)) ?? [];
  });
  return devices
    .filter(
      (each, index) => hasTopology || index === 0 || deviceKnowsTarget(each, target) === 'yes',
    )
    .map(({ id }) => id);
}

function addressOf(cluster: Cluster, resource: ClusterResource): readonly string[] {
  const address = isAddressAgent(resource.agent) ? addressParameters(cluster, resource).ip : '';
  return isIP(address) === 0 ? [] : [address];
}

async function givenChecks(
  context: RehearsalCluster,
  { peer }: Route,
  request: RehearsalRequest,
): Promise<Checks> {
  const checks = request.checks.map((target, index) => ({
    target,
    label: checkLabel(target, index),
    isTentative: false,
  }));
  for (const { target, label } of checks) {
    const failure = await context.check(peer, target, request.checkTimeoutMs);
    if (failure !== null) throw new Error(`${label} already fails from ${peer}: ${failure}`);
  }
  return checks;
}

/**
 * Returns the ports that the peer can reach at the floating addresses. If the services go to different nodes, it is
 * unknown which port follows which address.
 */
async function derivedChecks(
  context: RehearsalCluster,
  { node, peer, moves }: Route,
  addresses: readonly string[],
): Promise<Checks> {
  if (addresses.length === 0 || moves.some(({ to }) => to !== peer)) return [];
  const onPeer = await context.listeners(peer, addresses);
  const checks: Checks[number][] = [];
  const own = context.resourcePorts(node);
  // A server that runs on both nodes is unrelated, unless it is a resource such as a replicated database.
  const targets = (await context.listeners(node, addresses)).filter(
    (target) => !onPeer.includes(target) || own.includes(new URL(target).port),
  );
  for (const target of targets)
    if ((await context.check(peer, target, PORT_MS_MAX)) === null)
      checks.push({ target, label: target, isTentative: !onPeer.includes(target) });
  return checks;
}
