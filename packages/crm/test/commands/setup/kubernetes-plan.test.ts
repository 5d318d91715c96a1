/** Tests the questions, the checks and the plan of `crm setup kubernetes` for hosts in various states. */
import {
  findNewClusterErrors,
  findRunningClusterErrors,
} from '#src/workloads/kubernetes/checks.js';
import { planCompletion } from '#src/workloads/kubernetes/completion.js';
import { etcdDatastore } from '#src/workloads/kubernetes/etcd.js';
import { readKubernetesHost } from '#src/workloads/kubernetes/hosts.js';
import { planExistingCluster, planNewCluster } from '#src/workloads/kubernetes/plan.js';
import { parseProbeOutput } from '#src/change/nodes.js';
import { formatSteps } from '../../support/plan-text.js';
import { emptyCompletion } from '#src/workloads/kubernetes/inspect.js';
import { planService } from '#src/workloads/service/plan.js';
import t from 'tap';
import { differencesAfter } from '../../support/finished-setup.js';
import { cibWith, errorsOf, serviceFacts, valueOf } from '../../support/recipe-facts.js';
import { KUBERNETES } from '#src/workloads/kubernetes/workload.js';
import { answerUnattended, optionErrors, typedAnswers } from '../../support/recipe-answers.js';
import type { NewClusterAnswers } from '#src/workloads/kubernetes/answers.js';

type Answers = Record<string, string>;

const GIVEN = { address: '192.0.2.10', 'datastore-address': '192.0.2.9', disk: '/dev/sdb' };
const KEY = 'digest=/etc/kubernetes/pki/sa.key';
const RUNNING = [
  'installation=/etc/kubernetes/kubelet.conf',
  'kubeconfig=/etc/kubernetes/admin.conf',
  'listener=*:6443',
  `${KEY} 1`,
];

function host(node: string, address: string, lines: readonly string[]) {
  const programs = ['etcd', 'openssl', 'kubeadm', 'kubelet', 'kubectl'].map(
    (name) => `program=${name} /usr/bin/${name}`,
  );
  const base = [
    `address=${address}`,
    `subnet=${address}/24`,
    'version=etcd 3.5.30',
    'version=kubeadm 1.34.3',
  ];
  return readKubernetesHost(node, parseProbeOutput([...programs, ...base, ...lines].join('\n')));
}

function facts(one: readonly string[] = [], two: readonly string[] = [], given: Answers = {}) {
  const { answers: options } = answerUnattended(KUBERNETES, { ...GIVEN, ...given });
  return {
    ...{ cib: cibWith(), stamp: 'T' },
    options,
    answers: typedAnswers(KUBERNETES, options) as NewClusterAnswers,
    hosts: [host('haone', '192.0.2.1', one), host('hatwo', '192.0.2.2', two)] as const,
  };
}

function plan(found: ReturnType<typeof facts>) {
  const name = 'kubernetes-etcd';
  const address = found.answers.datastoreAddress;
  const service = valueOf(planService(serviceFacts({}, {}, { name, address })));
  return valueOf(planNewCluster(found, valueOf(etcdDatastore(found, service))));
}

void t.test('the options are read back from the finished setup', async (t) => {
  for (const distribution of ['kubeadm', 'k3s']) {
    const found = facts([], [], { distribution, 'node-map': 'hatwo=b' });
    t.same(await differencesAfter(KUBERNETES, plan(found), found.options), {}, distribution);
  }
  const other = {
    name: 'k',
    datastore: 'kine',
    'pod-subnet': '10.1.0.0/16',
    'node-map': 'haone:a',
  };
  t.same(await differencesAfter(KUBERNETES, plan(facts()), other), {
    ...{ name: 'kubernetes', datastore: 'etcd', 'pod-subnet': '10.244.0.0/16' },
    'node-map': 'haone:haone,hatwo:hatwo',
  });
});

void t.test('a repeated command acts only if the setup can be completed', (t) => {
  const complete = [...RUNNING, 'file=/etc/holdfast/kubernetes/agent.conf'];
  const kubeadm = { ...GIVEN, 'run-kubeadm': 'yes' };
  const acts = (lines: string[], given: Answers) =>
    emptyCompletion(facts(lines, lines).hosts, typedAnswers(KUBERNETES, given)) === undefined;
  t.same([acts([], GIVEN), acts(complete, GIVEN), acts(complete, kubeadm)], [false, false, false]);
  t.same([acts([], kubeadm), acts(RUNNING, GIVEN), acts(complete, {})], [true, true, true]);
  t.end();
});

void t.test('invalid and inapplicable options are refused by name', (t) => {
  const rows: [Answers, RegExp][] = [
    [{ 'datastore-address': GIVEN.address }, /--datastore-address .*different addresses/],
    [{ datastore: 'kine' }, /--disk .*does not apply to --datastore kine/],
    [{ distribution: 'k3s', 'run-kubeadm': 'yes' }, /--run-kubeadm .*does not apply/],
    [{ 'password-file': 'secret' }, /^--password-file (?!.*secret).*does not apply/],
    [{ 'pod-subnet': '10.0.0.0' }, /--pod-subnet .*such as 10.244.0.0\/16/],
    [{ 'service-subnet': 'fd00::/112' }, /--service-subnet/],
    [{ 'node-map': 'haone:A"b' }, /lowercase DNS name/],
    [{ 'pod-subnet': '10.244.0.0/24' }, /large enough for both nodes/],
    [{ 'node-map': 'haone:hatwo,hatwo:haone' }, /its own name/],
    [{ 'node-map': 'haone:hatwo' }, /its own name/],
    [{ 'ignore-preflight-errors': 'all' }, /single checks/],
    [{ name: 'k'.repeat(28) }, /at most 27/],
  ];
  for (const [given, error] of rows) {
    const errors = optionErrors(KUBERNETES, { datastore: 'etcd', ...GIVEN, ...given });
    t.match(errors.join('\n'), error);
  }
  t.end();
});

void t.test('etcd avoids the ports of a server that the host already has', (t) => {
  const text = (lines: string[]) => formatSteps(plan(facts([], lines)).steps);
  t.match(text(['listener=127.0.0.1:2379']), 'listen-client-urls: https://192.0.2.9:2379');
  t.match(text(['listener=*:2379']), 'endpoints: ["https://192.0.2.9:2380"]');
  t.match(text(['listener=[::1]:2391']), 'http://127.0.0.1:2392/health?exclude=NOSPACE');
  t.end();
});

void t.test("kubeadm's check of etcd is disabled only with a warning", (t) => {
  const old = plan(facts([], ['version=etcd 3.5.9']));
  t.match(formatSteps(old.steps), 'ExternalEtcdVersion');
  t.match(old.warnings.join('\n'), 'etcd 3.5.9 is older');
  t.notMatch(formatSteps(plan(facts()).steps), 'ExternalEtcdVersion');
  t.end();
});

void t.test('the plan warns if fencing would release no Pods', (t) => {
  const warnings = (type: string) =>
    plan({
      ...facts(),
      cib: cibWith(`<primitive id="f" class="stonith" type="${type}"/>`),
    }).warnings.join();
  t.match(warnings('fence_sbd'), 'trust_watchdog=true on kubernetes-node');
  t.match(warnings('fence_scsi'), 'use a power device');
  t.notMatch(warnings('fence_ipmilan'), 'Pods');
  t.end();
});

void t.test('several addresses of the API move together, and are in its certificate', (t) => {
  const text = formatSteps(plan(facts([], [], { address: '192.0.2.10,fd01::a' })).steps);
  t.match(text, 'controlPlaneEndpoint: "192.0.2.10:6443"');
  t.match(text, 'certSANs: ["fd01::a"]');
  t.match(text, 'group kubernetes-addresses kubernetes-address kubernetes-address-2');
  t.match(text, 'location kubernetes-address-with-api kubernetes-addresses');
  t.end();
});

void t.test(
  'k3s gets options and a graceful shutdown, with the mapped names and IPv6 URLs',
  (t) => {
    const given = {
      distribution: 'k3s',
      'node-map': 'hatwo:till-b',
      address: 'fd01::a',
      'datastore-address': 'fd01::9',
    };
    const { steps, summary } = plan(facts([], [], given));
    t.notMatch(formatSteps(steps), 'kubeadm');
    t.match(formatSteps(steps), /kubelet\.yaml.*shutdownGracePeriodByPodPriority/s);
    t.match(formatSteps(steps), 'node_map=hatwo:till-b');
    for (const option of [
      "--datastore-endpoint 'https://[fd01::9]:2379'",
      '--node-name till-b',
      '--kubelet-arg config=/etc/holdfast/kubernetes/kubelet.yaml',
      '--cluster-cidr fd00:',
    ])
      t.match(summary.join('\n'), option);
    t.end();
  },
);

void t.test('obstacles to a new cluster are reported with a fix', (t) => {
  const rows: [ReturnType<typeof facts>, RegExp][] = [
    [facts(), /^$/],
    [facts(['listener=*:10250']), /haone: a kubelet listens/],
    [facts([`${KEY} 1`]), /^$/],
    [facts([`${KEY} 1`], [`${KEY} 2`]), /sa.key differs between haone and hatwo/],
    [facts([], RUNNING), /hatwo: Kubernetes is already set up.*--datastore existing/],
    [facts(['listener=0.0.0.0:6443']), /haone: another program listens on port 6443/],
    [
      facts(['subnet=10.100.3.4/24']),
      /10.100.3.4\/24 overlaps 10.96.0.0\/12; choose another --service-subnet/,
    ],
    [facts(['version=kubeadm 1.9.0']), /1.9.0 on haone and 1.34.3 on hatwo[^]*too old/],
    [facts(['file=/etc/holdfast/kubernetes/pki/ca.key']), /files of an earlier setup/],
  ];
  for (const [{ hosts, answers }, error] of rows)
    t.match(findNewClusterErrors(hosts, answers).join('\n'), error);
  t.end();
});

void t.test('a running cluster is checked, and gets only the agent', (t) => {
  const errors = (lines: string[], answers: Answers = {}) =>
    findRunningClusterErrors(facts(RUNNING, lines).hosts, typedAnswers(KUBERNETES, answers)).join(
      '\n',
    );
  t.equal(errors([]), '', 'a worker has no keys');
  t.match(errors(['listener=*:6443']), 'sa.key is missing on hatwo');
  t.match(
    errors([...RUNNING, 'unlisted=192.0.2.10'], GIVEN),
    'certificate does not name 192.0.2.10',
  );
  const found = facts(
    [
      ...RUNNING,
      'name=haone.example.org',
      'account=holdfast',
      'datastore=/etc/kubernetes/manifests/etcd.yaml',
    ],
    RUNNING,
  );
  const { steps, warnings } = valueOf(planExistingCluster({ ...found, answers: { name: 'k' } }));
  t.same(formatSteps(steps).match(/primitive \S+/g), ['primitive k-node']);
  t.match(warnings, [/add --node-map hatwo:NAME/, /the API stops when haone fails/]);
  t.notMatch(
    JSON.stringify(steps),
    'delete --ignore-not-found',
    'a rollback keeps an earlier account',
  );
  t.end();
});

void t.test(
  'a second run joins the node that lacks Kubernetes, and never creates new keys',
  (t) => {
    const files = ['kubeadm-haone.yaml', 'kubeadm-hatwo.yaml', 'agent.conf'].map(
      (name) => `file=/etc/holdfast/kubernetes/${name}`,
    );
    const complete = (lines: string[], answers: Answers = { 'run-kubeadm': 'yes' }) =>
      planCompletion({
        ...facts(files, [...files, ...lines]),
        answers: typedAnswers(KUBERNETES, answers),
      });
    t.same(formatSteps(valueOf(complete(RUNNING)).steps).match(/\w+: run kubeadm \w+/g), [
      'haone: run kubeadm join',
    ]);
    t.match(errorsOf(complete([])), 'neither node has its keys');
    t.match(errorsOf(complete(RUNNING, GIVEN)), 'omit --address');
    t.end();
  },
);
