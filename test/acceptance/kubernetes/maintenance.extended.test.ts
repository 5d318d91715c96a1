/** Follows docs/operate/kubernetes.md#maintaining-kubernetes, and then the walk-through of docs/guide/kubernetes.md. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicNow } from '@holdfast/base';
import {
  API_ADDRESS,
  cutPower,
  DATASTORE_ADDRESS,
  KUBECTL,
  KUBERNETES_VERSION,
  missingKubernetesHosts,
  PREVIOUS_KUBERNETES_VERSION,
  upgradeKubernetesProgram,
  WORKLOAD_IMAGE,
} from '@holdfast/harness/kubernetes-hosts.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import type { SystemdHost } from '@holdfast/harness/systemd-hosts.js';
import t, { type Test } from 'tap';
import { formatSeconds, outageMs } from './client.js';
import { type Kubernetes, peerOf, untilHealthy, untilServing, withKubernetes } from './cluster.js';
import { checkInvariants } from './invariants.js';

/** The manual's wait after the upgrade of a kubelet. */
const KUBELET_WAIT_MS = 60_000;

function blocks(title: string, page = 'operate/kubernetes'): string[] {
  const manual = readFileSync(join(CHECKOUT, `docs/${page}.md`), 'utf8');
  const section = manual.split(/^###? /m).find((each) => each.startsWith(title)) ?? '';
  return [...section.matchAll(/```sh\n# on .*\n([^`]*)```/g)].map(([, script = '']) => script);
}

/** The test replaces the programs instead of apt-get. kubeadm's system verification would reject the hosts' cgroups. */
const PRELUDE = `apt-get() { :; }
kubeadm() { [ $1 != upgrade ] || set -- "$@" --ignore-preflight-errors SystemVerification; command kubeadm "$@"; }`;

function follow(host: SystemdHost, title: string, index = 0): Promise<string> {
  return host.must(
    `${PRELUDE}\n${blocks('Maintaining Kubernetes').join('')}${blocks(title)[index] ?? 'false'}`,
  );
}

async function holderOf({ hosts }: Kubernetes, address: string): Promise<SystemdHost> {
  return (await hosts.one.must('ip address')).includes(address) ? hosts.one : hosts.two;
}

async function upgrades(t: Test, cluster: Kubernetes) {
  const { hosts, client } = cluster;
  const [first, datastore] = [
    await holderOf(cluster, API_ADDRESS),
    await holderOf(cluster, DATASTORE_ADDRESS),
  ];
  const etcd = () => datastore.must('pgrep -f "etcd [-]-config-file"');
  const [pid, sinceMs] = [await etcd(), monotonicNow()];
  await hosts.each((host) => upgradeKubernetesProgram(host, 'kubeadm'));
  await follow(first, 'Upgrading Kubernetes', 0);
  await follow(peerOf(hosts, first), 'Upgrading Kubernetes', 1);
  for (const host of [first, peerOf(hosts, first)]) {
    const apiServer = () => host.must('pgrep -x kube-apiserver');
    const before = await apiServer();
    await upgradeKubernetesProgram(host, 'kubelet');
    await follow(host, 'Upgrading Kubernetes', 2);
    t.not((await holderOf(cluster, API_ADDRESS)).name, host.name, 'the address has left');
    await sleep(KUBELET_WAIT_MS);
    await untilHealthy(cluster);
    t.comment(`the API server of ${host.name} has restarted: ${before !== (await apiServer())}`);
    t.match(await host.must('curl -ks https://127.0.0.1:6443/version'), KUBERNETES_VERSION);
    t.match(await host.must(`${KUBECTL} get node ${host.name}`), KUBERNETES_VERSION);
    t.match(await host.read('/etc/kubernetes/manifests/kube-apiserver.yaml'), 'exclude=etcd');
  }
  t.comment(
    `longest time without an API write: ${formatSeconds(outageMs(client.writes, sinceMs))}`,
  );
  t.equal((await holderOf(cluster, API_ADDRESS)).name, first.name, 'the address is back');
  t.equal(await etcd(), pid, 'etcd has kept running');
  await follow(first, 'Upgrading etcd');
  t.not(await etcd(), pid);
  await follow(first, 'Freeing');
  await checkInvariants(cluster);
  t.same(await hosts.fencings(), []);
}

async function restores(t: Test, cluster: Kubernetes) {
  const host = await holderOf(cluster, DATASTORE_ADDRESS);
  await host.until(`${KUBECTL} create secret generic before`);
  await follow(host, 'Making');
  t.match(
    await host.must('tar -xzOf /root/cluster.tar.gz | grep -ac kubernetes/pki/sa.key'),
    /^[1-9]/,
  );
  // The restore uses the agent's snapshot. A new directory makes one due.
  await host.must('crm resource param kubernetes-node set snapshot_directory /root/snapshots');
  await host.until('cp /root/snapshots/holdfast-*.db /root/etcd.db');
  await host.must(`${KUBECTL} delete secret before; ${KUBECTL} create secret generic after`);
  await follow(host, 'Restoring');
  for (const { address } of cluster.hosts.all) {
    const cached = `${KUBECTL} --server https://${address}:6443 get --raw '/api/v1/namespaces/default/secrets?resourceVersion=0'`;
    t.notMatch(
      await host.until(cached, /"before"/),
      '"after"',
      `the cache of ${address} is current`,
    );
  }
  await untilHealthy(cluster);
}

/** hatwo loses Kubernetes and the recipe's files, but remains a member of the pair. */
async function replaces(t: Test, cluster: Kubernetes) {
  const { one, two } = cluster.hosts;
  await two.must(
    'crm --wait node standby hatwo; kubeadm reset --force; rm -r /etc/holdfast/kubernetes',
  );
  t.match((await one.crm('setup kubernetes --run-kubeadm --yes')).err, 'run crm setup node first');
  await one.must('crm setup node hatwo --yes; crm --wait node online hatwo');
  await follow(one, 'Replacing');
  await untilHealthy(cluster);
}

async function failsOver(t: Test, cluster: Kubernetes) {
  const { one, two } = cluster.hosts;
  const [walk = 'false'] = blocks('Start a workload', 'guide/kubernetes');
  await one.must(
    `${KUBECTL} cordon hatwo\n${walk.replace('nginx:1', WORKLOAD_IMAGE).replaceAll('shop', 'walk')}kubectl uncordon hatwo`,
  );
  one.holdBoot();
  await cutPower(cluster.hosts, one);
  await untilServing(cluster, two);
  t.match(
    await two.until(
      `${KUBECTL} get pods --selector app=walk --field-selector spec.nodeName=hatwo`,
      /Running/,
    ),
    '1/1',
  );
}

void t.test('the procedures of the manual', { skip: missingKubernetesHosts() }, (t) =>
  withKubernetes(
    (line) => {
      t.comment(line);
    },
    async (cluster) => {
      for (const procedure of [upgrades, restores, replaces, failsOver])
        await t.test(procedure.name, (t) => procedure(t, cluster));
    },
    PREVIOUS_KUBERNETES_VERSION,
  ),
);
