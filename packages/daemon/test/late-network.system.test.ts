/** Tests a daemon in its own network namespace, whose only interface comes up after the daemon starts. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { programPath } from '@holdfast/base/test/programs.js';
import { type TestCluster, clusterFor } from '@holdfast/harness/cluster.js';
import t, { type Test } from 'tap';

const MAIN = programPath('holdfastd');
const NAMESPACE = ['--user', '--map-root-user', '--net'];
const canUnshare = spawnSync('unshare', [...NAMESPACE, 'ip', 'link']).status === 0;

void t.test(
  'the daemon logs that it is waiting for its address, and continues when it appears',
  { skip: canUnshare ? false : 'needs network namespaces (unshare, ip)' },
  async (t) => {
    const cluster = clusterFor(t);
    cluster.node('haone').writeConf(cluster.conf());
    const signal = join(cluster.directory, 'wait');
    writeFileSync(signal, '');
    const daemon = `exec "$1" "$2" --root "$3" --node haone --quiet`;
    const network = `(while [ -e "$4" ]; do sleep 0.1; done; ip link set lo up) &`;
    const values = [process.execPath, MAIN, cluster.node('haone').root, signal];
    const args = [...NAMESPACE, 'sh', '-c', `${network} ${daemon}`, 'sh', ...values];
    const child = spawn('unshare', args, { stdio: 'ignore' });
    t.teardown(() => {
      child.kill('SIGKILL');
    });
    const wanted = `${cluster.net}.1`;
    await eventuallyValue(
      'it says what it waits for',
      () => cluster.node('haone').log(),
      (log) => log.includes(`has the address ${wanted}; holdfastd is waiting for it`),
    );
    t.equal(child.exitCode, null);
    t.notMatch(cluster.node('haone').log(), /"event":"start"/);
    rmSync(signal);
    await eventuallyValue(
      'it goes on',
      () => cluster.node('haone').log(),
      (log) => log.includes('"event":"start"'),
    );
  },
);

/** Starts a daemon in its own namespaces, with private `/etc/hosts` and `/etc/nsswitch.conf` files. */
function startNamed(
  t: Test,
  { network, sources }: { readonly network: string; readonly sources: string },
): { readonly child: ChildProcess; readonly cluster: TestCluster; readonly hosts: string } {
  const cluster = clusterFor(t);
  cluster.node('haone').writeConf(cluster.conf().replace(`${cluster.net}.1`, NAME));
  const [hosts, order] = [
    join(cluster.directory, 'hosts'),
    join(cluster.directory, 'nsswitch.conf'),
  ];
  writeFileSync(hosts, '');
  writeFileSync(order, `hosts: ${sources}\n`);
  const mounts = 'mount --bind "$4" /etc/hosts && mount --bind "$5" /etc/nsswitch.conf';
  const script = `${network} && ${mounts} && exec "$1" "$2" --root "$3" --node haone --quiet`;
  const values = [process.execPath, MAIN, cluster.node('haone').root, hosts, order];
  const args = [...NAMESPACE, '--mount', 'sh', '-c', script, 'sh', ...values];
  const child = spawn('unshare', args, { stdio: 'ignore' });
  t.teardown(() => {
    child.kill('SIGKILL');
  });
  return { child, cluster, hosts };
}

const NAME = 'haone.holdfast.test';
const LOOPBACK = 'ip link set lo up';
const NETWORK = `${LOOPBACK} && ip link add v0 type veth peer name v1 && ip addr add 192.0.2.9/24 dev v0 && ip link set v0 up && ip link set v1 up`;
const canLink =
  spawnSync('unshare', [...NAMESPACE, '--mount', 'sh', '-c', NETWORK], { stdio: 'ignore' })
    .status === 0;
const skip = canLink ? false : 'needs network namespaces with interfaces (unshare, ip)';

const LATE = [
  { why: 'no name server answers', network: NETWORK, sources: 'files dns' },
  {
    why: 'a resolver knows no name before there is a network',
    network: LOOPBACK,
    sources: 'files',
  },
];

for (const { why, ...host } of LATE) {
  void t.test(
    `${why}: the daemon logs that it is waiting, and then continues`,
    { skip },
    async (t) => {
      const { child, cluster, hosts } = startNamed(t, host);
      await eventuallyValue(
        'it says what it waits for',
        () => cluster.node('haone').log(),
        (log) => /holdfast\.test\\" cannot be resolved.*is waiting for name resolution/.test(log),
      );
      t.equal(child.exitCode, null);
      writeFileSync(hosts, `${cluster.net}.1 ${NAME}\n`);
      await eventuallyValue(
        'it goes on',
        () => cluster.node('haone').log(),
        (log) => log.includes('"event":"start"'),
      );
      t.equal(
        cluster
          .node('haone')
          .log()
          .match(/cannot be resolved/g)?.length,
        1,
        'logged once',
      );
    },
  );
}

void t.test('a name that does not exist is rejected immediately', { skip }, async (t) => {
  const { child } = startNamed(t, { network: NETWORK, sources: 'files' });
  await eventuallyValue(
    'it ends',
    () => child.exitCode,
    (seen) => seen !== null,
  );
  t.equal(child.exitCode, 78);
});
