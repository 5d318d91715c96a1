/** Entry point of `npm run accept -- setup-etcd`, which tests the Kubernetes recipe's etcd on real DRBD. */
import assert from 'node:assert/strict';
import { shellLine } from '@holdfast/base';
import { MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import { KERNEL_WAIT, type SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { formatExampleResult } from '../examples/example-program.ts';
import { startMeasuredWrites } from '../examples/measured-writes.ts';
import { CLIENT } from '../examples/pair-client.ts';
import { bootCopy } from '../host-pool.ts';
import { findPrimary, log, untilInSync } from './drbd.ts';
import { runKernelRows } from './rows.ts';
import { EMPTY_PAIR } from './setup/templates.ts';

const PACKAGES = ['etcd-server', 'etcd-client', 'openssl'];
const ETCD_ADDRESS = '10.78.0.101';
const SETUP = `crm setup kubernetes --disk ${MOCK_DISK} --address 10.78.0.100 --datastore-address ${ETCD_ADDRESS} --distribution k3s --yes`;
/** The share, as the client sees it. */
const CLIENT_FILES = '/run/site/share';
const POWER_CUTS = 3;
const KEYS_PER_PHASE = 100;

async function setUpEtcd(hosts: SystemdHosts): Promise<void> {
  await hosts.each((host) => host.install(...PACKAGES));
  log(await hosts.one.must(SETUP));
  await hosts.two.must('cp /etc/holdfast/kubernetes/pki/{ca.crt,client.crt,client.key} /srv/share');
}

async function requiresCertificate({ one, client }: SystemdHosts): Promise<void> {
  assert.match(await one.read('/proc/drbd'), / ds:UpToDate\/UpToDate /);
  const request = `cd ${CLIENT_FILES}; curl -sS --noproxy '*' -m 60 --cacert ca.crt https://${ETCD_ADDRESS}:2379/version`;
  assert.match(await client.must(`${request} --cert client.crt --key client.key`), /etcdserver/);
  await assert.rejects(client.must(request));
}

async function survivesPowerCuts(hosts: SystemdHosts): Promise<void> {
  const command = (task: string): readonly string[] => [
    ...[process.execPath, CLIENT],
    ...[task, 'etcd', `${ETCD_ADDRESS}:2379`, CLIENT_FILES],
  ];
  const writes = startMeasuredWrites([...hosts.client.enter, ...command('write')], KERNEL_WAIT);
  try {
    for (let cut = 1; cut <= POWER_CUTS; cut += 1) {
      await untilInSync(hosts);
      const active = await findPrimary(hosts);
      await writes.untilWritten(KEYS_PER_PHASE);
      log(`cutting the power of ${active.name}`);
      await writes.measure(`power cut ${cut}, of ${active.name}`, async () => {
        await active.powerOff();
        await writes.untilWritten(KEYS_PER_PHASE);
      });
      assert.match(await hosts.peerOf(active).read('/proc/drbd'), / ro:Primary\//);
    }
    const result = await writes.compare(async () =>
      (await hosts.client.must(shellLine(...command('read')))).split('\n').map(Number),
    );
    log(formatExampleResult(result));
    assert.deepEqual(result.lost, []);
  } finally {
    await writes.stop();
  }
}

await runKernelRows({
  name: 'setup-etcd',
  packages: PACKAGES,
  boot: () => bootCopy(EMPTY_PAIR, setUpEtcd),
  rows: [
    { name: 'one command starts etcd with TLS on a replicated volume', act: requiresCertificate },
    { name: 'etcd loses no acknowledged key in three power cuts', act: survivesPowerCuts },
  ],
});
