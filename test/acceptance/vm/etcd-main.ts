/** Entry point of `npm run accept -- setup-etcd`, which tests the Kubernetes recipe's etcd on real DRBD. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { otherMachine } from '@holdfast/harness/machines.js';
import { formatExampleResult } from '../examples/example-program.ts';
import { startMeasuredWrites } from '../examples/measured-writes.ts';
import { CLIENT } from '../examples/pair-client.ts';
import { IN_LAB_NETWORK, type Tell, type VirtualLab } from './lab.ts';
import { runMachineRows } from './machine-rows.ts';
import { findPrimary, installAndJoin, untilResynchronized } from './recipe-pair.ts';

const ETCD_ADDRESS = '10.77.0.101';
const SETUP = `crm setup kubernetes --disk /dev/vdb --address 10.77.0.100 --datastore-address ${ETCD_ADDRESS} --distribution k3s --yes`;
const PKI = '/etc/holdfast/kubernetes/pki';
const LIMIT_MS = 20 * 60_000;
const POWER_CUTS = 3;
const KEYS_PER_PHASE = 100;

async function setsUpEtcd(lab: VirtualLab, log: Tell): Promise<void> {
  // On a busy host, an emulated etcd needs minutes to start.
  await lab.must('haone', 'crm configure op_defaults timeout=600s');
  log(await lab.must('haone', SETUP, LIMIT_MS));
  assert.match(await lab.must('haone', 'cat /proc/drbd'), / ds:UpToDate\/UpToDate /);
  await copyClientFiles(lab);
  const curl = [...IN_LAB_NETWORK, 'curl', '-sS', '--noproxy', '*', '--max-time', '120'];
  const request = [
    ...curl,
    '--cacert',
    join(lab.share, 'ca.crt'),
    `https://${ETCD_ADDRESS}:2379/version`,
  ];
  const identity = [
    '--cert',
    join(lab.share, 'client.crt'),
    '--key',
    join(lab.share, 'client.key'),
  ];
  assert.match(run([...request, ...identity]), /etcdserver/);
  assert.throws(() => run(request));
}

async function survivesPowerCuts(lab: VirtualLab, log: Tell): Promise<void> {
  await copyClientFiles(lab);
  const client = (task: string): readonly string[] => [
    ...[...IN_LAB_NETWORK, process.execPath, CLIENT],
    ...[task, 'etcd', `${ETCD_ADDRESS}:2379`, lab.share],
  ];
  const writes = startMeasuredWrites(client('write'), { timeoutMs: LIMIT_MS });
  try {
    for (let cut = 1; cut <= POWER_CUTS; cut += 1) {
      const active = await findPrimary(lab);
      await writes.untilWritten(KEYS_PER_PHASE);
      log(`cutting the power of ${active}`);
      await writes.measure(`power cut ${cut}, of ${active}`, async () => {
        await lab.cutPower(active);
        await writes.untilWritten(KEYS_PER_PHASE);
      });
      assert.match(await lab.must(otherMachine(active), 'cat /proc/drbd'), / ro:Primary\//);
      log(`${otherMachine(active)} accepts writes`);
      if (cut < POWER_CUTS) await untilResynchronized(lab, active);
    }
    const result = await writes.compare(() =>
      Promise.resolve(run(client('read')).split('\n').map(Number)),
    );
    log(formatExampleResult(result));
    assert.deepEqual(result.lost, []);
  } finally {
    await writes.stop();
  }
}

async function copyClientFiles(lab: VirtualLab): Promise<void> {
  for (const file of ['ca.crt', 'client.crt', 'client.key'])
    writeFileSync(join(lab.share, file), await lab.must('hatwo', `cat ${PKI}/${file}`));
}

function run([program = '', ...args]: readonly string[]): string {
  return execFileSync(program, args, { encoding: 'utf8', stdio: 'pipe' });
}

await runMachineRows({
  program: 'setup-etcd',
  count: 2,
  // etcd preallocates two log files of 64 MB each.
  diskBytes: 512 * 1024 * 1024,
  install: installAndJoin,
  rows: (lab, log) => [
    {
      number: 1,
      name: 'one command starts etcd with TLS on a replicated volume',
      run: () => setsUpEtcd(lab, log),
    },
    {
      number: 2,
      name: 'etcd loses no acknowledged key in three power cuts',
      run: () => survivesPowerCuts(lab, log),
    },
  ],
});
