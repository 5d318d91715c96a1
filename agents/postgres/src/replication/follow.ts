/** The standby's monitor: keeps it following the primary, and gives it a promotion score if it may take over. */
import { type Outcome, success } from '@holdfast/agent';
import { isPostgresSuperseded } from '../data/adoption.ts';
import { checkPostgresSetup } from '../server/checks.ts';
import { publishPostgresRole, readPostgresView, setPromotionScore } from '../election/cluster.ts';
import {
  type PostgresConfiguration,
  readPostgresConfiguration,
  warnOfReadOnlyPostgres,
} from '../server/configuration.ts';
import { readPostgresControl } from '../server/control.ts';
import { checkPostgresDisks } from '../data/disk.ts';
import {
  findPostgresPrimary,
  newerPostgresStandbys,
  postgresPromotionScore,
  type PostgresView,
} from '../election/election.ts';
import { type PostgresFacts, requirePostgresFacts } from '../server/facts.ts';
import { awaitsHeldPostgres } from '../hold.ts';
import { publishRunningPostgres } from '../data/inventory.ts';
import { keepPostgresPasswordFile, readPostgresAlone } from '../data/marks.ts';
import { findOwnPostgresObstacle, findPostgresObstacle } from '../election/obstacles.ts';
import { changePostgresSettings, type PostgresProcess } from '../server/query.ts';
import { pollPostgres } from '../server/server.ts';
import { readPostgresMemory } from '../memory.ts';
import { tendStandbySlots } from '../slots/standby-slots.ts';
import { launchPostgresStandby } from '../standby.ts';
import {
  describePostgresObstacle,
  notePostgresPrimary,
  readPostgresStanding,
  reportPostgresObstacle,
} from '../election/standing.ts';
import { postgresUpstreamConnection } from '../server/start-script.ts';
import { applyInitialStandbyNames } from './strict.ts';
import {
  canFetchPostgresWal,
  checkPostgresLogin,
  followPostgresPrimary,
  isStreamingFromPostgresPrimary,
} from './upstream.ts';
import { type PostgresWorld, warnOnError } from '../world.ts';
import { surveyPostgresArchive } from './archive.ts';

type Standby = {
  readonly server: PostgresProcess;
  readonly view: PostgresView;
  readonly facts: PostgresFacts;
};

/** The startup process wakes up periodically, so a single sample may not show that it is at the end of the WAL. */
const END_SAMPLES_MS = 100;
const UNFOLLOWED = ['not-replicating', 'cannot follow the primary'] as const;

export async function tendPostgresStandby(
  world: PostgresWorld,
  server: PostgresProcess,
  facts: PostgresFacts,
): Promise<Outcome> {
  const configuration = await readPostgresConfiguration(world, server);
  if (facts.isPaused) {
    if (await needsHigherPostgresSettings(world, configuration))
      return launchPostgresStandby(world);
    world.warn('replay-paused', 'WAL replay is paused; to resume: SELECT pg_wal_replay_resume()');
  }
  const view = await readPostgresView(world);
  if (await isPostgresSuperseded(world, view)) return launchPostgresStandby(world);
  const primary = findPostgresPrimary(view.roles, view.self)?.node;
  const hasBadDisk = await checkPostgresDisks(world);
  const standby = { server, view, facts };
  const outcome =
    primary === undefined
      ? await standForElection(world, standby, hasBadDisk)
      : await standBy(world, { ...standby, primary, configuration }, hasBadDisk);
  warnOfReadOnlyPostgres(world, configuration);
  await checkPostgresSetup(world, view, configuration.settings);
  if (world.isMonitor === true)
    await surveyPostgresArchive(world, server, facts, primary !== undefined);
  return outcome;
}

/**
 * Replay pauses when the primary raises a setting above the standby's value. The control file has the new value by
 * then, so a restart picks it up; resuming would shut the server down.
 */
export async function needsHigherPostgresSettings(
  world: PostgresWorld,
  { settings }: PostgresConfiguration,
): Promise<boolean> {
  const control = await readPostgresControl(world);
  const low = [...control.settings].filter(([name, value]) => value > Number(settings[name]));
  const values = low.map(([name, value]) => `${name} = ${value}`).join(', ');
  if (low.length > 0) world.log('notice', `restarting the standby with the primary's ${values}`);
  return low.length > 0;
}

async function standBy(
  world: PostgresWorld,
  standby: Standby & { readonly primary: string; readonly configuration: PostgresConfiguration },
  hasBadDisk: boolean,
): Promise<Outcome> {
  const { server, view, facts, configuration } = standby;
  const role = { kind: 'standby', position: undefined } as const;
  await notePostgresPrimary(world, false);
  await publishPostgresRole(world, role, view);
  // A promotion must not wait for an attempt to connect to a lost node.
  const isReachable = view.nodes.get(standby.primary) === 'member';
  let restart: Outcome | undefined;
  await warnOnError(world, UNFOLLOWED, async () => {
    await keepPostgresPasswordFile(world);
    if (configuration.settings['wal_receiver_status_interval'] !== '1')
      await changePostgresSettings(world, server, { wal_receiver_status_interval: '1s' });
    await applyInitialStandbyNames(world, server, facts);
    if (isReachable) restart = await followPostgresPrimary(world, standby);
  });
  if (restart !== undefined) return restart;
  await warnOnError(world, ['slots', 'cannot maintain the replication slots'], () =>
    tendStandbySlots(world, standby),
  );
  const published = await publishRunningPostgres(world, view, facts);
  const isConnected = isStreamingFromPostgresPrimary(world, standby);
  // Connecting may have taken several seconds, during which the record may have changed.
  const now = isConnected ? published : await readPostgresView(world);
  const obstacle = findOwnPostgresObstacle(await readPostgresStanding(world, now, facts));
  if (obstacle !== undefined && obstacle.kind !== 'outdated')
    world.warn('not-promotable', describePostgresObstacle(world, now, obstacle));
  const score = postgresPromotionScore({ ...now, role, others: now.roles });
  await setPromotionScore(world, obstacle === undefined && !hasBadDisk ? score : undefined);
  // This can be slow, so it follows the decisions that depend on the view.
  if (isReachable && isConnected)
    await warnOnError(world, UNFOLLOWED, () => checkPostgresLogin(world, standby.primary));
  return success;
}

async function standForElection(
  world: PostgresWorld,
  standby: Standby,
  hasBadDisk: boolean,
): Promise<Outcome> {
  const facts = await publishPostgresPosition(world, standby);
  const standing = await readPostgresStanding(world, standby.view, facts);
  // Until the end of its WAL is known, the node keeps its current score.
  if (!facts.isAtEnd && !facts.isPaused) {
    world.warn('no-primary', 'there is no primary, and this standby is still replaying its WAL');
    return success;
  }
  const described = findPostgresObstacle(standing)?.kind === 'conflict';
  const view = await publishRunningPostgres(world, standby.view, facts, described);
  const obstacle = findPostgresObstacle({ ...standing, view });
  const role = { kind: 'standby', position: facts.position } as const;
  const candidate = { ...view, role, others: view.roles };
  const score =
    obstacle === undefined && !hasBadDisk ? postgresPromotionScore(candidate) : undefined;
  await enterElection(world, view, score);
  const [newer] = obstacle?.kind === 'behind' ? [obstacle.node] : newerPostgresStandbys(candidate);
  if (newer !== undefined && obstacle?.kind !== 'conflict')
    await fetchFromPostgresStandby(world, { ...standby, facts }, newer);
  return obstacle === undefined ? success : reportPostgresObstacle(world, view, obstacle);
}

async function enterElection(
  world: PostgresWorld,
  view: PostgresView,
  score: number | undefined,
): Promise<void> {
  if (score === undefined || !(await awaitsHeldPostgres(world, view)))
    await setPromotionScore(world, score);
}

/** Publishes the end of this standby's WAL if it has replayed all of it, and returns the latest facts. */
export async function publishPostgresPosition(
  world: PostgresWorld,
  { server, view, facts: first }: Standby,
): Promise<PostgresFacts> {
  let facts = first;
  if (!facts.isAtEnd)
    await pollPostgres(world, END_SAMPLES_MS, async () => {
      facts = await requirePostgresFacts(world, server);
      return facts.isAtEnd;
    });
  const position = facts.isAtEnd || facts.isPaused ? facts.position : undefined;
  await publishPostgresRole(world, { kind: 'standby', position }, view);
  return facts;
}

/** Streams missing WAL from a standby that is ahead, unless this node may have diverged from it. */
export async function fetchFromPostgresStandby(
  world: PostgresWorld,
  { server, view, facts }: Standby,
  node: string,
): Promise<void> {
  const connection = postgresUpstreamConnection(world, node);
  if (facts.upstream === connection && facts.slot === '') return;
  if (view.reports.get(node)?.system !== facts.system && view.reports.has(node)) return;
  if ((await readPostgresAlone(world))?.covered.includes(node) === false) return;
  // The WAL of an instance that has been away must be compared first. The setting would also outlast the election.
  const { hasRestarted } = await readPostgresMemory(world);
  if (hasRestarted === true && !(await canFetchPostgresWal(world, { server, facts }, node))) return;
  await changePostgresSettings(world, server, {
    primary_conninfo: connection,
    primary_slot_name: '',
  });
}
