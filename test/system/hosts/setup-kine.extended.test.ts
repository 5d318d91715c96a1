/** Tests `crm setup kubernetes --datastore kine` with real PostgreSQL, real kubeadm, and the mock of Kine. */
import { copyFileSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import {
  missingSystemdHosts,
  pairFor,
  type SystemdHost,
  type SystemdHosts,
} from '@holdfast/harness/systemd-hosts.js';
import { build } from 'esbuild';
import t, { type Test } from 'tap';
import { startMeasuredWrites } from '../../acceptance/examples/measured-writes.ts';
import { CLIENT } from '../../acceptance/examples/pair-client.ts';
import { succeeds } from './setup-support.ts';

const KUBEADM = '/opt/holdfast-test-kubernetes/bin/kubeadm';
const DIRECTORY = '/etc/holdfast/kubernetes';
const DATABASE = '10.78.0.110';
const SETUP = `setup kubernetes --datastore kine --address 10.78.0.111 --datastore-address ${DATABASE} --password-file password --yes`;
const PASSWORD = "tiger's $p@ss:/%";
const NODE = '/srv/share/node';
const KEYS_PER_PHASE = 100;

const skip =
  missingSystemdHosts(['postgresql']) ||
  (!existsSync(KUBEADM) && 'needs kubeadm (install micromamba; npm run setup:peers -- --nightly)');

const client = (task: string, pki = `${DIRECTORY}/pki`): string =>
  `${NODE} /srv/share/client.mjs ${task} etcd 127.0.0.1:2379 ${pki}`;

function installKine(host: SystemdHost, script = `exec ${NODE} /srv/share/kine.mjs "$@"`) {
  return host.write('/usr/local/bin/kine', `#!/bin/sh\n${script}\n`, 0o755);
}

async function prepare(hosts: SystemdHosts): Promise<void> {
  await build({
    entryPoints: { kine: join(CHECKOUT, 'agents/kine/dist-test/stand-in-main.js'), client: CLIENT },
    bundle: true,
    platform: 'node',
    format: 'esm',
    outdir: hosts.share,
    outExtension: { '.js': '.mjs' },
  });
  copyFileSync(process.execPath, join(hosts.share, 'node'));
  copyFileSync(KUBEADM, join(hosts.share, 'kubeadm'));
  await hosts.each(async (host) => {
    await host.install('postgresql');
    await host.must('ln -s /srv/share/kubeadm /usr/local/bin/');
  });
  await hosts.one.write('password', `${PASSWORD}\n`, 0o600);
}

async function survivesPowerCut(t: Test, { one, two }: SystemdHosts): Promise<void> {
  const [primary, standby] = (await one.must('ip address')).includes(DATABASE)
    ? [one, two]
    : [two, one];
  // A signal from the test would not reach a process on the host.
  const writer = `echo $$ >/run/writer.pid; exec ${client('write')}`;
  const writes = startMeasuredWrites([...standby.enter, 'sh', '-c', writer], {
    timeoutMs: 180_000,
  });
  await writes.untilWritten(KEYS_PER_PHASE);
  await primary.powerOff();
  await writes.untilWritten(KEYS_PER_PHASE);
  await standby.must('kill $(cat /run/writer.pid)');
  t.match(await standby.must('ip address'), DATABASE);
  // Fencing powers the failed node on again.
  for (const host of [standby, primary]) {
    const { acknowledged, lost } = await writes.compare(async () =>
      (await host.until(client('read'))).split('\n').map(Number),
    );
    t.same(lost, [], `${host.name} serves all ${acknowledged} keys`);
  }
}

void t.test('the Kubernetes recipe with Kine', { skip }, async (t) => {
  const hosts = await pairFor(t);
  const { one, two } = hosts;
  await prepare(hosts);

  await t.test('a missing or unsuitable Kine is refused before any change', async (t) => {
    await installKine(one);
    t.match((await one.crm(SETUP)).err, 'hatwo: kine is not in PATH');
    await installKine(two, 'echo --endpoint value --server-cert-file value');
    t.match((await one.crm(SETUP)).err, /hatwo: .*--trusted-ca-file/);
    await two.must('mv /usr/local/bin/kine /usr/bin/');
    t.match((await one.crm(SETUP)).err, '/usr/local/bin/kine and /usr/bin/kine');
    t.notOk(await one.exists(DIRECTORY));
    await two.must('rm /usr/bin/kine');
  });

  await t.test('a setup whose Kine fails on one node can be undone', async (t) => {
    await installKine(two, 'exit 1');
    t.match(await one.crm(SETUP), { code: 1, err: /kine exited/ });
    succeeds(t, await one.crm('setup kubernetes --undo --yes'));
    t.notMatch(await one.must('crm configure show'), 'kubernetes');
    for (const host of hosts.all) {
      t.notOk(await host.exists(DIRECTORY));
      t.notMatch(await host.must('ss -ltn; ip address'), /:2379|10\.78\.0\.11/);
      t.equal((await host.run('grep -rlF tiger /etc/holdfast /var/lib/holdfast')).out, '');
      t.match(await host.must('pg_lsclusters'), /main +5432 +online/);
    }
  });

  await t.test('the setup starts Kine with TLS on both nodes', async (t) => {
    await installKine(two);
    const setup = await one.crm(SETUP);
    if (!t.equal(setup.code, 0, setup.err)) return;
    t.match(await one.crm(`${SETUP} --json`), { code: 0, out: /"changed": false/ });
    t.notMatch(setup.out + setup.err + (await one.must('crm configure show; ps axww')), 'tiger');
    for (const host of hosts.all) {
      succeeds(t, await host.run(client('read')));
      t.not((await host.run(client('read', ''))).code, 0, 'a client without TLS is refused');
      const file = `${DIRECTORY}/kubeadm-${host.name}.yaml`;
      await host.must(`kubeadm init phase control-plane apiserver --config ${file}`);
      const manifest = await host.read('/etc/kubernetes/manifests/kube-apiserver.yaml');
      t.match(manifest, '--etcd-servers=https://127.0.0.1:2379');
      t.match(await host.read(file), 'ExternalEtcdVersion');
    }
    await one.until(
      'crm status',
      /^(?![^]*is reporting a warning \((?:database|connection))[^]*Online/,
    );
  });

  if (t.passing())
    await t.test('a power cut of the primary loses no key', (t) => survivesPowerCut(t, hosts));
});
