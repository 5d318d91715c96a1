/** The scenarios of `npm run accept -- migration`. Each fault occurs while both copies are primary. */
import assert from 'node:assert/strict';
import { eventually } from '@holdfast/base/test/eventually.js';
import { KERNEL_WAIT, type SystemdHost } from '@holdfast/harness/systemd-hosts.js';
import { CUT_REPLICATION, log, MEND_NETWORK, untilDrbd, whileBroken } from './drbd.ts';
import { guestReports, untilGuestWrites } from './migration-guest.ts';
import { type Migration, type Scenario, untilRedundant } from './migration-pair.ts';

/**
 * During `copying`, the guest runs on the source. Once it has `switched`, it runs on the target, but `migrate_to` has
 * not returned. When the migration has `completed`, only the stop and the demotion on the source remain.
 */
type Phase = 'copying' | 'switched' | 'completed';

const HOLD_PREFIX = '/run/lab-guest/hold-';
const RELEASE = `rm -f ${HOLD_PREFIX}*`;
const CLEAR_MOVE = `crm_resource --clear --resource guest`;

export const roundTrip: Scenario = async ({ hosts, source, target }) => {
  log(await source.must(`crm resource move guest ${target.name}`));
  await untilGuestWrites(hosts, target);
  await untilRedundant(hosts);
  await source.must(CLEAR_MOVE);
  log(await source.must(`crm node standby ${target.name}`));
  await untilGuestWrites(hosts, source);
  await source.must('crm_resource --wait');
  await source.must(`crm node online ${target.name}`);
  return { continuesOn: source };
};

export function linkFails(phase: Phase): Scenario {
  return async (migration) => {
    const { hosts, source } = migration;
    const host = await migrateUntil(migration, phase);
    await cutReplication(migration);
    await source.must(RELEASE);
    await untilDrbd(hosts.peerOf(host), /ro:Secondary\//);
    await untilWritesAlone(migration, host);
    await source.must(MEND_NETWORK);
    return { continuesOn: host };
  };
}

/** DRBD refuses to resynchronize a primary, and stops trying to connect. */
export const linkReturnsEarly: Scenario = async (migration) => {
  const { hosts, source, target } = migration;
  await migrateUntil(migration, 'completed');
  await cutReplication(migration);
  await untilGuestWrites(hosts, target);
  await source.must(MEND_NETWORK);
  await untilDrbd(source, /cs:StandAlone ro:Primary\//);
  await source.must(`${RELEASE}; ${CLEAR_MOVE}`);
  return { continuesOn: target };
};

/** The target still yields, so the copy without the guest resumes. */
export const linkFailsAtSwitchover: Scenario = async (migration) => {
  const { source, target } = migration;
  await migrateUntil(migration, 'switched');
  await cutReplication(migration);
  await untilDrbd(source, /ro:Primary\/Unknown \S+ C r/);
  await source.must(RELEASE);
  await untilWritesAlone(migration, source);
  await source.must(MEND_NETWORK);
  return { mayBeFenced: target };
};

/** The fencing delay lets haone win, whichever role it has. */
export const allLinksFail: Scenario = async (migration) => {
  const { hosts, source } = migration;
  await migrateUntil(migration, 'copying');
  await hosts.partition(['haone', 'hatwo']);
  await untilWritesAlone(migration, hosts.one);
  await hosts.one.must('nft delete table ip cut');
  await hosts.one.must(RELEASE);
  return { mayBeFenced: hosts.two, ...(source === hosts.one && { continuesOn: source }) };
};

export function losesPower(role: 'source' | 'target', phase: Phase): Scenario {
  return async (migration) => {
    const { hosts, [role]: victim } = migration;
    const survivor = hosts.peerOf(victim);
    const host = await migrateUntil(migration, phase);
    await whileBroken(victim, async () => {
      await untilDrbd(survivor, /\/Unknown /);
      await survivor.must(RELEASE);
      await untilWritesAlone(migration, survivor);
    });
    return { mayBeFenced: victim, ...(host === survivor && { continuesOn: host }) };
  };
}

/** Starts a migration and holds it. Returns the host on which the guest is running. */
async function migrateUntil(
  { hosts, source, target }: Migration,
  phase: Phase,
): Promise<SystemdHost> {
  const offset = guestReports(hosts, source).length;
  const move = `crm_resource --move --resource guest --node ${target.name}`;
  await source.must(`touch ${HOLD_PREFIX}${phase} && ${move}`);
  await eventually(
    `the migration is in the phase "${phase}"`,
    () => guestReports(hosts, source).includes(`<held ${phase}>`, offset),
    KERNEL_WAIT,
  );
  assert.match(await source.must('cat /proc/drbd'), /cs:Connected ro:Primary\/Primary/);
  log(`the migration from ${source.name} to ${target.name} is held in the phase "${phase}"`);
  return phase === 'copying' ? source : target;
}

async function cutReplication({ source, target }: Migration): Promise<void> {
  log('cutting the DRBD link');
  await source.must(CUT_REPLICATION);
  for (const host of [source, target]) await untilDrbd(host, /\/Unknown /);
}

/** Then withdraws the move, which would otherwise be repeated when the peer returns. */
async function untilWritesAlone({ hosts }: Migration, host: SystemdHost): Promise<void> {
  await untilDrbd(host, /ro:Primary\/Unknown /);
  await untilGuestWrites(hosts, host);
  log(`the guest writes on ${host.name} alone`);
  await host.must(CLEAR_MOVE);
}
