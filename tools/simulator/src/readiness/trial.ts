/** Kills a node of a quiet cluster, and compares what happens with the cluster's own failover forecast. */
import { assert, epochMs } from '@holdfast/base';
import { cibSnapshot } from '@holdfast/controller';
import { readNodeActivity, readNodeLossFacts } from '@holdfast/node';
import { type FailoverForecast, forecastFailover } from '@holdfast/readiness';
import { between, type Host, pick, randomStream, type World } from '@holdfast/world';
import { DurabilityChecker } from '../checks/durability.ts';
import { clusterWiring } from '../cluster/fencing.ts';
import { worldOf } from '../cluster/world.ts';
import { drawCluster } from '../draw/cluster.ts';
import { withSbd } from '../draw/sbd.ts';
import { withVolume } from '../draw/volume.ts';
import { Operator } from '../run/operator.ts';
import { Player } from '../run/player.ts';
import { Waivers } from '../run/waivers.ts';
import { type ClusterDesign, primitivesOf } from '../scenario/scenario.ts';
import { attachVolume } from '../volume/volume.ts';
import { drawConditions } from './conditions.ts';

export type Trial = {
  readonly world: World;
  readonly cluster: ClusterDesign;
  readonly victim: string;
  readonly forecast: FailoverForecast;
  readonly isReady: boolean;
  /** The services that were not running again at the end. */
  readonly missing: readonly string[];
  /** True if every service ran again, but the cluster was still moving services at the end. */
  readonly isRestless: boolean;
};

const STEP_MS = 1000;
/** A cluster is quiet if nothing has changed for this long, which exceeds every monitor interval. */
const QUIET_MS = 25_000;
/** A service that ran this recently at the end of a trial is being moved, and has not been lost. */
const MOVE_MS_MAX = 90_000;
const WAIT_MS_MAX = 300_000;

/** Returns undefined if the seed's cluster never becomes quiet, or has nothing to fail over. */
export function runReadinessTrial(seed: number): Trial | undefined {
  const random = randomStream(seed, 'readiness');
  const level = 'memberships';
  const cluster = withVolume(random, withSbd(random, drawCluster(random, { level })));
  const world = worldOf({ seed, level, cluster, steps: [], lengthMs: 0 });
  const stage = {
    ...{ world, cluster, waivers: new Waivers(world), operator: new Operator(world) },
    durability: new DurabilityChecker(world, cluster),
  };
  attachVolume(stage);
  if (!runUntilQuiet(world, cluster)) return undefined;
  const { steps, lengthMs } = drawConditions({ random, cluster, wiring: clusterWiring(cluster) });
  new Player(stage, () => undefined).start(steps);
  world.run(lengthMs + between(random, 1, 20_000));
  if (steps.length > 0 && !runUntilQuiet(world, cluster)) return undefined;
  const observer = pick(random, membersOf(world));
  const whole = forecastOn(observer, cluster);
  if (whole === undefined) return undefined;
  const before = servicesOf(world, cluster);
  // An instance that an operator has marked as failed may keep running.
  const isMarked = steps.some(({ kind }) => kind === 'fail-resource');
  const forecast = withoutOutages(whole, isMarked ? [] : before);
  if (forecast.nodes.length === 0 || before.length === 0) return undefined;
  const { node: victim, isReady } = pick(random, forecast.nodes);
  world.log('world', `${observer.name} forecasts ${JSON.stringify(forecast)}`);
  // A forecast that concerns only a power loss is tested with one.
  const isPowerAtRisk = forecast.causes.some(({ code }) => code === 'power-loss');
  kill(world, victim, isPowerAtRisk || random.chance(1, 2));
  return { world, cluster, victim, forecast, isReady, ...observeRecovery(world, cluster, before) };
}

/**
 * Removes the cause `resource-down`, so that a service that is already down cannot hide a wrong forecast for the
 * others. A service that really has a promoted instance must not be reported as down.
 */
function withoutOutages(forecast: FailoverForecast, running: readonly string[]): FailoverForecast {
  const outages = forecast.causes.filter(({ code }) => code === 'resource-down');
  const causes = forecast.causes.filter((cause) => !outages.includes(cause));
  if (causes.length === forecast.causes.length) return forecast;
  // The cluster cannot know what still runs on an absent node.
  const isComplete = causes.every(({ code }) => !code.startsWith('node-'));
  for (const { subject } of isComplete ? outages : [])
    assert(!running.includes(`${subject} (promoted)`), `${subject} is really down`);
  const nodes = forecast.nodes.map((each) => ({
    ...each,
    isReady: causes.every((cause) => !cause.nodes.includes(each.node)),
  }));
  return { ...forecast, causes, nodes };
}

function observeRecovery(
  world: World,
  cluster: ClusterDesign,
  before: readonly string[],
): Pick<Trial, 'missing' | 'isRestless'> {
  const ranAt = new Map<string, number>();
  // The services must also stay: a survivor may reset itself later.
  const isStable = runUntilStable(world, () => {
    const running = servicesOf(world, cluster);
    for (const service of running) ranAt.set(service, world.now());
    return before.every((service) => running.includes(service)) ? 'recovered' : undefined;
  });
  const missing = before.filter(
    (service) => (ranAt.get(service) ?? -Infinity) < world.now() - MOVE_MS_MAX,
  );
  return { missing, isRestless: !isStable && missing.length === 0 };
}

function membersOf({ hosts }: World): readonly Host[] {
  return hosts.filter(({ daemon }) => daemon?.isCurrent() === true);
}

export function forecastOn(host: Host, { tokenMs }: ClusterDesign): FailoverForecast | undefined {
  const { daemon } = host;
  const facts = daemon && readNodeLossFacts(daemon.node);
  if (daemon === undefined || facts === undefined) return undefined;
  const cib = cibSnapshot(daemon.node.controller);
  const now = epochMs(host.wallMs());
  const reports = { warnings: [], disks: [], missingFiles: [], failingQueries: [] };
  return forecastFailover({ cib, now, facts, ...reports, detectMs: 2.2 * tokenMs });
}

/** The node stays dead even if its fence device powers it on, so that its return cannot hide a failed recovery. */
function kill(world: World, victim: string, isUnplugged: boolean): void {
  const host = world.hosts.find(({ name }) => name === victim);
  world.log('world', `${victim} ${isUnplugged ? 'is unplugged' : 'breaks down'}`);
  world.on('powered-on', ({ node }) => {
    if (node === victim) world.queue.after(0, () => host?.powerOff('panic'));
  });
  if (isUnplugged) world.hardware.fail(victim);
  else host?.powerOff('panic');
}

/** Returns what is really running, regardless of what the cluster believes. */
function servicesOf({ hosts }: World, { resources }: ClusterDesign): readonly string[] {
  return resources.flatMap(primitivesOf).flatMap((id) => {
    const healthy = hosts
      .flatMap(({ services }) => services.get(id) ?? [])
      .filter((each) => each.isHealthy);
    return [
      ...(healthy.length > 0 ? [id] : []),
      ...(healthy.some(({ isPromoted }) => isPromoted) ? [`${id} (promoted)`] : []),
    ];
  });
}

function runUntilQuiet(world: World, cluster: ClusterDesign): boolean {
  return runUntilStable(world, () => {
    const nodes = membersOf(world).flatMap(({ daemon }) => daemon?.node ?? []);
    const views = new Set(
      nodes.map(({ controller: { view } }) => view.kind === 'agreed' && view.id),
    );
    // The nodes of a split cluster know nothing about the services on the other side.
    const isIdle = views.size === 1 && nodes.every((node) => readNodeActivity(node) === 'idle');
    return isIdle ? [...views, ...servicesOf(world, cluster)].join() : undefined;
  });
}

/** Runs until `read` has returned the same defined value for `QUIET_MS`. Returns false if that does not happen. */
function runUntilStable(world: World, read: () => string | undefined): boolean {
  let last = { value: read(), sinceMs: world.now() };
  for (const end = world.now() + WAIT_MS_MAX; world.now() < end;) {
    if (!world.run(STEP_MS)) return false;
    const value = read();
    if (value !== last.value) last = { value, sinceMs: world.now() };
    if (value !== undefined && world.now() - last.sinceMs >= QUIET_MS) return true;
  }
  return false;
}
