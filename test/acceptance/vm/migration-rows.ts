/** The scenarios of `npm run accept -- migration`. Each fault occurs while both copies are primary. */
import assert from 'node:assert/strict';
import { type MachineName, otherMachine } from '@holdfast/harness/machines.js';
import { TOOLS, untilClusterRests } from './cluster.ts';
import { untilSeen } from './lab.ts';
import { untilGuestWrites } from './migration-guest.ts';
import { type Migration, type Scenario, untilDrbd, untilRedundant } from './migration-pair.ts';
import { cutNetwork, MEND_NETWORK } from './network-cuts.ts';

/**
 * During `copying`, the guest runs on the source. Once it has `switched`, it runs on the target, but `migrate_to` has
 * not returned. When the migration has `completed`, only the stop and the demotion on the source remain.
 */
type Phase = 'copying' | 'switched' | 'completed';

const HOLD_PREFIX = '/run/lab-guest/hold-';
const RELEASE = `rm -f ${HOLD_PREFIX}*`;
const CLEAR_MOVE = `${TOOLS}/crm_resource --clear --resource guest`;

export const roundTrip: Scenario = async ({ lab, log, source, target }) => {
  log(await lab.must(source, `crm resource move guest ${target}`));
  await untilGuestWrites(lab, target);
  await untilRedundant(lab);
  await lab.must(source, CLEAR_MOVE);
  log(await lab.must(source, `crm node standby ${target}`));
  await untilGuestWrites(lab, source);
  await untilClusterRests(lab);
  await lab.must(source, `crm node online ${target}`);
  return { continuesOn: source };
};

export function linkFails(phase: Phase): Scenario {
  return async (migration) => {
    const { lab, source } = migration;
    const host = await migrateUntil(migration, phase);
    await cutReplication(migration);
    await lab.must(source, RELEASE);
    await untilDrbd(lab, otherMachine(host), /ro:Secondary\//);
    await untilWritesAlone(migration, host);
    await lab.must(source, MEND_NETWORK);
    return { continuesOn: host };
  };
}

/** DRBD refuses to resynchronize a primary, and stops trying to connect. */
export const linkReturnsEarly: Scenario = async (migration) => {
  const { lab, source, target } = migration;
  await migrateUntil(migration, 'completed');
  await cutReplication(migration);
  await untilGuestWrites(lab, target);
  await lab.must(source, MEND_NETWORK);
  await untilDrbd(lab, source, /cs:StandAlone ro:Primary\//);
  await lab.must(source, `${RELEASE}; ${CLEAR_MOVE}`);
  return { continuesOn: target };
};

/** The target still yields, so the copy without the guest resumes. */
export const linkFailsAtSwitchover: Scenario = async (migration) => {
  const { lab, source, target } = migration;
  await migrateUntil(migration, 'switched');
  await cutReplication(migration);
  await untilDrbd(lab, source, /ro:Primary\/Unknown \S+ C r/);
  await lab.must(source, RELEASE);
  await untilWritesAlone(migration, source);
  await lab.must(source, MEND_NETWORK);
  return { mayBeFenced: target };
};

/** The fencing delay lets haone win, whichever role it has. */
export const allLinksFail: Scenario = async (migration) => {
  const { lab, source } = migration;
  await migrateUntil(migration, 'copying');
  await lab.setLinkBetweenMachines('cut');
  try {
    await untilWritesAlone(migration, 'haone');
  } finally {
    await lab.setLinkBetweenMachines('up');
  }
  await lab.must('haone', RELEASE);
  return { mayBeFenced: 'hatwo', ...(source === 'haone' && { continuesOn: source }) };
};

export function losesPower(role: 'source' | 'target', phase: Phase): Scenario {
  return async (migration) => {
    const { lab, log, [role]: victim } = migration;
    const survivor = otherMachine(victim);
    const host = await migrateUntil(migration, phase);
    log(`${victim} loses power, and stays off until the guest writes without it`);
    await lab.setCondition(victim, 'broken');
    try {
      await untilDrbd(lab, survivor, /\/Unknown /);
      await lab.must(survivor, RELEASE);
      await untilWritesAlone(migration, survivor);
    } finally {
      await lab.setCondition(victim, 'repaired');
      await lab.switchOn(victim);
    }
    return { mayBeFenced: victim, ...(host === survivor && { continuesOn: host }) };
  };
}

/** Starts a migration and holds it. Returns the machine on which the guest is running. */
async function migrateUntil(
  { lab, log, source, target }: Migration,
  phase: Phase,
): Promise<MachineName> {
  const offset = lab.console(source).length;
  const move = `${TOOLS}/crm_resource --move --resource guest --node ${target}`;
  await lab.must(source, `touch ${HOLD_PREFIX}${phase} && ${move}`);
  await untilSeen(`the migration is in the phase "${phase}"`, () =>
    Promise.resolve(lab.console(source).includes(`<held ${phase}>`, offset)),
  );
  assert.match(await lab.must(source, 'cat /proc/drbd'), /cs:Connected ro:Primary\/Primary/);
  log(`the migration from ${source} to ${target} is held in the phase "${phase}"`);
  return phase === 'copying' ? source : target;
}

async function cutReplication({ lab, log, source, target }: Migration): Promise<void> {
  log('cutting the DRBD link');
  await lab.must(source, cutNetwork());
  for (const name of [source, target]) await untilDrbd(lab, name, /\/Unknown /);
}

/** Then withdraws the move, which would otherwise be repeated when the peer returns. */
async function untilWritesAlone({ lab, log }: Migration, name: MachineName): Promise<void> {
  await untilDrbd(lab, name, /ro:Primary\/Unknown /);
  await untilGuestWrites(lab, name);
  log(`the guest writes on ${name} alone`);
  await lab.must(name, CLEAR_MOVE);
}
