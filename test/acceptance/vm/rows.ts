/** The main scenarios for a two-node cluster. They run sequentially, and each row leaves the cluster healthy again. */
import assert from 'node:assert/strict';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import type { Row } from '../row.ts';
import {
  MACHINE_WAIT,
  MACHINE_NAMES,
  type MachineName,
  otherMachine,
} from '@holdfast/harness/machines.js';
import { MOUNT_POINT } from './drbd-setup.ts';
import type { GuidePair } from './pair.ts';
import { writeSynced } from './writer.ts';

export const ROWS_COUNT = 6;

export function guideRows(pair: GuidePair): readonly Row[] {
  const act =
    (row: (pair: GuidePair) => Promise<void>): (() => Promise<void>) =>
    () =>
      row(pair);
  return [
    {
      number: 1,
      name: 'the configuration promotes, mounts and starts the unit on one machine',
      run: act(isSetUp),
    },
    {
      number: 2,
      name: 'the active machine loses power, and the other takes over with all synchronized data',
      run: act(takesOver),
    },
    {
      number: 3,
      name: 'the first machine returns, resynchronizes, and can take over again',
      run: act(comesBack),
    },
    {
      number: 4,
      name: 'a machine whose daemon hangs is reset by its watchdog',
      run: act(watchdogResets),
    },
    {
      number: 5,
      name: "DRBD's link is cut, and crm-fence-peer prevents promotion of the outdated disk",
      run: act(outdatedStaysBehind),
    },
    {
      number: 6,
      name: 'the active machine is fenced and loses only unsynchronized data (row 82 of the fencing list)',
      run: act(isFenced),
    },
  ];
}

async function isSetUp(pair: GuidePair): Promise<void> {
  await pair.configureAsGuideSays();
  const active = await pair.settled();
  pair.tell(`${active} serves`);
}

/** Configures the cluster as in the guide, and returns the machine that runs the service. */
async function guidePair(pair: GuidePair): Promise<MachineName> {
  await pair.configureAsGuideSays();
  return pair.settled();
}

async function takesOver(pair: GuidePair): Promise<void> {
  const active = await guidePair(pair);
  const survivor = otherMachine(active);
  const synced = await writeSynced(pair.lab, active);
  pair.tell(`cutting the power of ${active}`);
  await pair.lab.cutPower(active);
  await pair.takesOver(survivor, 'the power cut');
  await synced.isAllOn(survivor);
}

/** Continues from the state that row 2 leaves. If run on its own, it first cuts the power itself. */
async function comesBack(pair: GuidePair): Promise<void> {
  let lost: MachineName | undefined;
  for (const name of MACHINE_NAMES) if (!(await pair.lab.hasPower(name))) lost = name;
  if (lost === undefined) {
    lost = await guidePair(pair);
    await pair.lab.cutPower(lost);
  }
  const survivor = otherMachine(lost);
  await pair.takesOver(survivor, 'its peer was gone');
  const file = `${MOUNT_POINT}/written-meanwhile`;
  await pair.lab.must(survivor, `echo ${survivor} >${file} && sync ${file}`);
  pair.tell(`switching ${lost} on`);
  await pair.lab.switchOn(lost);
  assert.equal(await pair.settled(), survivor, 'the service stays where it is');

  pair.tell(`moving the service to ${lost}`);
  await pair.lab.must(survivor, `crm resource move ${pair.setup.filesystemId} ${lost}`);
  await pair.takesOver(lost, 'the move');
  assert.equal(await pair.lab.must(lost, `cat ${file}`), survivor);
  await pair.lab.must(lost, `crm resource clear ${pair.setup.filesystemId}`);
  assert.equal(await pair.settled(), lost, 'the service stays when the move is cleared');
}

async function watchdogResets(pair: GuidePair): Promise<void> {
  const { lab } = pair;
  const passive = otherMachine(await guidePair(pair));
  // Disable fencing, or the peer would fence the node before its watchdog fires.
  await pair.setFencing(false);
  const settings = 'SBD_WATCHDOG_DEV=/dev/watchdog\\nSBD_WATCHDOG_TIMEOUT=30\\n';
  await lab.must(passive, `printf '${settings}' >/etc/holdfast/sbd && systemctl restart holdfast`);
  const active = await pair.settled();
  const before = lab.watchdogResets(passive);
  pair.tell(`stopping the daemon of ${passive} with SIGSTOP`);
  const from = performance.now();
  await lab.must(passive, 'kill -STOP "$(systemctl show -p MainPID --value holdfast)"');
  await eventuallyValue(
    `the watchdog resets ${passive}`,
    () => lab.watchdogResets(passive),
    (seen) => seen > before,
    MACHINE_WAIT,
  );
  const seconds = (performance.now() - from) / 1000;
  pair.tell(`the watchdog of 30 s has reset ${passive} after ${seconds.toFixed(0)} s`);
  assert.ok(seconds < 45, `it took ${seconds.toFixed(0)} s`);
  assert.equal(await pair.settled(), active, 'the service was not touched');
  await lab.must(passive, 'rm /etc/holdfast/sbd && systemctl restart holdfast');
  await pair.settled();
}

const CUT_DRBD = `nft -f - <<'END'
table inet cut {
  chain in { type filter hook input priority 0; tcp dport 7788 drop; tcp sport 7788 drop; }
  chain out { type filter hook output priority 0; tcp dport 7788 drop; tcp sport 7788 drop; }
}
END`;
const CONSTRAINT = 'drbd-fence-by-handler-r0';

async function outdatedStaysBehind(pair: GuidePair): Promise<void> {
  const { lab } = pair;
  await guidePair(pair);
  await pair.setFencing(true);
  const active = await pair.settled();
  const outdated = otherMachine(active);
  const promotions = (): Promise<string> =>
    lab.must(outdated, "dmesg | grep --count 'role( Secondary -> Primary )' || true");
  const before = await promotions();

  pair.tell(`cutting DRBD's connection at ${outdated}`);
  await lab.must(outdated, CUT_DRBD);
  const synced = await writeSynced(lab, active);
  const constraints = await lab.must(active, 'cibadmin --query --scope constraints');
  assert.ok(constraints.includes(CONSTRAINT), 'the write went on before the peer was fenced off');

  pair.tell(`cutting the power of ${active}`);
  await lab.cutPower(active);
  // Fencing powers the machine on again through its BMC. Until then, neither machine may run the service.
  await pair.takesOver(active, 'the power cut');
  await synced.isAllOn(active);
  assert.equal(await promotions(), before, `the outdated disk of ${outdated} was promoted`);

  pair.tell("restoring DRBD's connection");
  await lab.must(outdated, 'nft delete table inet cut');
  assert.equal(await pair.settled(), active);
  await eventually(
    'the constraint is gone after the resynchronisation',
    async () => {
      return !(await lab.must(active, 'cibadmin --query --scope constraints')).includes(CONSTRAINT);
    },
    MACHINE_WAIT,
  );
}

/** Disables writeback, so that unsynced data stays in memory. */
const KEEP_IN_MEMORY = 'sysctl -qw vm.dirty_writeback_centisecs=0 vm.dirty_expire_centisecs=360000';

async function isFenced(pair: GuidePair): Promise<void> {
  const { lab } = pair;
  await guidePair(pair);
  await pair.setFencing(true);
  const active = await pair.settled();
  const survivor = otherMachine(active);
  await lab.must(
    active,
    `cd /var/tmp && rm -f synced unsynced && sync && ${KEEP_IN_MEMORY} && echo there >synced && sync synced && echo there >unsynced`,
  );
  const synced = await writeSynced(lab, active);
  const before = lab.fences(active);
  pair.tell(`unplugging the cable of ${active}`);
  await lab.pullCable(active);
  await pair.takesOver(survivor, 'the cable was pulled');
  assert.ok(lab.fences(active) > before, `${survivor} serves, and has not fenced ${active}`);
  await synced.isAllOn(survivor);

  assert.equal(await pair.settled(), survivor);
  assert.equal(await lab.must(active, 'cat /var/tmp/synced'), 'there');
  const { said } = await lab.run(active, 'cat /var/tmp/unsynced');
  assert.notEqual(said, 'there', 'what was only in memory has outlived the power cut');
}
