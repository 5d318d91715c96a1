/** Acceptance rows for the Debian packages on machines with systemd. They run sequentially. */
import assert from 'node:assert/strict';
import type { Row } from '../row.ts';
import { MACHINE_NAMES, type MachineName } from '@holdfast/harness/machines.js';
import { untilClusterRests, untilMachinesMeet } from './cluster.ts';
import { untilSeen } from './lab.ts';
import { nextVersion, type PackagedPair, SERVICE_COMMANDS } from './packaged-pair.ts';
import { opensReleasedState } from './released-state.ts';

export const PACKAGE_ROWS_COUNT = 4;

export function packageRows(pair: PackagedPair): readonly Row[] {
  return [
    {
      number: 1,
      name: 'after installation with apt and a reboot, all services return without fencing',
      run: () => comesBackAfterReboot(pair),
    },
    {
      number: 2,
      name: '`systemctl stop holdfast` moves the services first',
      run: () => movesServicesFirst(pair),
    },
    {
      number: 3,
      name: 'a rolling upgrade restarts no service and fences no node',
      run: () => upgrades(pair),
    },
    {
      number: 4,
      name: 'a state directory of 0.1.0 is loaded completely',
      run: () => opensReleasedState(pair),
    },
  ];
}

async function comesBackAfterReboot(pair: PackagedPair): Promise<void> {
  const { lab } = pair;
  await untilMachinesMeet(lab);
  if (!(await lab.must('haone', 'crm configure show')).includes('shop')) await pair.configure();
  await pair.settled();
  const fences = pair.fences();
  pair.tell('rebooting both machines');
  await Promise.all(MACHINE_NAMES.map((name) => reboot(pair, name)));
  await pair.settled();
  assert.equal(pair.fences(), fences, 'a machine was fenced');
}

async function reboot({ lab }: PackagedPair, name: MachineName): Promise<void> {
  const life = 'cat /proc/sys/kernel/random/boot_id';
  const before = await lab.must(name, life);
  // Ignore the result, because the reboot closes the SSH session.
  await lab.run(name, 'systemctl reboot');
  await untilSeen(`${name} has booted again`, async () => {
    const { code, said } = await lab.run(name, life);
    return code === 0 && said !== before;
  });
}

async function movesServicesFirst(pair: PackagedPair): Promise<void> {
  const { lab } = pair;
  await pair.settled();
  const fences = pair.fences();
  const from = performance.now();
  await lab.must('haone', 'systemctl stop holdfast');
  const here = await pair.processes();
  pair.tell(`systemctl stop took ${((performance.now() - from) / 1000).toFixed(0)} s`);
  assert.equal(here.haone, '', 'the service was left running');
  await untilSeen('hatwo runs both services', async () => {
    const { hatwo } = await pair.processes();
    return MACHINE_NAMES.every((name) => hatwo.includes(SERVICE_COMMANDS[name])) || hatwo;
  });
  const log = await lab.must('haone', 'tail -n 1 /var/log/holdfast/holdfast.log');
  assert.match(log, /this node has left the cluster/);
  await lab.must('haone', 'systemctl start holdfast');
  await pair.settled();
  assert.equal(pair.fences(), fences, 'a machine was fenced');
}

async function upgrades(pair: PackagedPair): Promise<void> {
  const { lab } = pair;
  await pair.settled();
  const fences = pair.fences();
  const before = await pair.processes();
  for (const name of MACHINE_NAMES) {
    pair.tell(`upgrading ${name}`);
    await lab.must(name, 'apt-get install --yes --quiet /host/next-packages/*.deb </dev/null');
    await lab.must(name, 'crm configure property maintenance-mode=true');
    await lab.must(name, 'systemctl restart holdfast');
    await untilMachinesMeet(lab);
    await untilClusterRests(lab);
    await lab.must(name, 'crm configure property maintenance-mode=false');
    await untilClusterRests(lab);
    const log = await lab.must(name, 'grep \'"event":"start"\' /var/log/holdfast/holdfast.log');
    assert.ok(log.split('\n').at(-1)?.includes(`holdfastd ${nextVersion()}:`), log);
    assert.deepEqual(await pair.processes(), before, `the upgrade of ${name} restarted a service`);
  }
  await pair.settled();
  assert.deepEqual(await pair.processes(), before, 'a service was restarted');
  assert.equal(pair.fences(), fences, 'a machine was fenced');
}
