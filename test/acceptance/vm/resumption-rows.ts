/** Tests a replicated disk whose node boots without its peer and resumes under `resume-policy`. */
import assert from 'node:assert/strict';
import { type MachineName, otherMachine } from '@holdfast/harness/machines.js';
import type { Row } from '../row.ts';
import { MOUNT_POINT } from './drbd-setup.ts';
import { untilSeen } from './lab.ts';
import type { VolumePair } from './volume-pair.ts';
import { writeSynced } from './writer.ts';

const SAVED = '/var/lib/holdfast-volumes/r0.saved';
const CONSTRAINTS = 'cibadmin --query --scope constraints';

export function resumptionRows(pair: VolumePair): readonly Row[] {
  return [
    {
      number: 5,
      name: 'with resume-policy=safe, the survivor boots alone and serves all synced data',
      run: () => resumesAsSurvivor(pair),
    },
    {
      number: 6,
      name: 'with resume-policy=always, a stale Consistent copy is kept, and the newer one is saved',
      run: () => forcesStaleCopy(pair),
    },
    {
      number: 7,
      name: 'with resume-policy=safe, a survivor that was not yet promoted resumes from a Consistent copy',
      run: () => resumesBeforePromotion(pair),
    },
  ];
}

async function resumesAsSurvivor(pair: VolumePair): Promise<void> {
  const { lab } = pair;
  const [active, survivor] = await setPolicy(pair, 'safe');
  const replicated = await writeSynced(lab, active);
  await pair.whileBroken(active, async () => {
    await pair.takesOver(survivor, 'the failure');
    const alone = await writeSynced(lab, survivor);
    await powerCycle(pair, survivor);
    await pair.takesOver(survivor, 'booting alone');
    assert.equal(await diskAtBoot(pair, survivor), 'UpToDate');
    await replicated.isAllOn(survivor);
    await alone.isAllOn(survivor);
  });
  await peerReturns(pair, survivor);
}

async function resumesBeforePromotion(pair: VolumePair): Promise<void> {
  const { lab } = pair;
  const [active, survivor] = await setPolicy(pair, 'safe');
  // The ban extends the short time between the fencing and the promotion.
  await lab.must(active, `crm configure location hold disks role=Promoted -inf: ${survivor}`);
  const replicated = await writeSynced(lab, active);
  await pair.whileBroken(active, async () => {
    await untilStatusShows(pair, survivor, new RegExp(`OFFLINE: \\[ ${active}`));
    await lab.must(survivor, 'crm_resource --wait');
    await powerCycle(pair, survivor);
    await untilSeen('the disk is attached', async () => (await diskAtBoot(pair, survivor)) !== '');
    await lab.must(survivor, 'crm configure delete hold');
    await pair.takesOver(survivor, 'the end of the ban');
    assert.equal(await diskAtBoot(pair, survivor), 'Consistent');
    assert.match(await lab.must(survivor, CONSTRAINTS), /drbd-fence-by-handler/);
    await replicated.isAllOn(survivor);
  });
  await peerReturns(pair, survivor);
}

async function forcesStaleCopy(pair: VolumePair): Promise<void> {
  const { lab } = pair;
  const [newer, stale] = await setPolicy(pair, 'always');
  const name = `diverged-${Math.round(performance.now())}`;
  const file = `${MOUNT_POINT}/${name}`;
  pair.tell(`cutting the power of ${stale}`);
  await lab.cutPower(stale);
  await untilStatusShows(pair, newer, new RegExp(`OFFLINE: \\[ ${stale}`));
  await lab.must(newer, `echo ${newer} >>${file} && sync ${file}`);
  await lab.cutPower(newer);
  await powerCycle(pair, stale);
  await pair.takesOver(stale, 'booting alone');
  assert.equal(await diskAtBoot(pair, stale), 'Consistent');
  assert.equal(await lab.hasPower(newer), false, 'the peer is left switched off');
  await lab.must(stale, `echo ${stale} >>${file} && sync ${file}`);

  await peerReturns(pair, stale);
  assert.equal(await lab.must(stale, `cat ${file}`), stale);
  await untilStatusShows(pair, stale, /r0\.saved\s+contains\s+writes/);
  const read = `mount -o loop ${SAVED}/*.img /media && cat /media/${name} && umount /media`;
  assert.equal(await lab.must(newer, read), newer, 'the image has the discarded write');
  await lab.must(newer, `rm -r ${SAVED} && sync`);
}

/** Returns the active machine and the other one. */
async function setPolicy(
  pair: VolumePair,
  policy: 'safe' | 'always',
): Promise<readonly [MachineName, MachineName]> {
  await pair.configure();
  await pair.lab.must('haone', `crm configure property resume-policy=${policy} resume-delay=20s`);
  const active = await pair.settled();
  return [active, otherMachine(active)];
}

async function powerCycle({ lab, tell }: VolumePair, name: MachineName): Promise<void> {
  tell(`booting ${name} alone after a power cut`);
  await lab.cutPower(name);
  await lab.switchOn(name);
}

/** Boots the peer, and checks that it becomes able to take over without interrupting the service. */
async function peerReturns(pair: VolumePair, owner: MachineName): Promise<void> {
  const { lab } = pair;
  const readStarts = (): Promise<string> => lab.must(owner, `cat ${MOUNT_POINT}/served-by`);
  const starts = await readStarts();
  pair.tell(`${otherMachine(owner)} returns`);
  assert.equal(await pair.settled(), owner, 'the service stays where it is');
  assert.equal(await readStarts(), starts, 'the service is not restarted');
  await pair.untilUnconstrained(owner);
}

/** Returns the state in which DRBD attached the disk, or an empty string if it has not done so since the boot. */
async function diskAtBoot({ lab }: VolumePair, name: MachineName): Promise<string> {
  const { said } = await lab.run(name, 'dmesg | grep Attaching');
  return /disk\( Attaching -> (\w+)/.exec(said)?.[1] ?? '';
}

function untilStatusShows({ lab }: VolumePair, name: MachineName, wanted: RegExp): Promise<void> {
  return untilSeen(`crm status on ${name} matches ${String(wanted)}`, async () => {
    const { said } = await lab.run(name, 'crm status');
    return wanted.test(said) || said;
  });
}
