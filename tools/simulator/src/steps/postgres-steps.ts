/** Faults of PostgreSQL servers, and what their administrator does. */
import { between, pick } from '@holdfast/world';
import { noteStartByHand } from '../checks/absent-nodes.ts';
import {
  copyData,
  createData,
  DATA,
  lastCheckpoint,
  MEGABYTE,
  withCommit,
} from '../postgres/data.ts';
import { type Database, databaseOf } from '../postgres/database.ts';
import { DISK_CONDITIONS } from '../postgres/node.ts';
import { type PostgresNode, Server, SERVER_TROUBLES } from '../postgres/server.ts';
import { alterSystem } from '../postgres/settings.ts';
import { setResourceValue } from './cib-edits.ts';
import {
  type Action,
  AFTER_MOVE,
  drawDuration,
  drawLongDuration,
  IN_OPERATION,
  IN_WRITE,
  type StepKind,
  type StepKinds,
} from './step-kind.ts';

type Target = Action & { readonly database: Database; readonly node: PostgresNode };

const MODES = ['synchronous=false', 'synchronous=true', 'synchronous_strict=true'];

function databaseStep(
  weight: number,
  apply: (target: Target) => void,
  more: Partial<StepKind> = {},
): StepKind {
  return {
    weight,
    suits: ({ resources }) => resources.some(({ kind }) => kind === 'postgres'),
    causes: AFTER_MOVE,
    ...more,
    apply: (action) => {
      const { world, host, step } = action;
      const database = databaseOf(world);
      if (!host.isPowered() || host.isFrozen()) return;
      world.log('world', `${step.kind} on ${host.name} ${step.value ?? ''}`.trim());
      apply({ ...action, database, node: database.nodeOn(host) });
    },
  };
}

function drawOneOf(values: readonly string[], duration = drawDuration): Pick<StepKind, 'draw'> {
  return { draw: (drawing) => ({ ...duration(drawing), value: pick(drawing.random, values) }) };
}

function troubleServer(target: Target): void {
  const { node, step, afterward } = target;
  const server = step.value === 'stalled' ? standbyOf(target) : node.server;
  if (server === undefined) return;
  server.trouble = SERVER_TROUBLES.find((each) => each === step.value);
  // Only a restart ends a stall.
  if (server.trouble === 'stalled') server.receiver = undefined;
  else afterward(() => (server.trouble = undefined));
}

function blockReplay(target: Target): void {
  const { step, afterward } = target;
  const server = standbyOf(target);
  if (server === undefined) return;
  server.obstacle = step.value === 'paused' ? 'paused' : 'conflict';
  afterward(() => (server.obstacle = undefined));
}

function troubleDisk({ node, step, afterward }: Target): void {
  node.disk = DISK_CONDITIONS.find((each) => each === step.value);
  afterward(() => (node.disk = undefined));
}

function loadData({ database, step }: Target): void {
  for (const server of database.primaries())
    for (let count = 0; count < Number(step.value); count += 4)
      server.append('other', 4 * MEGABYTE);
}

function changeMode({ operator, host, database, step }: Target): void {
  const [name = '', value = ''] = (step.value ?? '').split('=');
  const set = (key: string, text: string | null): ReturnType<typeof setResourceValue> =>
    setResourceValue(database.resource, 'instance_attributes', key, text);
  operator.edit(host, `set ${name}=${value}`, (cib) =>
    set(name, value)(set('synchronous_strict', null)(cib)),
  );
}

/** Returns true if nothing uses the node's data directory, so that an administrator may work on it. */
function isUnused({ server, processes, host, site }: PostgresNode): boolean {
  return server === undefined && processes.size === 0 && !host.services.get(site.resource);
}

/** Puts the node in standby, calls `work` as soon as its instance has stopped, and brings the node back. */
function whileStopped(work: (target: Target) => void): (target: Target) => void {
  return (target) => {
    const { node, host } = target;
    const setStandby = (value: string): void => {
      const line = `crm_attribute --node ${host.name} --name standby --update ${value}`;
      node.cibadmin.execute(line.split(' '), () => true, Boolean);
    };
    const attempt = (left: number): void => {
      if (!isUnused(node) && left > 0) {
        host.later(500, attempt.bind(undefined, left - 1));
        return;
      }
      if (isUnused(node) && !target.database.isRepaired) work(target);
      setStandby('off');
    };
    setStandby('on');
    attempt(30);
  };
}

function removeData({ node, database }: Target): void {
  // Without any copy, the cluster rightly refuses to create an empty database.
  const primary = database.primaries().find((each) => each.node !== node);
  if (primary === undefined) return;
  node.host.log('the data directory is removed');
  node.install(undefined);
  database.ledger.onRemoval();
}

/** Puts an older state of the node's own data in place, as a snapshot or as a backup that needs recovery. */
function restoreData({ node, database, step }: Target): void {
  if (node.data === undefined || node.files.has(`${DATA}.incomplete`)) return;
  const data = copyData(node.data);
  data.wal.length = between(node.random, 1, data.wal.length);
  data.oldest = Math.min(data.oldest, lastCheckpoint(data).start);
  data.state = 'in archive recovery';
  node.host.log(`an older ${step.value ?? ''} is restored`);
  node.install(data, { [step.value === 'backup' ? 'recovery.signal' : 'standby.signal']: '' });
  database.ledger.forgive('an administrator has restored older data');
  database.ledger.onRemoval();
  const adoption = `crm_attribute --node ${node.host.name} --name postgres-${database.resource}-adopt --update true`;
  if (step.value === 'backup' && node.random.chance(1, 2))
    node.cibadmin.execute(adoption.split(' '), () => true, Boolean);
}

function installOtherDatabase({ node, database }: Target): void {
  const nextSerial = database.nextSerial.bind(database);
  node.host.log('the data directory is replaced with another database');
  node.install(withCommit(createData(String(nextSerial()), nextSerial()), nextSerial));
  database.ledger.forgive('an administrator has installed another database');
  database.ledger.onRemoval();
}

/** Starts the server with pg_ctl, so that it has none of the agent's settings, and perhaps as a primary. */
function startByHand({ node, database }: Target): void {
  if (node.data === undefined || node.files.has(`${DATA}.incomplete`)) return;
  database.ledger.forgive('a server was started by hand');
  if (node.random.chance(1, 3)) alterSystem(node, 'synchronous_commit', "'off'");
  if (node.random.chance(1, 2)) node.files.delete(`${DATA}/standby.signal`);
  new Server(node, node.data, {}).isByHand = true;
  noteStartByHand(node.host, database.resource);
}

/** Returns the node's server if it is a standby, and otherwise any standby. */
function standbyOf({ node, database }: Target): Server | undefined {
  return [node, ...database.nodes].find(({ server }) => server?.isStandby)?.server;
}

function promoteByHand(target: Target): void {
  const { database } = target;
  const server = standbyOf(target);
  if (server === undefined) return;
  database.ledger.forgive('a standby was promoted by hand');
  server.isByHand = true;
  server.promote();
}

export const POSTGRES_FAULTS: StepKinds = {
  'crash-postgres': databaseStep(12, ({ node }) => node.server?.exit(), {
    threatens: [...IN_OPERATION, ...IN_WRITE],
  }),
  'trouble-postgres': databaseStep(10, troubleServer, drawOneOf(['hung', ...SERVER_TROUBLES])),
  'block-replay': databaseStep(6, blockReplay, drawOneOf(['paused', 'conflict'])),
  'postgres-disk': databaseStep(10, troubleDisk, drawOneOf(DISK_CONDITIONS, drawLongDuration)),
  'bulk-load': databaseStep(12, loadData, drawOneOf(['12', '40', '100'])),
  'misconfigure-postgres': databaseStep(
    3,
    ({ node, afterward }) => {
      node.isMisconfigured = true;
      afterward(() => (node.isMisconfigured = false));
    },
    { draw: drawLongDuration },
  ),
  'pause-subscriber': databaseStep(
    3,
    ({ database: { subscriber }, afterward }) => {
      if (subscriber === undefined) return;
      subscriber.isConnected = false;
      afterward(() => (subscriber.isConnected = true));
    },
    { draw: drawLongDuration },
  ),
};

export const POSTGRES_ACTIONS: StepKinds = {
  'replication-mode': databaseStep(8, changeMode, drawOneOf(MODES)),
  'raise-connections': databaseStep(3, ({ node }) => (node.maxConnections += 50)),
  'follow-advice': databaseStep(4, ({ database, node }) => database.followAdvice(node)),
  'remove-data': databaseStep(4, whileStopped(removeData)),
  'restore-data': databaseStep(4, whileStopped(restoreData), drawOneOf(['backup', 'snapshot'])),
  'other-database': databaseStep(2, whileStopped(installOtherDatabase)),
  'start-by-hand': databaseStep(3, whileStopped(startByHand)),
  'promote-by-hand': databaseStep(2, promoteByHand),
};
