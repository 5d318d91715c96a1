/**
 * An instance is held, which means that it runs without a server, whenever starting a standby would do harm. Recovery
 * empties the unlogged tables of a cleanly stopped primary, and would take a restored backup past its target.
 */
import { failed, type Outcome, success } from '@holdfast/agent';
import { describeUnadoptedPostgres, offerPostgresAdoption } from './data/adoption.ts';
import { checkStoppedPostgres } from './server/checks.ts';
import {
  publishPostgresReport,
  publishPostgresRole,
  setPromotionScore,
} from './election/cluster.ts';
import { readPostgresControl } from './server/control.ts';
import { checkPostgresDisks } from './data/disk.ts';
import {
  findPostgresPrimary,
  isPromotablePostgresNode,
  newerPostgresStandbys,
  postgresPromotionScore,
  type PostgresView,
} from './election/election.ts';
import { publishPostgresDescription } from './data/inventory.ts';
import { postponePostgresJob } from './data/job.ts';
import { readPostgresMemory, rememberPostgres } from './memory.ts';
import { findPostgresObstacle } from './election/obstacles.ts';
import { describePsqlError } from './server/session.ts';
import { readPostgresCleanEnd } from './shutdown.ts';
import { readPostgresStanding, reportPostgresObstacle } from './election/standing.ts';
import { postgresCommand } from './server/start-script.ts';
import { isNewerWalPosition, type WalPosition } from '@holdfast/base/postgres-wal';
import { type PostgresWorld, runAsPostgres } from './world.ts';

export type CleanPostgresHold = {
  readonly kind: 'clean';
  readonly system: string;
  readonly position: WalPosition;
};

export type PostgresHold =
  | CleanPostgresHold
  | { readonly kind: 'untouched'; readonly reason: string };

/** With equal data, the stopped primary wins the election, unless its server has just failed to start. */
const RESUME_BONUS = 5;
/** How long the nodes wait for the stopped primary's promotion, in addition to two monitor intervals. */
const PATIENCE_MS = 20_000;

/** Returns the reason to run no server, if there is one. The view must contain this node's current report. */
export async function findPostgresHold(
  world: PostgresWorld,
  view: PostgresView,
): Promise<PostgresHold | undefined> {
  const { self } = view;
  const hasPrimary = findPostgresPrimary(view.roles, self) !== undefined;
  if (describeUnadoptedPostgres(view, self) !== undefined)
    return { kind: 'untouched', reason: offerPostgresAdoption(world, view, self) };
  if (hasPrimary || view.reports.get(self)?.isShutDown !== true) return undefined;
  const control = await readPostgresControl(world);
  const position = await readPostgresCleanEnd(world, control);
  return position && { kind: 'clean', system: control.system, position };
}

/** Fails if the configuration is invalid, as the start of a server would. */
export async function holdPostgres(
  world: PostgresWorld,
  view: PostgresView,
  hold: PostgresHold,
): Promise<Outcome> {
  if (hold.kind === 'clean') {
    const { code, stderr } = await runAsPostgres(world, postgresCommand(world, '-C', 'port'));
    if (code !== 0) {
      const problems = [describePsqlError(stderr), ...(await checkStoppedPostgres(world))];
      return failed(`the server cannot be started: ${problems.join('; ')}`);
    }
  }
  await publishPostgresHold(world, view, hold);
  await postponePostgresJob(world, 'held');
  return success;
}

export async function publishPostgresHold(
  world: PostgresWorld,
  view: PostgresView,
  hold: PostgresHold,
): Promise<void> {
  if (hold.kind === 'clean')
    return publishPostgresRole(world, { kind: 'standby', position: hold.position }, view);
  await setPromotionScore(world, undefined);
  await publishPostgresRole(world, { kind: 'empty' }, view);
  world.warn('restore', hold.reason);
}

/** Sets the promotion score of a stopped primary. Returns undefined if it needs a server to receive or send WAL. */
export async function standHeldPostgres(
  world: PostgresWorld,
  view: PostgresView,
  hold: CleanPostgresHold,
): Promise<Outcome | undefined> {
  const obstacle = findPostgresObstacle(await readPostgresStanding(world, view, hold));
  if (obstacle !== undefined) {
    await setPromotionScore(world, undefined);
    if (obstacle.kind === 'behind') return undefined;
    const shown =
      obstacle.kind === 'conflict' ? await publishPostgresDescription(world, view) : view;
    return reportPostgresObstacle(world, shown, obstacle);
  }
  const role = { kind: 'standby', position: hold.position } as const;
  const candidate = { ...view, role, others: view.roles };
  if (newerPostgresStandbys(candidate).length > 0) return undefined;
  // A constraint may prevent this node's promotion, and the standby cannot take over without the missing WAL.
  if (hasPostgresStandbyBehind(view, hold.position) && !(await isPatient(world))) return undefined;
  const score = (await checkPostgresDisks(world)) ? undefined : postgresPromotionScore(candidate);
  const { hasResumeFailed = false } = await readPostgresMemory(world);
  await setPromotionScore(world, score && score + (hasResumeFailed ? -RESUME_BONUS : RESUME_BONUS));
  await publishPostgresReport(world, { isScored: true });
  return success;
}

export function hasPostgresStandbyBehind(view: PostgresView, end: WalPosition): boolean {
  return [...view.roles].some(
    ([node, role]) =>
      isPromotablePostgresNode(node, view.states) &&
      view.reports.get(node)?.system === view.reports.get(view.self)?.system &&
      role.kind === 'standby' &&
      isNewerWalPosition(end, role.position ?? end),
  );
}

/** A standby must not win the election merely because its monitor runs before that of the stopped primary. */
export async function awaitsHeldPostgres(
  world: PostgresWorld,
  { self, reports, roles, states }: PostgresView,
): Promise<boolean> {
  const isExpected = [...reports].some(
    ([node, { isShutDown, isScored, system }]) =>
      node !== self &&
      isShutDown === true &&
      isScored !== true &&
      system === reports.get(self)?.system &&
      roles.get(node)?.kind !== 'empty' &&
      isPromotablePostgresNode(node, states),
  );
  return isExpected && isPatient(world);
}

async function isPatient(world: PostgresWorld): Promise<boolean> {
  const now = world.monotonicNow();
  const { waitingSince = now } = await readPostgresMemory(world);
  await rememberPostgres(world, { waitingSince });
  return now - waitingSince < PATIENCE_MS + 2 * Number(world.meta['interval'] ?? 0);
}
