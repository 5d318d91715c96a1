/** A pair with a stand-in guest on a raw volume, and the checks that all migration scenarios share. */
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { MACHINE_NAMES, type MachineName, otherMachine } from '@holdfast/harness/machines.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import { TOOLS, untilClusterRests } from './cluster.ts';
import { type Tell, untilSeen, type VirtualLab } from './lab.ts';
import { auditBlocks, countGuestBoots, untilGuestWrites } from './migration-guest.ts';
import { findPrimary, installAndJoin } from './recipe-pair.ts';

export type Migration = {
  readonly lab: VirtualLab;
  readonly log: Tell;
  readonly source: MachineName;
  readonly target: MachineName;
};

export type ExpectedEffects = {
  /** If this is set, the guest must not restart, and must end up on this machine. */
  readonly continuesOn?: MachineName;
  readonly mayBeFenced?: MachineName;
};

export type Scenario = (migration: Migration) => Promise<ExpectedEffects>;

const IN_SYNC =
  /cs:Connected ro:(Primary\/Secondary|Secondary\/Primary) ds:UpToDate\/UpToDate C r[^]* oos:0\b/;

export async function installGuestPair(lab: VirtualLab, log: Tell): Promise<void> {
  await installAndJoin(lab, log);
  log('creating the volume and the guest');
  for (const file of ['migration.sh', 'migration.crm', 'migration-guest.py'])
    copyFileSync(join(CHECKOUT, 'test/acceptance/vm', file), join(lab.share, file));
  await Promise.all(MACHINE_NAMES.map((name) => lab.must(name, 'sh /host/migration.sh')));
  await lab.must('haone', 'drbdadm new-current-uuid --clear-bitmap guest');
  await lab.must('haone', 'crm configure load update /host/migration.crm');
}

export async function runScenario(lab: VirtualLab, log: Tell, scenario: Scenario): Promise<void> {
  await untilRedundant(lab);
  const source = await findPrimary(lab);
  await untilGuestWrites(lab, source);
  const resets = (name: MachineName): number => lab.fences(name) + lab.watchdogResets(name);
  const resetsBefore = new Map(MACHINE_NAMES.map((name) => [name, resets(name)]));
  const bootsBefore = countGuestBoots(lab);
  const splitBrainsBefore = countSplitBrains(lab);

  const { continuesOn, mayBeFenced } = await scenario({
    lab,
    log,
    source,
    target: otherMachine(source),
  });

  log('waiting for the volume to become redundant');
  await untilRedundant(lab);
  await untilClusterRests(lab);
  const active = await findPrimary(lab);
  await untilGuestWrites(lab, active);
  const restarts = countGuestBoots(lab) - bootsBefore;
  const fenced = MACHINE_NAMES.filter((name) => resets(name) !== resetsBefore.get(name));
  log(`both copies have all ${await auditBlocks(lab)} acknowledged blocks`);
  log(`the guest runs on ${active}; restarts: ${restarts}; fenced: ${fenced.join(', ') || 'none'}`);
  // A failed migration would keep the next row from moving the guest.
  await lab.must(active, `${TOOLS}/crm_resource --cleanup`);
  await untilClusterRests(lab);
  assert.equal(countSplitBrains(lab), splitBrainsBefore, 'DRBD reported a split brain');
  for (const name of fenced) assert.equal(name, mayBeFenced, `${name} was fenced`);
  if (continuesOn !== undefined)
    assert.deepEqual({ active, restarts }, { active: continuesOn, restarts: 0 });
}

/** Waits until the copies are in sync with one primary, and nothing is left of a migration or a failure. */
export async function untilRedundant(lab: VirtualLab): Promise<void> {
  const leftovers = `drbdsetup show guest; ls /run/holdfast-volumes; ${TOOLS}/cibadmin --query --scope constraints`;
  for (const name of MACHINE_NAMES) {
    await untilDrbd(lab, name, IN_SYNC);
    await untilSeen(`${name} has ended the handover`, async () => {
      const { code, said: output } = await lab.run(name, leftovers);
      return (code === 0 && !/allow-two-primaries|\.yield|drbd-fence-by/.test(output)) || output;
    });
  }
}

export function untilDrbd(lab: VirtualLab, name: MachineName, state: RegExp): Promise<void> {
  return untilSeen(`DRBD on ${name} matches ${state.source}`, async () => {
    const { said: output } = await lab.run(name, 'cat /proc/drbd');
    return state.test(output) || output;
  });
}

function countSplitBrains(lab: VirtualLab): number {
  return MACHINE_NAMES.flatMap((name) => lab.console(name).match(/Split-Brain/g) ?? []).length;
}
