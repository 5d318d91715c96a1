/** Faults of PostgreSQL servers. */
import { pick } from '@holdfast/world';
import { DATA, lastRecord, MEGABYTE } from '../postgres/data.ts';
import { DISK_CONDITIONS } from '../postgres/node.ts';
import { SERVER_TROUBLES } from '../postgres/server.ts';
import { hasSetup } from '../scenario/postgres.ts';
import { databaseStep, drawOneOf, standbyOf, type Target } from './postgres-step.ts';
import { drawLongDuration, IN_OPERATION, IN_WRITE, type StepKinds } from './step-kind.ts';

function crash({ node, database, step }: Target): void {
  const { value, forMs = 0 } = step;
  // In a container, the agent cannot tell whose backend an orphan is.
  const leavesBackend = value === 'postmaster' && !hasSetup(database.design, 'container');
  // The working directory of a process, which alone identifies a server that the agent has never seen, is not simulated.
  const removesPidFile = value === 'pid-file' && node.server?.isByHand !== true;
  if (leavesBackend) node.server?.leaveBackend(forMs);
  else if (removesPidFile) node.files.delete(`${DATA}/postmaster.pid`);
  else if (value === 'job')
    for (const { name, onSignal } of node.ownProcesses()) {
      if (name === 'sh') onSignal('SIGKILL');
    }
  else node.server?.exit();
}

/** With `restored`, a server that was restored elsewhere archives a timeline of its own. */
function troubleArchive({ database, step, afterward }: Target): void {
  const { archived } = database;
  const [primary] = database.primaries();
  if (step.value !== 'restored') {
    database.archiveFault = step.value;
    afterward(() => (database.archiveFault = undefined));
  } else if (primary !== undefined)
    archived.add(Math.max(lastRecord(primary.data).timeline, ...archived) + 1);
}

/** A base backup, or a clone of a standby that has kept its name, connects to the primary. */
function addGuest({ node: chosen, database, step, afterward }: Target): void {
  const node = database.primaries()[0]?.node ?? chosen;
  const twin = pick(
    node.random,
    database.nodes.filter((each) => each !== node),
  ).host.name;
  node.guest = step.value === 'twin' ? twin : 'pg_basebackup';
  afterward(() => (node.guest = undefined));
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

export const POSTGRES_FAULTS: StepKinds = {
  'crash-postgres': databaseStep(12, crash, {
    ...drawOneOf(['all', 'all', 'postmaster', 'pid-file', 'job']),
    threatens: [...IN_OPERATION, ...IN_WRITE],
  }),
  'trouble-postgres': databaseStep(10, troubleServer, drawOneOf(['hung', ...SERVER_TROUBLES])),
  'block-replay': databaseStep(6, blockReplay, drawOneOf(['paused', 'conflict'])),
  'postgres-disk': databaseStep(10, troubleDisk, drawOneOf(DISK_CONDITIONS, drawLongDuration)),
  'postgres-archive': databaseStep(8, troubleArchive, {
    ...drawOneOf(['hung', 'full', 'restored', 'restored'], drawLongDuration),
    suits: ({ resources }) => resources.some(({ postgres }) => postgres?.hasArchive),
  }),
  'postgres-guest': databaseStep(
    9,
    addGuest,
    drawOneOf(['twin', 'twin', 'backup'], drawLongDuration),
  ),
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
