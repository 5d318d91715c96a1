/** Tests ocf:holdfast:kubernetes with real daemons and a real control plane. The test plays the kubelets. */
import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import {
  MACHINE_NAMES,
  machineAddress,
  type Machines,
  withMachines,
} from '@holdfast/harness/machines.js';
import t, { type Test } from 'tap';
import { ControlPlane, missingControlPlane, WAIT } from './control-plane.js';

type Setup = { readonly machines: Machines; readonly api: ControlPlane };

const NODES = { haone: 'k8s-a', hatwo: 'hatwo.example.org' } as const;
const NODE = NODES.hatwo;
const TAINT = 'node.kubernetes.io/out-of-service';
const SHOW = `get node ${NODE} -o jsonpath={.spec.taints[*].key},{.status.conditions[*].reason},{.metadata.annotations}`;
const json = JSON.stringify;

function until(read: () => Promise<string>, pattern: RegExp): Promise<string> {
  return eventuallyValue(String(pattern), read, (text) => pattern.test(text), WAIT);
}

function untilOutput({ machines }: Setup, command: string, pattern: RegExp): Promise<string> {
  return until(async () => (await machines.run('haone', command)).said, pattern);
}

const untilReleased = ({ api }: Setup): Promise<string> =>
  until(() => api.must(SHOW), /out-of-service.*NodeFenced/);
const untilLifted = ({ api }: Setup): Promise<string> => until(() => api.must(SHOW), /,$/);
const untilScore = (setup: Setup, score: number): Promise<string> =>
  untilOutput(setup, 'attrd_updater -Q -N haone -n kube-api', new RegExp(`value="${score}"`));

function install({ machines }: Setup, file: string, content: (name: string) => string): void {
  for (const name of MACHINE_NAMES)
    writeFileSync(join(machines.disk(name), 'srv', file), content(name));
}

/** Sends what a kubelet sends after a boot. */
async function startKubelet({ api }: Setup, name: string = NODE, status = 'True'): Promise<void> {
  const now = new Date().toISOString();
  const conditions = [{ type: 'Ready', status, reason: 'Kubelet', lastHeartbeatTime: now }];
  await api.must(
    `patch node ${name} --subresource=status -p ${json({ status: { conditions, nodeInfo: { bootID: randomUUID() } } })}`,
  );
  const lease = {
    kind: 'Lease',
    metadata: { name },
    spec: { renewTime: now.replace('Z', '000Z') },
  };
  await api.must(
    '-n kube-node-lease apply -f -',
    json({ apiVersion: 'coordination.k8s.io/v1', ...lease }),
  );
}

async function createNodes(setup: Setup): Promise<void> {
  for (const host of MACHINE_NAMES) {
    const spec = { taints: [{ key: 'mine', effect: 'PreferNoSchedule' }] };
    const status = {
      conditions: [{ type: 'DiskPressure', status: 'False', reason: 'Roomy' }],
      addresses: [{ type: 'InternalIP', address: machineAddress(host) }],
      daemonEndpoints: { kubeletEndpoint: { Port: 10_250 } },
    };
    await setup.api.must(
      'create -f -',
      json({ apiVersion: 'v1', kind: 'Node', metadata: { name: NODES[host] }, spec, status }),
    );
    await startKubelet(setup, NODES[host]);
  }
}

async function credentialArrivesLater(t: Test, setup: Setup): Promise<void> {
  const { machines, api } = setup;
  install(setup, 'sa.key', (name) => name);
  await machines.configure(`primitive kube ocf:holdfast:kubernetes params kubeconfig=/srv/agent.conf \
node_map=haone:k8s-a api_url=${api.url} shared_files=/srv/sa.key op monitor interval=2s
clone kubes kube
property stonith-action=off`);
  await untilOutput(setup, 'crm status', /agent.conf does not exist/);
  await untilScore(setup, 1000);
  const admin = readFileSync(join(api.directory, 'super-admin.conf'), 'utf8');
  const withToken = (token: string) => () =>
    admin.replace(/client-certificate-data[^]*/, `token: ${token}\n`);
  install(setup, 'agent.conf', withToken('wrong'));
  await untilOutput(setup, 'crm status', /status 401/);
  install(setup, 'agent.conf', withToken(await api.createToken()));
  await untilScore(setup, 2000);
  await untilOutput(setup, 'crm status', /no single Kubernetes node matches hatwo/);
  await createNodes(setup);
  t.notMatch(await untilOutput(setup, 'crm status', /sa.key is different on ha/), /Failed/);
}

async function credentialIsLimited(t: Test, { machines, api }: Setup): Promise<void> {
  const asAgent = `--kubeconfig=${machines.disk('haone')}/srv/agent.conf`;
  const patch = (body: object): string => `patch node ${NODE} -p ${json(body)}`;
  const patchStatus = (status: object): string => `${patch({ status })} --subresource=status`;
  const refusal = async (line: string): Promise<string> =>
    (await api.run(`${asAgent} ${line}`)).err;
  await until(() => refusal(`label node ${NODE} a=b --dry-run=server`), /Holdfast may/);
  for (const line of [
    'get secrets -A',
    'get pods',
    'delete pod web-0',
    `delete node ${NODE}`,
    `-n kube-node-lease delete lease ${NODE}`,
  ])
    t.match(await refusal(line), /Forbidden/, line);
  for (const line of [
    patch({ spec: { unschedulable: true } }),
    patch({ metadata: { finalizers: ['a.b/c'] } }),
    `annotate node ${NODE} a=b`,
    `taint node ${NODE} mine-`,
    `taint node ${NODE} other:NoExecute`,
  ])
    t.match(await refusal(line), /Holdfast may/, line);
  // kubectl reads the subresource first, which the agent never does.
  await api.must('create clusterrole status --verb=get --resource=nodes/status');
  await api.must(
    'create clusterrolebinding status --clusterrole=status --serviceaccount=kube-system:holdfast',
  );
  for (const line of [
    patchStatus({ capacity: { cpu: '9' } }),
    patchStatus({ conditions: [{ type: 'DiskPressure', status: 'True' }] }),
    patchStatus({ conditions: [{ type: 'Ready', status: 'True', reason: 'Other' }] }),
  ])
    t.match(await until(() => refusal(line), /^(?!.*cannot get)/), /Holdfast may/, line);
  await api.must('delete clusterrolebinding status');
}

async function localVolume(t: Test, setup: Setup): Promise<void> {
  const { api } = setup;
  const spec = {
    ...{ capacity: { storage: '1Gi' }, accessModes: ['ReadWriteOnce'], hostPath: { path: '/a' } },
    claimRef: { namespace: 'shop', name: 'orders' },
  };
  const volume = { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'pv-1' }, spec };
  await api.must('create -f -', json(volume));
  await api.must(`patch pv pv-1 --subresource=status -p ${json({ status: { phase: 'Bound' } })}`);
  const status = await untilOutput(setup, 'crm status', /NOT ready[^]*shop\/orders/);
  const command = /annotate pv pv-1 [\w/=-]+/.exec(status.replace(/\s+/g, ' '))?.[0] ?? '';
  await api.must(command);
  t.notMatch(await untilOutput(setup, 'crm status', /^(?![^]*shop\/orders)/), /volumes/);
}

async function releaseAfterOutage(t: Test, setup: Setup): Promise<void> {
  const { machines, api } = setup;
  await api.must(`run web-0 --image=none --overrides=${json({ spec: { nodeName: NODE } })}`);
  api.signal('etcd', 'SIGSTOP');
  await machines.cutPower('hatwo');
  await untilOutput(setup, 'stonith_admin --stopped-hosts', /"method":"power"/);
  await machines.must('haone', 'stonith_admin --history hatwo --cleanup');
  await untilScore(setup, 1000);
  api.signal('etcd', 'SIGCONT');
  const resumedAt = performance.now();
  t.match(await untilReleased(setup), /mine.*Roomy/, 'other taints and conditions remain');
  t.comment(`released ${Math.round(performance.now() - resumedAt)} ms after etcd resumed`);
  await until(() => api.must('get pods -o name'), /^$/);
  await startKubelet(setup, NODE, 'False');
  await untilLifted(setup);
  await untilOutput(setup, 'crm status', /crm fence confirm hatwo/);
  const node = await api.must(SHOW);
  t.match(node, /mine/);
  t.notMatch(node, TAINT, 'the fencing does not count again after the kubelet has returned');
}

async function cleanStop(t: Test, setup: Setup): Promise<void> {
  const { machines, api } = setup;
  await machines.switchOn('hatwo');
  await machines.settled();
  await untilOutput(setup, 'crm status', /check the kubelet/);
  await machines.must('hatwo', 'crm cluster stop');
  await untilOutput(setup, 'crm status', /crm fence confirm hatwo/);
  t.notMatch(await api.must(SHOW), TAINT);
  await machines.cutPower('hatwo');
  await machines.must('haone', 'crm --force fence confirm hatwo');
  await until(() => api.must(SHOW), /out-of-service/);
}

async function administratorsTaint(t: Test, setup: Setup): Promise<void> {
  const { api } = setup;
  await api.must(`taint node ${NODE} --overwrite ${TAINT}=nodeshutdown:NoExecute`);
  await startKubelet(setup);
  t.match(await untilLifted(setup), TAINT);
  await api.must(`taint node ${NODE} ${TAINT}-`);
}

async function primitiveWithCertificate(t: Test, setup: Setup): Promise<void> {
  const { machines, api } = setup;
  await machines.switchOn('hatwo');
  await machines.settled();
  install(setup, 'admin.yaml', () => readFileSync(join(api.directory, 'super-admin.conf'), 'utf8'));
  api.signal('api', 'SIGSTOP');
  await untilScore(setup, 0);
  api.signal('api', 'SIGCONT');
  await machines.must('haone', 'crm -w resource stop kubes');
  t.notMatch((await machines.run('haone', 'attrd_updater -Q -A -n kube-api')).said, /value="\d/);
  await machines.configure(`primitive plain ocf:holdfast:kubernetes params kubeconfig=/srv/admin.yaml op monitor interval=2s
location home plain 50: hatwo
property stonith-action=reboot`);
  await untilOutput(setup, 'crm resource locate plain', /hatwo/);
  await machines.cutPower('hatwo');
  await untilReleased(setup);
  await machines.settled();
  t.match(await api.must(SHOW), TAINT, 'rejoining without a kubelet lifts nothing');
  await machines.must('haone', 'crm -w resource move plain hatwo');
  await startKubelet(setup);
  t.notMatch(await untilLifted(setup), TAINT, 'a node lifts its own taint');
  t.notMatch(await machines.must('haone', 'cibadmin -Q'), /fail-count-(kube|plain)/);
}

const STEPS = [
  ['the agent warns until it has a credential', credentialArrivesLater],
  ['the credential can change nothing else', credentialIsLimited],
  ['a local volume counts against readiness until it is accepted', localVolume],
  ['a fenced node is released when the API returns', releaseAfterOutage],
  ['a clean stop releases nothing until it is confirmed', cleanStop],
  ["an administrator's taint stays", administratorsTaint],
  [
    'a primitive with a client certificate releases the node that it ran on',
    primitiveWithCertificate,
  ],
] as const;

const OPTIONS = { skip: missing({ root: true }) || missingControlPlane(), timeout: 1_200_000 };

void t.test('the Kubernetes agent', OPTIONS, (t) =>
  withMachines(
    async (machines) => {
      const api = new ControlPlane(machines);
      try {
        await api.start();
        for (const [name, step] of STEPS)
          if (t.passing()) await t.test(name, OPTIONS, (t) => step(t, { machines, api }));
      } finally {
        await api.close();
      }
    },
    { tokenMs: 5000 },
  ),
);
