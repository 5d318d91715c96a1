/** Tests a replicated disk under failures that commonly cause data loss. */
import assert from 'node:assert/strict';
import type { Row } from '../row.ts';
import { MACHINE_NAMES, otherMachine } from '@holdfast/harness/machines.js';
import { untilClusterRests, untilMachinesMeet } from './cluster.ts';
import { labAddress, untilSeen } from './lab.ts';
import { MOUNT_POINT } from './drbd-setup.ts';
import { handlerRows } from './handler-rows.ts';
import { cutNetwork, MEND_NETWORK } from './network-cuts.ts';
import { resumptionRows } from './resumption-rows.ts';
import type { VolumePair } from './volume-pair.ts';
import { writeSynced } from './writer.ts';

export const VOLUME_ROWS_COUNT = 10;
/**
 * Clears `NODE_OPTIONS`, because the SSH client needs WebAssembly, which is unavailable in the interpreter-only mode
 * used on the machines.
 */
const CRM_VOLUME = 'NODE_OPTIONS= crm volume';

export function volumeRows(pair: VolumePair): readonly Row[] {
  const act =
    (row: (pair: VolumePair) => Promise<void>): (() => Promise<void>) =>
    () =>
      row(pair);
  return [
    {
      number: 1,
      name: 'the example promotes, mounts and starts the unit on one machine',
      run: act(isSetUp),
    },
    {
      number: 2,
      name: 'the active machine loses power, and the other takes over with all synchronized data',
      run: act(takesOver),
    },
    {
      number: 3,
      name: "after DRBD's link and then the active machine fail, the outdated copy is not promoted",
      run: act(staysBehind),
    },
    {
      number: 4,
      name: 'a split brain is reported on both sides, and the discarded copy is saved first',
      run: act(endsSplitBrain),
    },
    ...resumptionRows(pair),
    ...handlerRows(pair),
  ];
}

async function isSetUp(pair: VolumePair): Promise<void> {
  await pair.configure();
  pair.tell(`${await pair.settled()} serves`);
  const { code, said } = await pair.lab.run('haone', `${CRM_VOLUME} status`);
  assert.equal(code, 0, said);
  assert.match(said, /^r0: replicated$/m);
}

async function takesOver(pair: VolumePair): Promise<void> {
  await pair.configure();
  const active = await pair.settled();
  const survivor = otherMachine(active);
  const synced = await writeSynced(pair.lab, active);
  pair.tell(`cutting the power of ${active}`);
  await pair.lab.cutPower(active);
  await pair.takesOver(survivor, 'the power cut');
  await synced.isAllOn(survivor);
  assert.equal(await pair.settled(), survivor, 'the service stays where it is');
}

async function staysBehind(pair: VolumePair): Promise<void> {
  const { lab } = pair;
  await pair.configure();
  const active = await pair.settled();
  const outdated = otherMachine(active);
  pair.tell(`cutting DRBD's connection at ${outdated}`);
  await lab.must(outdated, cutNetwork());
  const synced = await writeSynced(lab, active);
  pair.tell(`cutting the power of ${active}`);
  await lab.cutPower(active);
  // Fencing powers the machine on again through its BMC. Until then, neither machine may run the service.
  await pair.takesOver(active, 'the power cut');
  await synced.isAllOn(active);
  await lab.must(outdated, MEND_NETWORK);
  assert.equal(await pair.settled(), active);
}

async function endsSplitBrain(pair: VolumePair): Promise<void> {
  const { lab } = pair;
  await pair.configure();
  await pair.settled();
  await pair.setUnsafe(true);
  const active = await pair.settled();
  const other = otherMachine(active);
  pair.tell('cutting the network between the machines');
  await lab.must(other, cutNetwork(labAddress(active)));
  await untilSeen(`${other} serves, too`, () => pair.serves(other));
  for (const name of MACHINE_NAMES) {
    const file = `${MOUNT_POINT}/written-alone`;
    await lab.must(name, `echo ${name} >${file} && sync ${file}`);
  }
  pair.tell('restoring the network');
  await lab.must(other, MEND_NETWORK);
  await untilMachinesMeet(lab);
  let kept = active;
  await untilSeen('one machine serves, and the other one does not', async () => {
    // Until the cluster is idle, both machines may still be restarting the service.
    await untilClusterRests(lab);
    const answers = await Promise.all(MACHINE_NAMES.map((name) => pair.serves(name)));
    kept = answers[0] === true ? 'haone' : 'hatwo';
    return answers.filter((answer) => answer === true).length === 1 || answers.join('\n');
  });
  const dropped = otherMachine(kept);

  const status = await lab.run(kept, `${CRM_VOLUME} status r0`);
  pair.tell(status.said);
  assert.equal(status.code, 1);
  assert.match(status.said, /^r0: SPLIT BRAIN/m);
  for (const name of MACHINE_NAMES)
    assert.match(
      status.said,
      new RegExp(
        `${name}: .* out of sync\\n +(has been|was) primary without a peer (since|from) 20`,
      ),
    );
  const resolve = `${CRM_VOLUME} resolve r0 --keep ${kept}`;
  const refused = await lab.run(kept, resolve);
  assert.equal(refused.code, 107, refused.said);
  pair.tell(await lab.must(kept, `${resolve} --yes`));
  assert.equal(await pair.settled(), kept);
  assert.equal(await lab.must(kept, `cat ${MOUNT_POINT}/written-alone`), kept);
  const images = '/var/lib/holdfast-volumes/r0-*.img';
  const copied = await lab.must(dropped, `debugfs -R 'cat /written-alone' ${images} 2>/dev/null`);
  assert.equal(copied, dropped, 'the copy has what was dropped');
  await pair.setUnsafe(false);
  await pair.settled();
}
