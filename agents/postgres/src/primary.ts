/** The primary's monitor: replication, slots, the promotion score, and warnings about lost redundancy. */
import { type Outcome, promoted } from '@holdfast/agent';
import { warnOfPostgresArchiver } from './replication/archive.ts';
import { checkPostgresSetup } from './server/checks.ts';
import {
  publishPostgresRole,
  readPostgresView,
  setPromotionScore,
  publishPostgresLags,
} from './election/cluster.ts';
import {
  type PostgresConfiguration,
  readPostgresConfiguration,
  warnOfReadOnlyPostgres,
} from './server/configuration.ts';
import { checkPostgresDisks } from './data/disk.ts';
import {
  findPostgresPrimary,
  postgresPromotionScore,
  type PostgresView,
} from './election/election.ts';
import { type PostgresFacts, requirePostgresFacts } from './server/facts.ts';
import { publishRunningPostgres } from './data/inventory.ts';
import { markPostgresAlone, readPostgresAlone } from './data/marks.ts';
import { readPostgresMemory } from './memory.ts';
import type { PostgresProcess } from './server/query.ts';
import { changePostgresRecord } from './election/record.ts';
import { warnOfPossiblePostgresLoss } from './election/resumption.ts';
import { tendPostgresReplication } from './replication/replication.ts';
import { tendPostgresSlots } from './slots/slots.ts';
import { notePostgresPrimary, postgresPeers } from './election/standing.ts';
import { guardPostgresAgainstUnit } from './server/units.ts';
import { formatMegabytes, type PostgresWorld, warnOnError } from './world.ts';

export async function tendPostgresPrimary(
  world: PostgresWorld,
  server: PostgresProcess,
  facts: PostgresFacts,
): Promise<Outcome> {
  const before = await readPostgresView(world);
  const { timeline } = facts.position;
  if (await isUnexpectedPrimary(world, before)) {
    // The cluster will demote this server. The mark ensures that the commits it has acknowledged are saved.
    await markPostgresAlone(world, { timeline, covered: [] });
    await setPromotionScore(world, undefined);
    return promoted;
  }
  const role = { kind: 'primary', timeline } as const;
  await publishPostgresRole(world, role, before);
  await warnOnError(world, ['disk-space', 'cannot write next to the data directory'], async () => {
    const alone = await readPostgresAlone(world);
    if (alone !== undefined) await markPostgresAlone(world, { ...alone, timeline });
  });
  const published = await publishRunningPostgres(world, before, facts);
  await notePostgresPrimary(world, true);
  await checkPostgresDisks(world);
  const configuration = await readPostgresConfiguration(world, server);
  const problem = world.settings.isSynchronous
    ? ([
        'commits-blocked',
        'cannot update the list of synchronous standbys, so commits may be blocked',
      ] as const)
    : (['record-failed', 'cannot record which standbys may take over'] as const);
  let tended: PostgresView | undefined;
  await warnOnError(world, problem, async () => {
    const view = needsRecording(before) ? await recordSelf(world, facts) : published;
    tended = await tendPostgresReplication(world, { server, configuration, view });
  });
  const view = tended ?? (await readPostgresView(world));
  await setPromotionScore(world, postgresPromotionScore({ ...view, role, others: view.roles }));
  await warnOnError(world, ['slots', 'cannot maintain the replication slots'], async () => {
    await guardPostgresAgainstUnit(world);
    await tendPostgresSlots(world, { server, view, facts, configuration });
  });
  const after = await requirePostgresFacts(world, server);
  // When a WAL sender exits, the monitor runs immediately, so commits are not blocked for a whole interval.
  for (const { node, pid } of after.standbys) if (view.nodes.has(node)) world.watchProcess?.(pid);
  warnOfStandbys(world, view, after);
  await publishPostgresLags(
    world,
    after.standbys.filter(({ node }) => view.nodes.has(node)),
  );
  warnOfConfiguration(world, configuration);
  await warnOfPossiblePostgresLoss(world);
  await warnOfPostgresArchiver(world, server);
  warnOfReadOnlyPostgres(world, configuration);
  await checkPostgresSetup(world, view, configuration.settings);
  return promoted;
}

/** Returns the view with the new record. */
async function recordSelf(world: PostgresWorld, { system }: PostgresFacts): Promise<PostgresView> {
  await changePostgresRecord(world, system, () => new Map([[world.node, 'complete']]));
  return readPostgresView(world);
}

/** The record was removed, is overridden by an adoption or by `resume-policy`, or comes from an older agent. */
function needsRecording({ self, states, system, adopted, isOverridden }: PostgresView): boolean {
  return (
    states.size === 0 ||
    adopted === self ||
    isOverridden === true ||
    (system === undefined && states.get(self) === 'complete')
  );
}

/** Returns true for a standby that was promoted by hand, and for one of several servers found running at the start. */
async function isUnexpectedPrimary(world: PostgresWorld, view: PostgresView): Promise<boolean> {
  const role = world.meta['role'] ?? '';
  if (/^(Unpromoted|Slave)$/i.test(role)) return true;
  if (view.states.size === 0 && (await readPostgresMemory(world)).isCurrent !== true)
    return postgresPeers(world, view).length > 0;
  const isExpected =
    /^(Promoted|Master)$/i.test(role) || view.roles.get(view.self)?.kind === 'primary';
  return !isExpected && findPostgresPrimary(view.roles, view.self) !== undefined;
}

function warnOfStandbys(world: PostgresWorld, view: PostgresView, facts: PostgresFacts): void {
  const { isSynchronous, maxLagBytes } = world.settings;
  const { self, states, roles, nodes } = view;
  const describe = (node: string): string => {
    const sender = facts.standbys.find((each) => each.node === node);
    if (sender !== undefined)
      return `${node} is catching up (${formatMegabytes(sender.lagBytes)} behind)`;
    if (nodes.get(node) !== 'member') return `${node} is offline`;
    if (roles.get(node)?.kind === 'empty') return `${node} has no copy yet`;
    return roles.has(node) ? `${node} is not connected` : `the server on ${node} is stopped`;
  };
  const peers = postgresPeers(world, view);
  const ready = peers.filter(
    (node) => states.get(node) === 'complete' && facts.standbys.some((each) => each.node === node),
  );
  const missing = peers.filter((n) => !ready.includes(n) && (states.has(n) || roles.has(n)));
  if (ready.length === 0 && peers.length > 0) {
    const kind = isSynchronous ? 'a synchronous' : 'an up-to-date';
    const reasons = (missing.length > 0 ? missing : peers).map(describe).join('; ');
    world.warn(
      'no-standby',
      `${self} is running without ${kind} standby, so no failover is possible: ${reasons}`,
    );
  } else if (missing.length > 0) world.warn('standby-missing', missing.map(describe).join('; '));
  const slow = facts.standbys
    .filter(({ node, replayLagBytes }) => ready.includes(node) && replayLagBytes > maxLagBytes)
    .map(({ node, replayLagBytes }) => `${node} has ${formatMegabytes(replayLagBytes)} to replay`);
  if (slow.length > 0) world.warn('replication-lag', `${slow.join('; ')}, which delays a failover`);
}

function warnOfConfiguration(world: PostgresWorld, configuration: PostgresConfiguration): void {
  const { weakCommits, raised } = configuration;
  if (weakCommits !== null && world.settings.isSynchronous)
    world.warn(
      'synchronous-commit-override',
      `synchronous_commit is overridden for ${weakCommits.map((each) => each || 'all roles').join(', ')}, so a failover can lose these commits; use ALTER ROLE or ALTER DATABASE with RESET synchronous_commit`,
    );
  if (raised !== null)
    world.warn(
      'settings-raised',
      `the server runs with ${raised.join(', ')} from the previous primary instead of its configured value; configure that value on this node, or lower it by restarting the primary in maintenance mode`,
    );
}
