/**
 * On the primary: keeps synchronous_standby_names, the mark `alone` and the record consistent.
 *
 * Power may fail between any two steps, so their order matters. To drop a standby, write the mark, update the record,
 * check that no dropped node is unclean, and only then change the setting. To add a standby, change the setting, wait
 * for a checkpoint and for the standby to flush its WAL, update the record, and then update the mark.
 */
import { changedPostgresLagStates, recentWalSamples } from './asynchronous.ts';
import { publishPostgresReport, readPostgresNodes, readPostgresView } from '../election/cluster.ts';
import { isDurableCommitSetting, type PostgresConfiguration } from '../server/configuration.ts';
import type { PostgresDataStates, PostgresView } from '../election/election.ts';
import { type PostgresFacts, requirePostgresFacts } from '../server/facts.ts';
import { markPostgresAlone, type PostgresAlone } from '../data/marks.ts';
import { readPostgresMemory, rememberPostgres } from '../memory.ts';
import {
  changePostgresSettings,
  executePostgres,
  type PostgresProcess,
  psqlCommand,
} from '../server/query.ts';
import { changePostgresRecord } from '../election/record.ts';
import { type PresentStandbys, readPresentPostgresStandbys } from './senders.ts';
import { pollPostgres } from '../server/server.ts';
import { warnOfStrictMode } from './strict.ts';
import { findStandbysBehindSubscribers, holdSubscribersBehind } from '../slots/subscribers.ts';
import {
  nextSynchronousStep,
  readSynchronousStandbyNames,
  synchronousStandbyNames,
} from './synchronous.ts';
import { postgresEnvironment, type PostgresWorld } from '../world.ts';

type Primary = {
  readonly server: PostgresProcess;
  readonly view: PostgresView;
  readonly facts: PresentStandbys;
  readonly configuration: PostgresConfiguration;
};

/** If a step takes longer than this, the next monitor continues it. */
const WAIT_MS = 2000;
const STEPS_MAX = 4;
const TENDING_MS = 4000;

export async function tendPostgresReplication(
  world: PostgresWorld,
  server: PostgresProcess,
  configuration: PostgresConfiguration,
): Promise<void> {
  const until = world.monotonicNow() + TENDING_MS;
  for (let step = 0; step < STEPS_MAX && world.monotonicNow() < until; step += 1) {
    const facts = await readPresentPostgresStandbys(world, server, await readPostgresView(world));
    const primary = { server, facts, configuration, view: await readPostgresView(world) };
    // After a split brain, the cluster uses the record from one partition, and this primary may have been in the
    // other.
    if (primary.view.states.get(world.node) !== 'complete') return;
    if (!world.settings.isSynchronous) return recordLags(world, primary);
    if (!isDurableCommitSetting(configuration.synchronousCommit))
      return enforceDurableCommits(world, primary, configuration.synchronousCommit);
    if (!(await takeSynchronousStep(world, primary))) return;
  }
}

/** Returns true if another step may follow. */
async function takeSynchronousStep(world: PostgresWorld, primary: Primary): Promise<boolean> {
  const { view, facts } = primary;
  const required = readSynchronousStandbyNames(facts.standbyNames, world.settings.isStrict);
  if (required === undefined) return continueWithout(world, primary, otherNodes(view), []);
  await holdSubscribersBehind(world, primary, required);
  const intact = world.settings.isStrict ? required.filter((node) => isIntact(primary, node)) : [];
  const step = nextSynchronousStep({ ...view, standbys: facts.standbys, required, intact });
  switch (step?.kind) {
    case undefined:
      warnOfStrictMode(world, facts);
      await markCoveredNodes(world, view, facts);
      return false;
    case 'blocked':
      warnOfBlockedCommits(world, step.nodes);
      return false;
    case 'go-on-without':
      return continueWithout(world, primary, step.nodes, step.required);
    case 'wait-for':
      await waitFor(world, primary.server, step.required);
      return true;
    case 'complete':
      return completeStandby(world, primary, step.node);
  }
}

function isIntact({ view, facts }: Primary, node: string): boolean {
  const isRunning = view.nodes.get(node) === 'member' && view.roles.get(node)?.kind === 'standby';
  return isRunning && !facts.duplicates.includes(node);
}

function otherNodes({ self, states }: PostgresView): readonly string[] {
  return [...states.keys()].filter((node) => node !== self);
}

function warnOfBlockedCommits(world: PostgresWorld, nodes: readonly string[]): void {
  world.warn('commits-blocked', `commits are blocked until ${nodes.join(', ')} is confirmed off`);
}

/** Commits have not been waiting for the standbys, so each standby must be verified as complete again. */
async function enforceDurableCommits(
  world: PostgresWorld,
  primary: Primary,
  value: string,
): Promise<void> {
  world.warn(
    'synchronous-commit',
    `synchronous_commit is ${value}, so commits do not wait for a standby; the agent sets it to on. If this warning persists, remove the setting from the server's command line`,
  );
  await changePostgresSettings(world, primary.server, { synchronous_commit: 'on' });
  await continueWithout(world, primary, otherNodes(primary.view), []);
}

async function markAlone(world: PostgresWorld, alone: PostgresAlone | undefined): Promise<void> {
  await markPostgresAlone(world, alone);
  await publishPostgresReport(world, { alone });
}

/** Removes the mark once commits wait for every recorded node. */
async function markCoveredNodes(
  world: PostgresWorld,
  view: PostgresView,
  { standbyNames, position }: PostgresFacts,
): Promise<void> {
  const required = readSynchronousStandbyNames(standbyNames) ?? [];
  const alone = synchronousMark(view, position.timeline, required);
  const isShared = alone.covered.length > 0 && alone.covered.length === otherNodes(view).length;
  await markAlone(world, isShared ? undefined : alone);
}

function synchronousMark(
  { states }: PostgresView,
  timeline: number,
  required: readonly string[],
): PostgresAlone {
  const covered = required.filter((node) => states.get(node) === 'complete');
  return { timeline, covered, isSynchronous: covered.length > 0 };
}

async function waitFor(
  world: PostgresWorld,
  server: PostgresProcess,
  required: readonly string[],
): Promise<void> {
  const names = synchronousStandbyNames(required, world.settings.isStrict);
  await rememberPostgres(world, { barrier: undefined });
  await changePostgresSettings(world, server, { synchronous_standby_names: names });
  await pollPostgres(world, WAIT_MS, async () => {
    const { standbyNames, standbys } = await requirePostgresFacts(world, server);
    const awaited = standbys.filter(({ node }) => required.includes(node));
    return standbyNames === names && awaited.every(({ isSynchronous }) => isSynchronous);
  });
}

async function continueWithout(
  world: PostgresWorld,
  { server, view, facts }: Primary,
  nodes: readonly string[],
  required: readonly string[],
): Promise<boolean> {
  await markAlone(world, synchronousMark(view, facts.position.timeline, required));
  await changePostgresRecord(world, facts.system, (states) => outdatePostgresNodes(states, nodes));
  // Read the membership after changing the record: any node that is still a member has stored the change.
  const known = await readPostgresNodes(world);
  const unclean = nodes.filter((node) => known.get(node) === 'unclean');
  if (unclean.length > 0) {
    warnOfBlockedCommits(world, unclean);
    return false;
  }
  const { isStrict } = world.settings;
  if (facts.standbyNames === synchronousStandbyNames(required, isStrict)) return true;
  await waitFor(world, server, required);
  const state = isStrict && required.length === 0 ? 'blocked' : 'continuing';
  if (nodes.length > 0)
    world.log('warning', `commits are ${state} without ${nodes.join(', ')}, which is now outdated`);
  return true;
}

/** Skips nodes that have no entry, because such a node is never promoted while another node is complete. */
function outdatePostgresNodes(
  states: PostgresDataStates,
  nodes: readonly string[],
): PostgresDataStates {
  return new Map(nodes.filter((node) => states.has(node)).map((node) => [node, 'outdated']));
}

/** Records that `node` alone has complete data. */
export function recordSolePostgresNode(
  world: PostgresWorld,
  { node, system }: { readonly node: string; readonly system: string },
): Promise<void> {
  return changePostgresRecord(
    world,
    system,
    (states) => new Map([...outdatePostgresNodes(states, [...states.keys()]), [node, 'complete']]),
  );
}

async function completeStandby(
  world: PostgresWorld,
  { server, facts }: Primary,
  node: string,
): Promise<boolean> {
  if (!(await passBarrier(world, server))) return false;
  const { position } = await requirePostgresFacts(world, server);
  const hasFlushed = await pollPostgres(world, WAIT_MS, async () => {
    const { standbys, standbyNames } = await requirePostgresFacts(world, server);
    const standby = standbys.find((each) => each.node === node && each.isSynchronous);
    return standbyNames === facts.standbyNames && (standby?.flushed ?? -1n) >= position.location;
  });
  if (!hasFlushed) return false;
  await changePostgresRecord(world, facts.system, () => new Map([[node, 'complete']]));
  await markCoveredNodes(world, await readPostgresView(world), facts);
  world.log('info', `${node} has every commit, and commits wait for it`);
  return true;
}

/**
 * Commits wait only after the checkpointer has read the new setting, which it does before it starts a checkpoint. On
 * a busy server a checkpoint can exceed the monitor's timeout, so the checkpoint runs in the background.
 */
async function passBarrier(world: PostgresWorld, server: PostgresProcess): Promise<boolean> {
  const ask = (sql: string): Promise<string> => executePostgres(world, server, sql);
  const barrier =
    (await readPostgresMemory(world)).barrier ??
    (await ask("select pg_current_wal_insert_lsn() - '0/0'"));
  await rememberPostgres(world, { barrier });
  const isPassed = async (): Promise<boolean> =>
    (await ask(`select redo_lsn - '0/0' >= ${BigInt(barrier)} from pg_control_checkpoint()`)) ===
    't';
  if (await isPassed()) return true;
  const name = 'holdfast-checkpoint';
  const running = `select count(*) from pg_stat_activity where application_name = '${name}'`;
  if ((await ask(running)) === '0') {
    const psql = psqlCommand(world, {
      host: server.host,
      port: server.port,
      application_name: name,
    });
    const { user } = world.settings;
    await world.launch(['runuser', '-u', user, '--', ...psql, '--command=checkpoint'], {
      directory: '/',
      env: postgresEnvironment(world.settings),
    });
  }
  return pollPostgres(world, WAIT_MS, isPassed);
}

async function recordLags(world: PostgresWorld, primary: Primary): Promise<void> {
  const { server, view, facts } = primary;
  const { maxLagBytes, maxLagMs } = world.settings;
  const samples = recentWalSamples(
    (await readPostgresMemory(world)).walSamples ?? [],
    [String(facts.position.location), world.monotonicNow()],
    maxLagMs,
  );
  await rememberPostgres(world, { walSamples: samples });
  const due = BigInt(samples[0]?.[0] ?? facts.position.location);
  const overdue = facts.standbys.filter(({ flushed }) => flushed < due).map(({ node }) => node);
  const proposed = changedPostgresLagStates({
    ...view,
    standbys: facts.standbys,
    maxLagBytes,
    overdue,
  });
  const complete = (states: PostgresDataStates): readonly string[] =>
    [...states.keys()].filter((node) => node !== view.self && states.get(node) === 'complete');
  // An unclean node may not know that it is outdated. The next monitor releases a standby that this one outdates.
  const unclean = otherNodes(view).filter((node) => view.nodes.get(node) === 'unclean');
  const joining = complete(proposed);
  await holdSubscribersBehind(world, primary, [...complete(view.states), ...joining, ...unclean]);
  const behind = joining.length > 0 ? await findStandbysBehindSubscribers(world, primary) : [];
  const changes = new Map(
    [...proposed].filter(([node, state]) => state === 'outdated' || !behind.includes(node)),
  );
  const covered = complete(new Map([...view.states, ...changes]));
  // Commits do not wait for any standby in this case, so the record is changed even if the mark cannot be written.
  if (changes.size > 0) await changePostgresRecord(world, facts.system, () => changes);
  await markAlone(world, { timeline: facts.position.timeline, covered });
  if (facts.standbyNames !== '') await waitFor(world, server, []);
  for (const [node, state] of changes)
    if (state === 'outdated') world.log('warning', `${node} is too far behind and is now outdated`);
}
