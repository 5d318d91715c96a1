/** Tests the preview, the rollback and the second run of `crm setup kubernetes` with real kubeadm. */
import {
  bootKubernetesHosts,
  KUBECTL,
  missingKubernetesHosts,
  SETUP_KUBERNETES,
} from '@holdfast/harness/kubernetes-hosts.js';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import t, { type Test } from 'tap';

const SETUP = `${SETUP_KUBERNETES} --node-map hatwo:till-b`;
const KEY = '/etc/kubernetes/pki/sa.key';

async function rollsBack(t: Test, { one, two, all }: SystemdHosts) {
  const before = await one.must('crm configure show');
  t.match(
    await one.must(`${SETUP} --dry-run`),
    /client-cert-auth: true[^]*kubeadm join[^]*dry run/,
  );
  t.notOk(await one.exists('/etc/holdfast/kubernetes'));
  await two.must('systemctl stop containerd');
  t.match(await one.run(SETUP), { code: 1, err: /containerd[^]*the setup is incomplete/ });
  await two.must('systemctl start containerd');
  await two.must('crm setup kubernetes --undo --yes');
  t.equal(await one.must('crm configure show'), before);
  t.notOk(await one.exists('/etc/kubernetes/manifests/kube-apiserver.yaml'));
  await one.must('ls /etc/kubernetes.undone-*/pki/sa.key');
  for (const host of all) t.notOk(await host.exists('/etc/holdfast/kubernetes'));
}

async function completes(t: Test, { one, two }: SystemdHosts) {
  const command = SETUP.replace('--run-kubeadm', '');
  const [, overwrite = ''] = /to confirm, add (.*)/.exec((await one.run(command)).err) ?? [];
  // The mock keeps its state and its data outside the disks that the recipe erases.
  await one.must('rm /srv/share/drbd/0/has-data; wipefs --all /srv/share/drbd/0/device');
  t.match(await one.must(`${command} ${overwrite}`), 'Kubernetes does not run yet');
  await one.until('crm status', /agent.conf/);
  t.match((await two.crm('setup kubernetes --yes')).err, 'add --run-kubeadm');
  t.match(await two.must('crm setup kubernetes --run-kubeadm --yes'), 'hatwo: run kubeadm init');
  await one.until(`${KUBECTL} get nodes`, /haone +Ready[^]*till-b +Ready/);
  await one.until('! crm status | grep agent.conf');
  t.match(await one.run(`${SETUP} --json`), { code: 0, out: /"changed": false/ });
  t.not(
    (await one.run('curl -ksf https://10.78.0.110:2379/version')).code,
    0,
    'etcd needs a certificate',
  );
}

async function comparesKeys(t: Test, { one, two }: SystemdHosts) {
  await two.must(`mv ${KEY} /root/; openssl genrsa -out ${KEY}`);
  t.match(await one.crm('setup kubernetes --yes'), { code: 1, err: `${KEY} differs` });
  await one.until('crm status', /sa\.key/);
  await two.must(`mv /root/sa.key ${KEY}`);
  await one.must(
    `${KUBECTL} -n kube-system patch secret holdfast-token -p '{"stringData":{"token":"old"}}'`,
  );
  t.match(await one.crm('setup kubernetes --yes'), { code: 0 }, 'a rejected token is replaced');
}

async function adopts(t: Test, { one }: SystemdHosts) {
  await one.must(
    'crm --wait resource stop kubernetes-nodes; crm configure delete kubernetes-nodes kubernetes-node',
  );
  t.match((await one.run(SETUP)).err, 'use --datastore existing');
  await one.must('crm setup kubernetes --datastore existing --node-map hatwo:till-b --yes');
  t.match(await one.must('crm configure show kubernetes-node'), KEY);
}

async function shutsDown(t: Test, { one, two }: SystemdHosts) {
  const pods = `${KUBECTL} --request-timeout 5s -n kube-system get pods -l k8s-app=kube-dns -o wide`;
  await one.until(pods, /Running.*till-b/);
  await two.shutDown();
  t.ok(await one.until(pods, /Running.*haone[^]*Running.*haone/), 'CoreDNS moves without fencing');
}

void t.test('the recipe in two runs', { skip: missingKubernetesHosts() }, async (t) => {
  const hosts = await bootKubernetesHosts();
  t.teardown(() => hosts.close());
  for (const part of [rollsBack, completes, comparesKeys, adopts, shutsDown]) await part(t, hosts);
  t.same(await hosts.fencings(), []);
});
