/** Tests the monitor against a mock API server, which can stage races that a real one cannot. */
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer as createHttpsServer } from 'node:https';
import { type AddressInfo, createServer } from 'node:net';
import { json } from 'node:stream/consumers';
import { createAgentTestHost } from '@holdfast/agent/test-host';
import { makeCertificate } from '@holdfast/certificates';
import { agent } from '@holdfast/kubernetes';
import t, { type Test } from 'tap';

type Patch = {
  metadata: { resourceVersion: string; annotations?: Record<string, string | null> };
  spec?: { taints: { key: string }[] };
  status?: object;
};

const DAY_MS = 86_400_000;
const IDENTITY = makeCertificate(
  { commonName: 'api', days: 90, dnsNames: ['kubernetes'] },
  new Date().getTime(),
);

class MockApi {
  readonly node = {
    metadata: { name: 'hatwo', resourceVersion: '1', annotations: {} },
    spec: { taints: [] as { key: string }[] },
    status: {
      conditions: [{ type: 'Ready', status: 'True' }],
      addresses: [{ address: '127.0.0.2' }],
      daemonEndpoints: { kubeletEndpoint: { Port: 0 } },
      nodeInfo: { bootID: 'a' },
    },
  };
  readonly requests: string[] = [];
  /** Undefined if the credential may not list them. */
  volumes: readonly object[] | undefined = [];
  isHung = false;
  beforePatch = (): void => undefined;

  readonly server = createHttpsServer(IDENTITY, (request, response) => {
    const { url = '', method = '' } = request;
    this.requests.push(`${method} ${url}`);
    if (this.isHung) return;
    if (method === 'PATCH')
      void json(request).then((body) => response.writeHead(this.#patch(body as Patch)).end());
    else if (url.includes('/persistentvolumes'))
      response
        .writeHead(this.volumes ? 200 : 403)
        .end(JSON.stringify({ metadata: {}, items: this.volumes }));
    else if (url.includes('/leases/')) response.writeHead(404).end();
    else
      response.end(
        JSON.stringify(url.includes('?') ? { metadata: {}, items: [this.node] } : this.node),
      );
  });

  #patch({ metadata, spec, status }: Patch): number {
    this.beforePatch();
    if (metadata.resourceVersion !== this.node.metadata.resourceVersion) return 409;
    Object.assign(this.node.spec, spec);
    Object.assign(this.node.status, status);
    if (metadata.annotations)
      this.node.metadata.annotations = Object.fromEntries(
        Object.entries(metadata.annotations).filter(([, value]) => value !== null),
      );
    return 200;
  }
}

async function started(t: Test, isFenced: boolean, method = 'power') {
  const api = new MockApi();
  await once(api.server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => {
    api.server.close().closeAllConnections();
  });
  const server = `https://127.0.0.1:${(api.server.address() as AddressInfo).port}`;
  const stoppedBy = isFenced ? { id: 'f', method, atMs: 1 } : undefined;
  const host = createAgentTestHost({
    run: () => JSON.stringify([{ node: 'hatwo', isMember: !isFenced, stoppedBy }]),
  });
  const cluster = {
    server,
    'tls-server-name': 'kubernetes',
    'certificate-authority-data': btoa(IDENTITY.cert),
  };
  host.fileTexts.set(
    '/config',
    JSON.stringify({
      'current-context': 'a',
      contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
      clusters: [{ name: 'a', cluster }],
      users: [{ name: 'a', user: { token: 'a' } }],
    }),
  );
  const given = { kubeconfig: '/config', api_url: server, CRM_meta_interval: '2000' };
  const run = (task: string, more: Record<string, string> = {}) =>
    agent.perform({ task, resource: 'kube', parameters: { ...given, ...more } }, host);
  await run('start');
  return { api, host, run };
}

void t.test('one monitor releases a node, despite a concurrent change', async (t) => {
  const { api, run } = await started(t, true);
  api.beforePatch = () => {
    if (api.node.metadata.resourceVersion === '1') api.node.spec.taints.push({ key: 'other' });
    api.node.metadata.resourceVersion = '2';
  };
  t.equal((await run('monitor')).warnings, undefined);
  t.match(api.node.spec.taints, [{ key: 'other' }, { key: /out-of-service/ }]);
  t.equal(api.node.status.conditions[0]?.status, 'False');
});

void t.test('fencing by a watchdog releases a node only with trust_watchdog', async (t) => {
  const { api, run } = await started(t, true, 'watchdog');
  await run('monitor');
  t.same(api.node.spec.taints, []);
  await run('reload-agent', { trust_watchdog: 'true' });
  await run('monitor', { trust_watchdog: 'true' });
  t.match(api.node.spec.taints, [{ key: /out-of-service/ }]);
});

for (const status of ['True', 'Unknown'])
  void t.test(
    `a kubelet that starts with the taint ends the release (Ready=${status})`,
    async (t) => {
      const { api, run } = await started(t, true);
      const kubelet = createServer().listen(0, '127.0.0.2');
      await once(kubelet, 'listening');
      t.teardown(() => kubelet.close());
      api.node.status.conditions = [{ type: 'Ready', status }];
      api.beforePatch = () => {
        api.node.status.daemonEndpoints.kubeletEndpoint.Port = (
          kubelet.address() as AddressInfo
        ).port;
      };
      await run('monitor');
      t.equal(api.requests.filter((each) => each.startsWith('PATCH')).length, 2);
      t.same([api.node.spec.taints, api.node.status.conditions[0]?.status], [[], status]);
    },
  );

void t.test('a claimed volume that stays on one node counts against readiness', async (t) => {
  const { api, host, run } = await started(t, false);
  const on = (key: string, ...values: string[]) => ({
    nodeAffinity: {
      required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator: 'In', values }] }] },
    },
  });
  const volume = (name: string, spec: object, phase = 'Bound', annotations = {}) => ({
    metadata: { name, annotations },
    spec: { ...spec, claimRef: { namespace: 'shop', name } },
    status: { phase },
  });
  api.volumes = [
    volume('path', { hostPath: {} }),
    volume('lvm', on('topology.topolvm.io/node', 'haone')),
    volume('nfs', { nfs: {} }),
    volume('both', on('kubernetes.io/hostname', 'haone', 'hatwo')),
    volume('zone', on('topology.kubernetes.io/zone', 'a')),
    volume('unused', { local: {} }, 'Available'),
    volume('cache', { local: {} }, 'Bound', { 'holdfast/local-data': 'accepted' }),
  ];
  const message = /claims shop\/path, shop\/lvm stays .* kubectl annotate pv path lvm holdfast/;
  t.matchOnly((await run('monitor')).warnings, [{ code: 'local-volumes', message }]);
  api.volumes = undefined;
  await host.sleep(61_000);
  t.match((await run('monitor')).warnings, [{ code: 'volumes-unchecked', harmless: true }]);
});

void t.test('an idle monitor makes one request, and a stop none', async (t) => {
  const { api, host, run } = await started(t, false);
  await run('monitor');
  await host.sleep(61_000);
  await run('monitor');
  api.requests.length = 0;
  await run('monitor');
  t.equal(host.nodeAttributes.get('kube-api')?.get('haone'), '2000');
  await run('stop');
  t.equal((await run('monitor')).code, 7);
  t.same(api.requests, ['GET /readyz']);
});

void t.test('a hung server is a warning, and the next monitor releases the node', async (t) => {
  const { api, run } = await started(t, true);
  api.isHung = true;
  t.match(await run('monitor', { CRM_meta_timeout: '100' }), {
    code: 0,
    warnings: [{ code: 'api-unavailable' }],
  });
  api.isHung = false;
  await run('monitor');
  t.equal(api.node.spec.taints.length, 1);
});

void t.test('the token is not sent to a server with the wrong certificate', async (t) => {
  const { api, host, run } = await started(t, true);
  const tokens: unknown[] = [];
  api.server.on('request', ({ headers }) => tokens.push(headers.authorization));
  host.fileTexts.set(
    '/config',
    host.fileTexts.get('/config')?.replace('"kubernetes"', '"other"') ?? '',
  );
  t.match((await run('monitor')).warnings, [{ code: 'api-unavailable', message: /altnames/ }]);
  t.same(tokens, [undefined]);
});

void t.test(
  'an expiring certificate is reported, but not one that a kubelet has replaced',
  async (t) => {
    const { host, run } = await started(t, false);
    const ages = { 'api.crt': 80, 'kubelet-client-2020-01-01.pem': 100 };
    const certificates = await mkdtemp(join(tmpdir(), 'hf-certificates-'));
    t.teardown(() => rm(certificates, { recursive: true }));
    await host.sleep(200 * DAY_MS);
    for (const [name, age] of Object.entries(ages)) {
      await writeFile(join(certificates, name), '');
      host.fileTexts.set(
        join(certificates, name),
        makeCertificate({ commonName: name, days: 90 }, host.now() - age * DAY_MS).cert,
      );
    }
    t.match((await run('monitor', { certificates })).warnings, [
      { code: 'certificate-expiry', message: /api.crt expires on/ },
    ]);
  },
);

void t.test("the API server's internal certificate is reported until a restart", async (t) => {
  const { api, host, run } = await started(t, false);
  const name = 'apiserver-loopback-client';
  const restart = (): void => {
    api.server.addContext(
      name,
      makeCertificate({ commonName: name, days: 365, dnsNames: [name] }, host.now()),
    );
  };
  const after = async (days: number) => {
    await host.sleep(days * DAY_MS);
    return (await run('monitor')).warnings;
  };
  await host.sleep(10 * DAY_MS);
  restart();
  t.equal(await after(304), undefined);
  t.match(await after(1), [{ harmless: true, message: /internal certificate expires.*restart/ }]);
  t.matchOnly(await after(61), [{ code: 'certificate-expiry', message: /expired/ }]);
  restart();
  t.equal(await after(1), undefined);
});

void t.test('invalid parameters fail a start, but not a stop', async (t) => {
  const { run } = await started(t, false);
  for (const [name, value] of Object.entries({
    node_map: 'a=b',
    api_url: 'https://[',
    shared_files: 'sa.key',
    kubeconfig: 'config',
  })) {
    t.match(await run('start', { [name]: value }), { code: 6, reason: name });
    t.equal((await run('stop', { [name]: value })).code, 0);
  }
});
