/** Tests the web processes of a real pair while they are reloaded, flooded, killed and frozen. */
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect as connectTcp } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { wallClockNow } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import { makeCertificate } from '@holdfast/certificates';
import { clusterFor } from '@holdfast/harness/cluster.js';
import { logIn, send } from '@holdfast/web/test/support/https.js';
import t from 'tap';
import { PROMOTED, startWebPair, type WebNode } from './web-pair.ts';

const [one, two] = await startWebPair(t, clusterFor(t));

async function servedFingerprint({ port }: WebNode): Promise<string> {
  const socket = connectTls({ host: '127.0.0.1', port, rejectUnauthorized: false });
  await once(socket, 'secureConnect');
  const { fingerprint256 } = socket.getPeerCertificate();
  socket.destroy();
  return fingerprint256;
}

async function newSession({ node, port }: WebNode): Promise<Record<string, string>> {
  return logIn(port, (await node.crm('web login')).out.trim().replace(/.*=/, ''));
}

/** Returns everything that a membership change, a decision or a configuration change would alter. */
async function clusterState(): Promise<unknown> {
  const rings = await Promise.all(
    [one, two].map(async ({ node }) => (await node.status())?.ring.id),
  );
  const events = [one, two].map(({ node }) => node.log().match(/"(op-done|op-failed|gather)"/g));
  return { rings, events, cib: one.node.storedCib() };
}

void t.test(
  'SIGHUP reloads the certificate, and keeps it if the new one is unusable',
  async (t) => {
    const headers = await newSession(one);
    const { cert, key } = makeCertificate({ commonName: 'renewed', days: 1 }, wallClockNow());
    const before = await servedFingerprint(one);
    const write = (name: string, text: string): void => {
      writeFileSync(`${one.node.root}/etc/holdfast-web/${name}.pem`, text);
    };
    write('certificate', cert);
    process.kill(one.pid(), 'SIGHUP');
    await eventually('the mismatch is logged', () =>
      one.node.read('var/log/holdfast/web.log').includes('keeping the current certificate'),
    );
    t.equal(await servedFingerprint(one), before);
    write('key', key);
    process.kill(one.pid(), 'SIGHUP');
    const { fingerprint256 } = new X509Certificate(cert);
    await eventually(
      'the new one is served',
      async () => (await servedFingerprint(one)) === fingerprint256,
    );
    t.match(
      await send(one.port, 'GET /api/session', { headers }),
      { status: 200 },
      'sessions survive',
    );
    t.match(
      (await one.node.crm('web status')).out.replaceAll(':', '').toUpperCase(),
      fingerprint256.replaceAll(':', ''),
    );
  },
);

void t.test('flooding and killing the process changes nothing in the cluster', async (t) => {
  const before = await clusterState();
  const headers = await newSession(one);
  const routes = [
    '/api/what-if?fail=haone',
    '/api/events',
    '/api/timeline',
    '/api/configuration',
    '/',
  ];
  const client = async (index: number): Promise<readonly string[]> => {
    const codes = [];
    for (let round = 0; round < 10; round += 1) {
      const route = `GET ${routes[(index + round) % routes.length] ?? ''}`;
      codes.push(String((await send(one.port, route, { headers })).status));
      for (const path of ['/metrics', PROMOTED]) codes.push((await one.get(path)).slice(0, 3));
    }
    return codes;
  };
  const codes = await Promise.all(Array.from({ length: 50 }, (_, index) => client(index)));
  t.same(
    codes.flat().filter((code) => code !== '200' && code !== '503'),
    [],
  );

  const address = { host: '127.0.0.1', localAddress: '127.0.0.2', port: one.metricsPort };
  const silent = Array.from({ length: 600 }, () =>
    connectTcp(address)
      .on('error', () => undefined)
      .resume(),
  );
  await eventually(
    'the excess is refused',
    () => silent.filter(({ closed }) => closed).length >= 88,
  );
  t.match(await one.get(PROMOTED), /^200/, 'one address cannot take every connection');
  for (const socket of silent) socket.destroy();

  process.kill(one.pid(), 'SIGKILL');
  await one.until(PROMOTED, /^000/);
  t.match(await one.node.crm('web enable'), { code: 0 });
  await one.until(PROMOTED, /^200/);
  t.match(
    await send(one.port, 'GET /api/session', { headers }),
    { status: 200 },
    'sessions survive',
  );
  t.same(await clusterState(), before);
});

void t.test('a frozen daemon or node never passes a check beside its successor', async (t) => {
  const freeze = (signal: NodeJS.Signals, ...pids: readonly number[]): void => {
    for (const pid of pids) process.kill(pid, signal);
  };
  const daemon = one.node.daemon.pid ?? NaN;
  freeze('SIGSTOP', daemon);
  for (const path of [PROMOTED, '/health/node', '/health/cluster'])
    t.equal(await one.get(path), '503 unreachable', `${path} while the daemon is frozen`);
  t.match(await one.get('/metrics'), /^holdfast_up 0$/m);

  // The whole node is now frozen. Its requests wait in the kernel, and are answered after the thaw.
  const web = one.pid();
  freeze('SIGSTOP', web);
  try {
    await two.until(PROMOTED, /^200/);
  } finally {
    setTimeout(freeze, 500, 'SIGCONT', daemon, web);
  }
  // The cluster may keep either primary, so hatwo's pass counts only if it follows haone's.
  const watch = async (): Promise<boolean> => {
    const passes = async (node: WebNode): Promise<boolean> =>
      (await node.get(PROMOTED)).startsWith('200');
    for (let round = 0; round < 30; round += 1)
      if ((await passes(one)) && (await passes(two))) return true;
    return false;
  };
  t.same(await Promise.all([watch(), watch(), watch()]), [false, false, false], 'never both');
});

void t.test('the survivor reports the failover, its decisions and the votes', async (t) => {
  const metrics = await two.until('/metrics', /^holdfast_last_failover_seconds\{phase="start"\}/m);
  const detect = /^holdfast_last_failover_seconds\{phase="detect"\} (\S+)/m.exec(metrics)?.[1];
  t.ok(Number(detect) >= 2.5, `detection took the token timeout: ${detect ?? 'missing'}`);
  t.match(metrics, /^holdfast_last_failover_seconds\{phase="fence"\} \d/m);
  t.match(metrics, /^holdfast_decisions_total\{cause="membership"\} [1-9]/m);
  t.match(metrics, /^holdfast_decisions_total\{cause="failure"\} 0/m);
  t.match(metrics, /^ha_cluster_corosync_member_votes\{local="true",node="hatwo",node_id="2"\} 1/m);
});
