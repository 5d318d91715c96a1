/**
 * On the primary: keeps synchronous_standby_names, the mark `alone` and the record consistent.
 *
 * Power may fail between any two steps, so their order matters. To drop a standby, write the mark, update the record,
 * check that no dropped node is unclean, and only then change the setting. To add a standby, change the setting, wait
 * for a checkpoint and for the standby to flush its WAL, update the record, and then update the mark.
 */
import { changedPostgresLagStates } from './asynchronous.ts';
import { passPostgresBarrier } from './barrier.ts';
import { publishPostgresReport, readPostgresNodes, readPostgresView } from '../election/cluster.ts';
import { isDurableCommitSetting, type PostgresConfiguration } from '../server/configuration.ts';
import type { PostgresDataStates, PostgresView } from '../election/election.ts';
import { type PostgresFacts, requirePostgresFacts } from '../server/facts.ts';
import { isPostgresMarkedAs, markPostgresAlone, type PostgresAlone } from '../data/marks.ts';
import { rememberPostgres } from '../memory.ts';
import { changePostgresSettings, type PostgresProcess } from '../server/query.ts';
import { changePostgresRecord } from '../election/record.ts';
import {
  findOverduePostgresStandbys,
  type PresentStandbys,
  readPresentPostgresStandbys,
} from './senders.ts';
import { pollPostgres } from '../server/server.ts';
import { warnOfStrictMode } from './strict.ts';
import { findStandbysBehindSubscribers, holdSubscribersBehind } from '../slots/subscribers.ts';
import {
  nextSynchronousStep,
  readSynchronousStandbyNames,
  synchronousStandbyNames,
  type SynchronousStep,
} from './synchronous.ts';
import type { PostgresWorld } from '../world.ts';

type Primary = {
  readonly server: PostgresProcess;
  readonly view: PostgresView;
  readonly facts: PresentStandbys;
  readonly overdue: readonly string[];
  readonly configuration: PostgresConfiguration;
};

/** If a step takes longer than this, the next monitor continues it. */
const WAIT_MS = 2000;
const STEPS_MAX = 4;
const TENDING_MS = 4000;

/** Returns the view as it is afterward. The cluster is asked again only before and after a change. */
export async function tendPostgresReplication(
  world: PostgresWorld,
  { server, configuration, view: given }: Pick<Primary, 'server' | 'configuration' | 'view'>,
): Promise<PostgresView> {
  const until = world.monotonicNow() + TENDING_MS;
  let view = given;
  for (let step = 0; step < STEPS_MAX && world.monotonicNow() < until; step += 1) {
    const facts = await readPresentPostgresStandbys(world, server, view);
    const { isSynchronous } = world.settings;
    const overdue = isSynchronous ? [] : await findOverduePostgresStandbys(world, facts);
    const primary = { server, facts, overdue, configuration, view };
    if (await isSettled(world, primary)) {
      await takeStep(world, primary);
      break;
    }
    // Waiting for the standbys may have taken several seconds.
    const mayContinue = await takeStep(world, { ...primary, view: await readPostgresView(world) });
    view = await readPostgresView(world);
    if (!mayContinue) break;
  }
  return view;
}

/** Returns true if the record, the mark and the standbys that commits wait for need no change. */
async function isSettled(world: PostgresWorld, primary: Primary): Promise<boolean> {
  const { view, facts, configuration } = primary;
  if (view.states.get(world.node) !== 'complete') return false;
  if (!world.settings.isSynchronous) {
    const alone = { timeline: facts.position.timeline, covered: completeStandbys(view) };
    return proposeLagStates(world, primary).size === 0 && isPostgresMarkedAs(world, alone);
  }
  const required = readSynchronousStandbyNames(facts.standbyNames, world.settings.isStrict);
  return (
    isDurableCommitSetting(configuration.synchronousCommit) &&
    required !== undefined &&
    findSynchronousStep(world, primary, required) === undefined &&
    isPostgresMarkedAs(world, coveredMark(view, facts))
  );
}

/** Returns true if another step may follow. */
async function takeStep(world: PostgresWorld, primary: Primary): Promise<boolean> {
  const { synchronousCommit } = primary.configuration;
  // After a split brain, the cluster uses the record from one partition, and this primary may have been in the other.
  if (primary.view.states.get(world.node) !== 'complete') return false;
  if (!world.settings.isSynchronous) await recordLags(world, primary);
  else if (isDurableCommitSetting(synchronousCommit)) return takeSynchronousStep(world, primary);
  else await enforceDurableCommits(world, primary, synchronousCommit);
  return false;
}

async function takeSynchronousStep(world: PostgresWorld, primary: Primary): Promise<boolean> {
  const { view, facts } = primary;
  const required = readSynchronousStandbyNames(facts.standbyNames, world.settings.isStrict);
  if (required === undefined) return continueWithout(world, primary, otherNodes(view), []);
  await holdSubscribersBehind(world, primary, required);
  const step = findSynchronousStep(world, primary, required);
  switch (step?.kind) {
    case undefined:
      warnOfStrictMode(world, facts);
      await markAlone(world, coveredMark(view, facts));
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

function findSynchronousStep(
  { settings }: PostgresWorld,
  primary: Primary,
  required: readonly string[],
): SynchronousStep | undefined {
  const { view, facts } = primary;
  const intact = settings.isStrict ? required.filter((node) => isIntact(primary, node)) : [];
  return nextSynchronousStep({ ...view, standbys: facts.standbys, required, intact });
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

/** No mark is needed once commits wait for every recorded node. */
function coveredMark(
  view: PostgresView,
  { standbyNames, position }: PostgresFacts,
): PostgresAlone | undefined {
  const required = readSynchronousStandbyNames(standbyNames) ?? [];
  const alone = synchronousMark(view, position.timeline, required);
  const isShared = alone.covered.length > 0 && alone.covered.length === otherNodes(view).length;
  return isShared ? undefined : alone;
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
  if (!(await passPostgresBarrier(world, server, WAIT_MS))) return false;
  const { position } = await requirePostgresFacts(world, server);
  const hasFlushed = await pollPostgres(world, WAIT_MS, async () => {
    const { standbys, standbyNames } = await requirePostgresFacts(world, server);
    const standby = standbys.find((each) => each.node === node && each.isSynchronous);
    return standbyNames === facts.standbyNames && (standby?.flushed ?? -1n) >= position.location;
  });
  if (!hasFlushed) return false;
  await changePostgresRecord(world, facts.system, () => new Map([[node, 'complete']]));
  await markAlone(world, coveredMark(await readPostgresView(world), facts));
  world.log('info', `${node} has every commit, and commits wait for it`);
  return true;
}

function proposeLagStates(
  { settings: { maxLagBytes } }: PostgresWorld,
  { view, facts, overdue }: Primary,
): PostgresDataStates {
  return changedPostgresLagStates({ ...view, standbys: facts.standbys, maxLagBytes, overdue });
}

function completeStandbys({
  self,
  states,
}: Pick<PostgresView, 'self' | 'states'>): readonly string[] {
  return [...states.keys()].filter((node) => node !== self && states.get(node) === 'complete');
}

async function recordLags(world: PostgresWorld, primary: Primary): Promise<void> {
  const { server, view, facts } = primary;
  const proposed = proposeLagStates(world, primary);
  const complete = (states: PostgresDataStates): readonly string[] =>
    completeStandbys({ ...view, states });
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
