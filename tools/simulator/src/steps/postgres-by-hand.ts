/** What an administrator does to a server or its data behind the agent's back. Most of it can lose commits. */
import { between } from '@holdfast/world';
import { startOutsideCluster } from '../postgres/boot.ts';
import {
  copyData,
  createData,
  DATA,
  type Data,
  lastCheckpoint,
  lastRecord,
  STRAY_FILE,
  withCommit,
} from '../postgres/data.ts';
import type { PostgresNode } from '../postgres/server.ts';
import { alterSystem } from '../postgres/settings.ts';
import { databaseStep, drawOneOf, standbyOf, type Target } from './postgres-step.ts';
import type { StepKinds } from './step-kind.ts';

const OUTSIDE = { 'postmaster.opts': '"postgres"' };
/** The files with which each kind of older data is put in place. */
const RESTORES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  snapshot: { 'standby.signal': '' },
  backup: { 'recovery.signal': '' },
  'base-backup': { backup_label: 'LABEL: nightly\n' },
  recovered: OUTSIDE,
};

/** Returns true if nothing uses the node's data directory, so that an administrator may work on it. */
function isUnused(node: PostgresNode): boolean {
  return node.ownProcesses().length === 0 && !node.host.services.get(node.site.resource);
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

function removeData({ node, database, step, afterward }: Target): void {
  // Without any copy, the cluster rightly refuses to create an empty database.
  const primary = database.primaries().find((each) => each.node !== node);
  if (primary === undefined) return;
  node.host.log('the data directory is removed');
  node.install(undefined);
  database.ledger.onRemoval();
  if (step.value !== 'stray' || node.files.has(`${DATA}.incomplete`)) return;
  node.files.set(STRAY_FILE, '');
  afterward(() => node.files.delete(STRAY_FILE));
}

/** Puts an older state of the node's own data in place, before or after its recovery. */
function restoreData({ node, database, step }: Target): void {
  if (node.data === undefined || node.files.has(`${DATA}.incomplete`)) return;
  const data = copyData(node.data);
  data.wal.length = between(node.random, 1, data.wal.length);
  data.oldest = Math.min(data.oldest, lastCheckpoint(data).start);
  data.state = step.value === 'recovered' ? 'shut down' : 'in archive recovery';
  if (step.value === 'recovered')
    withCommit(data, database.nextSerial.bind(database), lastRecord(node.data).timeline + 1);
  node.host.log(`an older ${step.value ?? ''} is restored`);
  node.install(data, RESTORES[step.value ?? '']);
  database.ledger.forgive('an administrator has restored older data');
  database.ledger.onRemoval();
  const adoption = `crm_attribute --node ${node.host.name} --name postgres-${database.resource}-adopt --update true`;
  if (step.value !== 'snapshot' && node.random.chance(1, 2))
    node.cibadmin.execute(adoption.split(' '), () => true, Boolean);
}

function installOtherDatabase({ node, database, step }: Target): void {
  const hasOtherCopy = database.nodes.some(
    (each) => each !== node && each.data?.wal.some(({ kind }) => kind === 'commit') === true,
  );
  // With only blank databases, the cluster rightly promotes none.
  if (step.value === 'blank' && !hasOtherCopy) return;
  const nextSerial = database.nextSerial.bind(database);
  node.host.log('the data directory is replaced with another database');
  const version = database.design.version + Number(step.value === 'upgraded');
  const data: Data = { ...createData(String(nextSerial()), nextSerial()), version };
  node.install(step.value === 'blank' ? data : withCommit(data, nextSerial), OUTSIDE);
  database.ledger.forgive('an administrator has installed another database');
  database.ledger.onRemoval();
}

/** Starts the server with pg_ctl, so that it has none of the agent's settings, and perhaps as a primary. */
function startByHand({ node, database }: Target): void {
  if (node.data === undefined || node.files.has(`${DATA}.incomplete`)) return;
  database.ledger.forgive('a server was started by hand');
  if (node.random.chance(1, 3)) alterSystem(node, 'synchronous_commit', "'off'");
  if (node.random.chance(1, 2)) node.files.delete(`${DATA}/standby.signal`);
  startOutsideCluster(node, node.data).isByHand = true;
}

function promoteByHand(target: Target): void {
  const { database } = target;
  const server = standbyOf(target);
  if (server === undefined) return;
  database.ledger.forgive('a standby was promoted by hand');
  server.isByHand = true;
  server.promote();
}

/** Commits no longer wait for the standbys that the agent has named. */
function changeStandbyNames({ node, database, step }: Target): void {
  if (node.server === undefined) return;
  database.ledger.forgive('an administrator has changed synchronous_standby_names');
  alterSystem(node, 'synchronous_standby_names', `'${step.value ?? ''}'`);
  node.server.reload();
}

export const POSTGRES_BY_HAND: StepKinds = {
  'remove-data': databaseStep(4, whileStopped(removeData), drawOneOf(['all', 'all', 'stray'])),
  'restore-data': databaseStep(6, whileStopped(restoreData), drawOneOf(Object.keys(RESTORES))),
  'other-database': databaseStep(
    4,
    whileStopped(installOtherDatabase),
    drawOneOf(['used', 'blank', 'upgraded']),
  ),
  'start-by-hand': databaseStep(3, whileStopped(startByHand)),
  'promote-by-hand': databaseStep(2, promoteByHand),
  'standby-names': databaseStep(2, changeStandbyNames, drawOneOf(['', 'ANY 1 (*)'])),
  'follow-advice': databaseStep(4, ({ database, node }) => database.followAdvice(node)),
};
