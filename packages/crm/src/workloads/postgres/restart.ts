/**
 * Implements `crm postgres restart`. The standby is restarted first, which proves that the settings work, and gives it
 * any raised limit before the primary uses it.
 *
 * A standby needs at least its primary's limits, and keeps them when it is promoted. A switchover therefore cannot lower
 * one. The primary is then restarted in place, and the standby once more after it has replayed the new limits.
 */
import { fail, listOf, ok, type Result } from '@holdfast/base';
import type { NodePair } from '../../change/nodes.ts';
import {
  type ChangeContext,
  type ChangeStep,
  type Outcome,
  type PlanOutcome,
  unfinishedRecord,
} from '../../change/plan.ts';
import { followProgress, type Progress } from '../../change/progress.ts';
import { runChange } from '../../change/run.ts';
import { dcWallClockMs } from '../../core/dc-time.ts';
import type { CrmShell, ShellExitCode } from '../../core/shell.ts';
import { runCrmCommands } from '../common/resources.ts';
import {
  type Database,
  type DatabaseChoice,
  databaseChange,
  readDatabase,
  waitForStandby,
  waitUntil,
} from './database.ts';
import {
  findServers,
  queryServer,
  readPending,
  readPendingNames,
  type ServerPair,
} from './servers.ts';

type RestartInput = DatabaseChoice & {
  readonly inPlace: boolean;
  readonly yes: boolean;
  readonly dryRun: boolean;
  readonly json: boolean;
};

type Place = {
  readonly shell: CrmShell;
  readonly nodes: NodePair;
  readonly database: Database;
  /** The servers at the time of the plan. */
  readonly planned: ServerPair;
};

/** The record's data once the clients use a restarted server. */
const PRIMARY_DONE = 'primary-restarted';
/** If the command is interrupted, the standby starts again after this time. */
const BAN_MS = 5 * 60_000;
const REPLAY_STALL_MS = 6 * 60_000;

export function restartPostgres(shell: CrmShell, input: RestartInput): Promise<ShellExitCode> {
  return runChange(shell, input, (context) => planRestart(context, input));
}

async function planRestart(context: ChangeContext, input: RestartInput): Promise<PlanOutcome> {
  const { shell, nodes } = context;
  const read = await readDatabase(shell, input.resource);
  if (!read.ok) return read;
  const database = read.value;
  const change = databaseChange(database, 'restart', input.inPlace ? ['--in-place'] : []);
  const servers = await findServers(nodes, database);
  if (!servers.ok) return servers;
  const { primary, standby } = servers.value;
  const [own, other] = await Promise.all([readPending(primary), readPending(standby)]);
  if (!own.ok) return own;
  if (!other.ok) return other;
  const place = { shell, nodes, database, planned: servers.value };
  const isResumed = unfinishedRecord(context, change)?.data === PRIMARY_DONE;
  const isStandbyEnough = own.value.length === 0 && (isResumed || other.value.length > 0);
  const lowered = own.value.filter(({ isLowered }) => isLowered).map(({ name }) => name);
  const first = standbyStep(place, `restart the standby on ${standby.node.name}`);
  const later = primarySteps(place, [primary.node.name, standby.node.name], input, lowered);
  return ok({
    change,
    steps: isStandbyEnough ? [first] : [first, ...later],
    notes: lowered.length === 0 ? [] : [`A switchover cannot lower ${listOf(lowered)}.`],
    warnings: strictModeWarnings(database),
    finish: () => verify(place),
  });
}

function strictModeWarnings({ parameters }: Database): readonly string[] {
  return /^strict$/i.test(parameters['synchronous'] ?? '')
    ? ['in strict mode, commits wait while the standby restarts']
    : [];
}

/** A standby keeps the former limits of its primary, so a lowered one needs a further restart of the standby. */
function primarySteps(
  place: Place,
  [primary, standby]: readonly [string, string],
  { inPlace }: RestartInput,
  lowered: readonly string[],
): readonly ChangeStep[] {
  const last = {
    ...standbyStep(place, 'restart the server that is then the standby'),
    data: PRIMARY_DONE,
  };
  if (lowered.length > 0) return [inPlaceStep(place, primary), last];
  return inPlace ? [inPlaceStep(place, primary)] : [switchoverStep(place, standby), last];
}

function standbyStep(place: Place, title: string): ChangeStep {
  return { title, details: [], run: () => restartStandby(place) };
}

function switchoverStep({ shell, database }: Place, node: string): ChangeStep {
  return {
    title: `switch over to ${node}`,
    details: [],
    impact: `MOVE the primary, and the services that run with it, to ${node}; clients are disconnected once.`,
    run: async () => {
      const moved = await runCrmCommands(shell, [
        ['resource', 'move', database.clone, node, '--until-done'],
      ]);
      return moved.ok
        ? waitUntil(shell, database, `a promotion on ${node}`, ({ primary }) =>
            primary === node ? `The primary runs on ${node}.` : undefined,
          )
        : fail(`${moved.fault}; to restart the primary on its node, add --in-place`);
    },
  };
}

function inPlaceStep({ shell, database }: Place, node: string): ChangeStep {
  return {
    title: `restart the primary on ${node}`,
    details: [],
    impact: `RESTART ${database.clone}, and the services that need it.`,
    run: async () => {
      const restarted = await runCrmCommands(shell, [['resource', 'restart', database.clone]]);
      return restarted.ok ? waitForStandby(shell, database) : restarted;
    },
  };
}

/** A ban stops only this server, while putting the node in standby would move its other services. */
async function restartStandby(place: Place): Promise<Outcome> {
  const { shell, database } = place;
  const node = await waitForReplay(place);
  if (!node.ok) return node;
  const id = `${database.clone}-restart`;
  const until = new Date((await dcWallClockMs(shell)) + BAN_MS).toISOString().replace(/\.\d+/, '');
  const rule = ['rule', '-inf:', '#uname', 'eq', node.value, 'and', 'date', 'lt', until];
  const exists = database.status.found.cib.configuration.constraints.some((each) => each.id === id);
  const lift = ['configure', 'delete', id];
  const banned = await runCrmCommands(shell, [
    ...(exists ? [lift] : []),
    ['configure', 'location', id, database.clone, ...rule],
  ]);
  if (!banned.ok) return banned;
  const stopped = await waitUntil(shell, database, 'the standby to stop', ({ status }) =>
    status.found.nodeByName.get(node.value)?.running.some(({ xmlId }) => xmlId === database.id)
      ? undefined
      : `The standby on ${node.value} has stopped.`,
  );
  const lifted = await runCrmCommands(shell, [lift]);
  if (!stopped.ok) return stopped;
  return lifted.ok ? waitForStandby(shell, database) : lifted;
}

/** Returns the standby's node once it has replayed what the primary has written so far, which includes its limits. */
async function waitForReplay(place: Place): Promise<Outcome<string>> {
  let position: string | undefined;
  return followProgress(place.shell, REPLAY_STALL_MS, async (): Promise<Progress<string>> => {
    const servers = await currentServers(place);
    if (!servers.ok) return { kind: 'pending', text: servers.fault };
    const { primary, standby } = servers.value;
    const written = await queryServer(primary, "SELECT pg_current_wal_flush_lsn() - '0/0';");
    const replayed = await queryServer(standby, "SELECT pg_last_wal_replay_lsn() - '0/0';");
    position ??= written.ok ? written.value[0]?.[0] : undefined;
    const bytes = replayed.ok ? Number(replayed.value[0]?.[0]) : 0;
    return bytes >= Number(position)
      ? { kind: 'done', value: standby.node.name }
      : { kind: 'pending', text: `waiting for ${standby.node.name} to catch up`, position: bytes };
  });
}

async function currentServers(place: Place): Promise<Result<ServerPair, string>> {
  const current = await readDatabase(place.shell, place.database.id);
  return current.ok ? findServers(place.nodes, current.value, place.planned) : current;
}

async function verify(place: Place): Promise<Outcome<string>> {
  const servers = await currentServers(place);
  const pending = servers.ok ? await readPendingNames(servers.value) : servers;
  if (!pending.ok) return pending;
  if (pending.value.length === 0) return ok('Both servers use their configured settings.');
  const error = `the servers were restarted, but do not both use the configured ${listOf(pending.value)}; give both the same value with crm postgres set, and end any prepared transactions`;
  return fail({ errors: [error], isSettled: true });
}
