/** Tests snapshots and the recovery from a full database against a real etcd. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { createAgentTestHost } from '@holdfast/agent/test-host';
import { wallClockNow } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import { makeCertificate } from '@holdfast/certificates';
import { agent } from '@holdfast/kubernetes';
import t, { type Test } from 'tap';
import { type Etcd, readEtcdConfiguration, readEtcdStatus, requestEtcd } from '#src/etcd/client.js';
import { encodeIntegers } from '#src/etcd/protobuf.js';
import { reclaimEtcdSpace } from '#src/etcd/reclaim.js';
import { maintainEtcdSnapshots } from '#src/etcd/snapshots.js';

const OPTIONS = { skip: !existsSync('/usr/bin/etcd') && 'needs etcd-server' };
const LARGE = 'x'.repeat(200_000);

const succeeds = (call: Promise<unknown>) =>
  call.then(
    () => true,
    () => false,
  );

async function freeAddress(): Promise<string> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return `127.0.0.1:${port}`;
}

async function startEtcd(t: Test) {
  const root = await mkdtemp(join(tmpdir(), 'hf-etcd-'));
  const request =
    'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=etcd -addext subjectAltName=IP:127.0.0.1 -keyout key -out cert';
  execFileSync('openssl', request.split(' '), { cwd: root, stdio: 'ignore' });
  const [url, path] = [`https://${await freeAddress()}`, join(root, 'etcd.yaml')];
  await writeFile(
    path,
    `data-dir: ${root}/etcd
listen-client-urls: ${url}
advertise-client-urls: ${url}
listen-peer-urls: http://${await freeAddress()}
quota-backend-bytes: 8388608
client-transport-security: { cert-file: ${root}/cert, key-file: ${root}/key, trusted-ca-file: ${root}/cert, client-cert-auth: true }
`,
  );
  const server = spawn('/usr/bin/etcd', ['--config-file', path], { stdio: 'ignore' });
  const exited = once(server, 'exit');
  t.teardown(async () => {
    server.kill('SIGKILL');
    await exited;
    await rm(root, { recursive: true });
  });
  const etcd = await readEtcdConfiguration(path, 20_000);
  await eventually('etcd responds', () => succeeds(readEtcdStatus(etcd)));
  return { root, etcd };
}

function callKv(etcd: Etcd, method: string, ...fields: string[]): Promise<Buffer> {
  const parts = fields.flatMap((text, index) => [
    Buffer.of(((index + 1) << 3) + 2),
    encodeIntegers(BigInt(text.length)).subarray(1),
    Buffer.from(text),
  ]);
  return requestEtcd(etcd, `KV/${method}`, { message: Buffer.concat(parts) });
}

async function fill(etcd: Etcd, keyOf: (index: number) => string): Promise<void> {
  for (let index = 0; await succeeds(callKv(etcd, 'Put', keyOf(index), LARGE)); index += 1)
    await sleep(10);
}

/** Returns a function that runs a monitor a minute later, and its jobs, and returns the warnings about etcd. */
async function startAgent(root: string, { url }: Etcd) {
  const host = createAgentTestHost({
    run: ([program, ...args], { fileTexts }) => {
      if (program !== process.execPath) return '[]';
      const [script = '', job = '', resultFile = '', ...rest] = args;
      execFileSync(program, [script, job, join(root, 'result'), ...rest]);
      fileTexts.set(resultFile, readFileSync(join(root, 'result'), 'utf8'));
      return '';
    },
  });
  const kubeconfig = join(root, 'agent.conf');
  host.fileTexts.set(
    kubeconfig,
    JSON.stringify({
      'current-context': 'a',
      contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
      clusters: [{ name: 'a', cluster: { server: url.origin } }],
      users: [{ name: 'a', user: { token: 'a' } }],
    }),
  );
  const parameters = {
    kubeconfig,
    shared_files: join(root, 'etcd.yaml'),
    snapshot_directory: join(root, 'snapshots'),
    CRM_meta_interval: '2000',
  };
  await agent.perform({ task: 'start', resource: 'kube', parameters }, host);
  return async () => {
    host.running.clear();
    await host.sleep(60_000);
    const { warnings = [] } = await agent.perform(
      { task: 'monitor', resource: 'kube', parameters },
      host,
    );
    return warnings
      .filter(({ code }) => code.startsWith('etcd'))
      .map(({ code, harmless = false }) => [code, harmless]);
  };
}

void t.test('a full etcd prevents a failover until objects are deleted', OPTIONS, async (t) => {
  const { root, etcd } = await startEtcd(t);
  const monitor = await startAgent(root, etcd);
  await callKv(etcd, 'Put', 'order', 'precious');
  t.same(await monitor(), []);
  t.equal((await readdir(join(root, 'snapshots'))).length, 1);
  await fill(etcd, (index) => `a${index}`);
  for (const round of ['first', 'second', 'third'])
    t.same(await monitor(), [['etcd-full', false]], round);
  await callKv(etcd, 'DeleteRange', 'a', 'b');
  await monitor();
  t.same(await monitor(), []);
  await t.resolves(callKv(etcd, 'Put', 'new', LARGE));
  t.match(String(await callKv(etcd, 'Range', 'order')), /precious/);
});

void t.test(
  'old revisions are freed, but not soon after an unfinished attempt',
  OPTIONS,
  async (t) => {
    const { root, etcd } = await startEtcd(t);
    await fill(etcd, () => 'same');
    await writeFile(join(root, 'etcd.defragmenting'), '');
    await t.rejects(reclaimEtcdSpace(etcd), /did not finish/);
    await rm(join(root, 'etcd.defragmenting'));
    t.match(await reclaimEtcdSpace(etcd), /accepts writes/);
    await t.resolves(callKv(etcd, 'Put', 'new', LARGE));
  },
);

void t.test('snapshots are daily, private and bounded', OPTIONS, async (t) => {
  const { root, etcd } = await startEtcd(t);
  const directory = join(root, 'snapshots');
  const save = (day: number, source = etcd) =>
    maintainEtcdSnapshots(source, { directory, count: 2 }, Date.UTC(2030, 0, day));
  await callKv(etcd, 'Put', 'order', `${LARGE}precious`);
  await save(900);
  await writeFile(join(directory, 'own.db'), '');
  for (const day of [1, 2, 3]) t.match(await save(day), /saved/);
  t.equal(await save(3), undefined);
  const ca = makeCertificate({ commonName: 'other', days: 1 }, wallClockNow()).cert;
  await t.rejects(save(4, { ...etcd, tls: { ...etcd.tls, ca } }), /certificate/);
  const newest = 'holdfast-2030-01-03T000000Z.db';
  t.same(await readdir(directory), ['holdfast-2030-01-02T000000Z.db', newest, 'own.db']);
  t.equal((await stat(join(directory, newest))).mode & 0o777, 0o600);
  t.ok((await readFile(join(directory, newest))).includes('precious'));
});
