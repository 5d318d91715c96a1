/** Tests the node processes, the look-alike commands and the device client, without a cluster. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { type EndedProgram, runProgram } from '@holdfast/base/test/run-program.js';
import {
  connectDrbdDevice,
  drbdCommandDirectory,
  drbdMachineCommand,
  installDrbdPair,
  readDrbdImage,
  readDrbdNodeStatus,
} from '@holdfast/drbd-lab';
import { clusterFor } from '@holdfast/harness/cluster.js';
import { cutPower } from '@holdfast/harness/processes.js';
import t from 'tap';

function run(root: string, line: string): Promise<EndedProgram> {
  const [program = '', ...args] = line.split(' ');
  return runProgram([join(drbdCommandDirectory(root), program), ...args]);
}

function waitForSync(root: string): Promise<void> {
  return eventually('both disks are up to date', () => {
    const status = readDrbdNodeStatus(root);
    const isInSync = status?.disk === 'UpToDate' && status.peerDisk === 'UpToDate';
    return isInSync || JSON.stringify(status ?? 'down');
  });
}

void t.test('two processes replicate a disk across a power cut', async (t) => {
  const { directory, net } = clusterFor(t);
  const [one, two] = [join(directory, "node's one"), join(directory, 'two')];
  const nodes = [
    { name: 'haone', root: one, address: `${net}.1` },
    { name: 'hatwo', root: two, address: `${net}.2` },
  ];
  installDrbdPair({ nodes, metadata: 'none', fencing: 'dont-care', sizeBytes: 256 * 1024 });
  t.match(await run(one, 'drbdadm up r0'), { code: 20, err: /is not running/ }, 'without power');

  const machines: ChildProcess[] = [];
  const powerOn = async (root: string): Promise<ChildProcess> => {
    const [program = '', ...args] = drbdMachineCommand(root, ['sh', '-c', 'uname -n; sleep 999']);
    const machine = spawn(program, args, { detached: true, stdio: ['ignore', 'pipe', 'inherit'] });
    machines.push(machine);
    t.match(String(await once(machine.stdout, 'data')), /^ha(one|two)\n$/, 'uname is replaced');
    return machine;
  };
  t.teardown(() => {
    machines.forEach(cutPower);
  });
  const first = await powerOn(one);
  await powerOn(two);
  for (const root of [one, two]) {
    t.match(await run(root, 'drbdadm create-md r0'), { code: 0 });
    t.match(await run(root, 'drbdadm up r0'), { code: 0 });
  }
  t.match(await run(one, 'drbdadm primary --force r0'), { code: 0 });
  await waitForSync(two);
  t.match((await run(two, 'cat /proc/drbd')).out, / 0: cs:Connected ro:Secondary\/Primary /);

  const [device, peerDevice] = [connectDrbdDevice(one), connectDrbdDevice(two)];
  const data = Buffer.alloc(200_000, 'larger than a pipe buffer\n');
  device.write(100, data);
  t.ok(readDrbdImage(two).includes(data), 'the peer has the write when it returns');
  t.ok(device.read(100, data.length).equals(data));
  t.throws(() => device.read(device.sizeBytes, 1), { code: 'ENOSPC' });
  t.throws(() => peerDevice.read(0, 1), { code: 'EROFS' });
  device.hold('file system');
  t.match(await run(one, 'drbdsetup secondary 0'), { code: 11, err: /held open/ });
  device.release('file system');
  t.same(readDrbdNodeStatus(one)?.holders, []);

  // The process is killed after a command has sent its request, but before the request is accepted.
  const runDirectory = join(one, 'run/simulated-drbd');
  process.kill(Number(readFileSync(join(runDirectory, 'pid'), 'utf8')), 'SIGSTOP');
  const interrupted = run(one, 'drbdadm role r0');
  await eventually('the request is sent', () =>
    readdirSync(runDirectory).some((name) => /^client-.*request$/.test(name)),
  );
  cutPower(first);
  t.match(await interrupted, { code: 20, err: /is not running/ }, 'a waiting command fails');
  await eventually('haone is off', () => readDrbdNodeStatus(one) === undefined);
  t.throws(() => device.read(0, 1), { code: 'ENODEV' });
  t.match(await run(one, 'drbdadm role r0'), { code: 20, err: /is not running/ });
  t.match(await run(two, 'drbdadm primary r0'), { code: 0 });
  peerDevice.write(0, Buffer.from('written alone'));
  await powerOn(one);
  t.match(await run(one, 'drbdadm up r0'), { code: 0 });
  await waitForSync(one);
  t.ok(readDrbdImage(one).equals(readDrbdImage(two)), 'the copies are identical again');
});

void t.test('the installation refuses what the simulation does not support', (t) => {
  const root = t.testdirName;
  const one = { name: 'haone', root: join(root, 'one'), address: '127.0.0.1' };
  const two = { name: 'hatwo', root: join(root, 'two'), address: '127.0.0.2' };
  const cases = [
    [{ nodes: [one] }, /needs two nodes/],
    [{ nodes: [one, { ...two, address: '192.0.2.1' }] }, /use an address in 127/],
    [{ nodes: [one, { ...two, root: one.root }] }, /different names, root directories/],
    [{ nodes: [one, two], resource: 'r 0' }, /not a valid name/],
    [{ nodes: [one, two], sizeBytes: 8 * 1024 * 1024 }, /at most 4 MiB/],
  ] as const;
  for (const [options, message] of cases)
    t.throws(() => {
      installDrbdPair(options);
    }, message);
  t.end();
});
