/** Tests that a primary keeps writing, and can fail over again, if DRBD's handlers are interrupted or fail. */
import assert from 'node:assert/strict';
import { eventually } from '@holdfast/base/test/eventually.js';
import {
  MACHINE_NAMES,
  MACHINE_WAIT,
  type MachineName,
  otherMachine,
} from '@holdfast/harness/machines.js';
import type { Row } from '../row.ts';
import { TOKEN_MS } from './cluster.ts';
import { untilSeen } from './lab.ts';
import { cutNetwork, MEND_NETWORK } from './network-cuts.ts';
import type { VolumePair } from './volume-pair.ts';
import { type SyncedLines, writeSynced } from './writer.ts';

const HANDLERS = '/usr/lib/drbd/crm-fence-peer.sh /usr/lib/drbd/crm-unfence-peer.sh';
/** Long enough for DRBD to notice a failure, and for its handler to request a change, before the cluster reacts. */
const LONG_TOKEN_MS = 45_000;

export function handlerRows(pair: VolumePair): readonly Row[] {
  return [
    {
      number: 8,
      name: 'the fence-peer handler succeeds although the membership changes while it runs',
      run: () => survivesMembershipChange(pair),
    },
    {
      number: 9,
      name: 'with broken handlers, the primary writes again once the standby is fenced',
      run: () => withBrokenHandlers(pair, (active) => losesStandby(pair, active)),
    },
    {
      number: 10,
      name: "with broken handlers, the primary writes without DRBD's link, and later fails over",
      run: () => withBrokenHandlers(pair, (active) => losesReplication(pair, active)),
    },
  ];
}

async function survivesMembershipChange(pair: VolumePair): Promise<void> {
  const { lab } = pair;
  await pair.configure();
  const active = await pair.settled();
  await setToken(pair, LONG_TOKEN_MS);
  await losesStandby(pair, active);
  // This exit code means that the handler has seen the peer as a member.
  await untilLogged(pair, active, 'fence-peer helper returned 4');
  assert.match(await lab.must(active, 'crm explain commit || true'), /membership changed/);
  await untilProtected(pair, active);
  await setToken(pair, TOKEN_MS);
}

async function setToken({ lab }: VolumePair, tokenMs: number): Promise<void> {
  for (const name of MACHINE_NAMES)
    await lab.must(name, `crm corosync set totem.token ${tokenMs} && sync -f /`);
  await lab.must('haone', 'crm corosync reload');
}

async function losesStandby(pair: VolumePair, active: MachineName): Promise<void> {
  const { lab } = pair;
  const standby = otherMachine(active);
  const synced = await writeSynced(lab, active);
  const fences = lab.fences(standby);
  await lab.must(active, 'dmesg --clear');
  await pair.whileBroken(standby, async () => {
    await untilLogged(pair, active, 'susp( 0 -> 1 )');
    const suspendedAt = synced.count();
    let beforeFencing = suspendedAt;
    await eventually(
      `${standby} is fenced`,
      () => {
        const count = synced.count();
        if (lab.fences(standby) > fences) return true;
        beforeFencing = count;
        return false;
      },
      MACHINE_WAIT,
    );
    assert.equal(beforeFencing, suspendedAt, 'no write is acknowledged before the fencing');
    await untilWritesContinue(pair, active, synced, 'the fencing');
    await synced.stop();
    await synced.isAllOn(active);
  });
}

async function losesReplication(pair: VolumePair, active: MachineName): Promise<void> {
  const { lab } = pair;
  const standby = otherMachine(active);
  const synced = await writeSynced(lab, active);
  await lab.must(active, 'dmesg --clear');
  pair.tell(`cutting DRBD's connection at ${standby}`);
  await lab.must(standby, cutNetwork());
  await untilLogged(pair, active, 'fence-peer helper broken');
  await untilWritesContinue(pair, active, synced, 'the failure of the handler');
  await lab.must(standby, MEND_NETWORK);
  await untilProtected(pair, active);
  // The standby needs its handler to be promoted without its peer.
  await setHandlers(pair, '+x');
  pair.tell(`cutting the power of ${active}`);
  await lab.cutPower(active);
  await pair.takesOver(standby, 'the power cut');
  await synced.isAllOn(standby);
}

async function withBrokenHandlers(
  pair: VolumePair,
  act: (active: MachineName) => Promise<void>,
): Promise<void> {
  await pair.configure();
  const active = await pair.settled();
  await setHandlers(pair, '-x');
  try {
    await act(active);
    await untilProtected(pair, await pair.settled());
  } finally {
    await setHandlers(pair, '+x');
  }
}

async function setHandlers({ lab }: VolumePair, mode: '+x' | '-x'): Promise<void> {
  for (const name of MACHINE_NAMES) await lab.must(name, `chmod a${mode} ${HANDLERS} && sync -f /`);
}

function untilLogged({ lab }: VolumePair, name: MachineName, text: string): Promise<void> {
  return untilSeen(`the kernel of ${name} logs "${text}"`, async () => {
    const log = await lab.must(name, 'dmesg');
    return log.includes(text) || log;
  });
}

async function untilWritesContinue(
  { lab, tell }: VolumePair,
  active: MachineName,
  synced: SyncedLines,
  since: string,
): Promise<void> {
  const [from, count] = [performance.now(), synced.count()];
  await eventually(`${active} writes again`, () => synced.count() > count + 1, MACHINE_WAIT);
  tell(`${active} writes ${((performance.now() - from) / 1000).toFixed(0)} s after ${since}`);
  const constraints = await lab.must(active, 'cibadmin --query --scope constraints');
  assert.match(constraints, new RegExp(`drbd-fence-by-handler-r0-disks[^]*value="${active}"`));
}

/** Waits until the service, which must still be on `active`, can fail over again. */
async function untilProtected(pair: VolumePair, active: MachineName): Promise<void> {
  assert.equal(await pair.settled(), active, 'the service stays where it is');
  await pair.untilUnconstrained(active);
}
