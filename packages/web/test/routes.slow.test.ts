/** Tests every route of the dashboard, with the daemon's real sessions in front of a fake cluster. */
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { connect as connectTcp } from 'node:net';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { wallClockNow } from '@holdfast/base';
import { installedWebAssets } from '@holdfast/base/installation';
import { makeCertificate } from '@holdfast/certificates';
import { formatXml } from '@holdfast/cib';
import { shellFor } from '@holdfast/crm/test/support/crm.js';
import { fakeDaemon } from '@holdfast/crm/test/support/fake-daemon.js';
import { DENIED_USER, webSocketFor } from '@holdfast/daemon/test/support/web-socket.js';
import { DEFAULT_WEB_SETTINGS } from '@holdfast/web-settings';
import t, { type Test } from 'tap';
import { openDashboard } from '#src/dashboard/listener.js';
import { SESSION_ROUTES } from '#src/dashboard/routes.js';
import { runJob } from '#src/dashboard/run-job.js';
import { listen } from '#src/http/listen.js';
import { logIn, send } from './support/https.ts';

const ROUTES = [...SESSION_ROUTES.keys()];
const POSTS = ['POST /api/login', ...ROUTES.filter((route) => route.startsWith('POST'))];
const LOOPBACK = { address: '127.0.0.1', port: 0 };
const tls = makeCertificate({ commonName: 'test', days: 1 }, wallClockNow());

async function given(t: Test) {
  const cluster = await fakeDaemon(t);
  const web = await webSocketFor(t, cluster.path, () => `0.${cluster.epoch}`);
  const root = dirname(cluster.path);
  const settings = { ...DEFAULT_WEB_SETTINGS, dashboard: LOOPBACK };
  const context = { root, settings, tls, daemon: web.client, log: (text: string) => t.fail(text) };
  const listener = await openDashboard(context, () => ({
    run: (job) => runJob(web.client, root, job),
    close: () => undefined,
  }));
  t.teardown(() => listener.close());
  const { port } = listener;
  const session = async (canWrite: boolean, user = 'ann') =>
    logIn(port, await web.link(user, canWrite));
  const standby = { name: 'standby', node: 'hatwo', base: `0.${cluster.epoch}` };
  return { cluster, web, port, session, standby };
}

void t.test(
  'every route refuses a request without a session, from another site, or past a limit',
  async (t) => {
    const { port, session, cluster } = await given(t);
    const headers = await session(true);
    const status = async (route: string, more: Record<string, string>, body?: unknown) =>
      (await send(port, route, { headers: { ...headers, ...more }, body })).status;
    for (const route of ROUTES) t.equal((await send(port, route)).status, 401, route);
    for (const route of new Set([...ROUTES, ...POSTS, 'GET /'])) {
      t.equal(await status(route, { Origin: 'https://other.example' }), 403, `${route}: Origin`);
      t.equal(await status(route, { Host: 'other.example' }), 421, `${route}: Host`);
      t.equal(await status(route, { 'X-Large': 'x'.repeat(17_000) }), 431, `${route}: headers`);
    }
    for (const route of POSTS) {
      t.equal(await status(route, {}, { token: 'x'.repeat(5000) }), 413, `${route}: body`);
      t.equal(await status(route, { 'Content-Type': 'text/plain' }), 415, `${route}: type`);
      t.equal(await status(route, {}, { name: 1 }), 400, `${route}: values`);
    }
    for (const route of POSTS.slice(1))
      t.equal(await status(route, { 'X-Holdfast-Token': 'wrong' }), 403, `${route}: token`);
    t.same(cluster.asked, [], 'no request reached the cluster');
  },
);

void t.test('a read-only session changes nothing, and a denied one sees nothing', async (t) => {
  const { port, session, cluster, standby } = await given(t);
  const before = formatXml(cluster.cib);
  const [reader, denied] = [await session(false), await session(true, DENIED_USER)];
  t.equal((await send(port, 'POST /api/action', { headers: reader, body: standby })).status, 403);
  for (const route of ROUTES) {
    const full = `${route}?id=haone&from=1&to=2`;
    await send(port, full, { headers: reader, body: standby });
    const { text } = await send(port, full, { headers: denied, body: standby });
    if (!/session|logout/.test(route)) t.match(text, /"message":/, route);
    t.notMatch(text, 'hatwo', route);
  }
  t.equal(formatXml(cluster.cib), before);
  t.equal((await send(port, 'GET /api/session', { headers: reader })).status, 401, 'logged out');
});

void t.test(
  'an action has a preview, names the user, and is refused after another change',
  async (t) => {
    const { port, session, cluster, standby: body } = await given(t);
    const headers = await session(true);
    const changes = () => cluster.asked.filter(({ method }) => method === 'node.attribute');
    t.match(
      (await send(port, 'POST /api/preview', { headers, body })).text,
      '"crm node standby hatwo"',
    );
    t.equal(
      (await send(port, 'POST /api/action', { headers, body: { ...body, node: '--help' } })).status,
      400,
    );
    t.same(changes(), []);
    t.equal((await send(port, 'POST /api/action', { headers, body })).status, 200);
    t.equal((await send(port, 'POST /api/action', { headers, body })).status, 409);
    t.match(changes(), { length: 1, 0: { params: { user: 'ann', name: 'standby' } } });
  },
);

void t.test('a preview has the warnings of the shell, and changes nothing', async (t) => {
  const { port, session, cluster } = await given(t);
  const shell = await shellFor(cluster, true);
  t.equal(await shell.run('configure primitive shop ocf:holdfast:dummy'), 0);
  const [headers, before] = [await session(true), formatXml(cluster.cib)];
  const preview = async (body: object) =>
    JSON.parse((await send(port, 'POST /api/preview', { headers, body })).text) as unknown;
  cluster.cost = { losesQuorum: false, lost: ['shop'], causes: [] };
  t.match(await preview({ name: 'standby', node: 'hatwo' }), {
    warnings: ['putting hatwo in standby will stop shop, which no other node can take over'],
  });
  t.match(await preview({ name: 'cleanup', resource: 'shop' }), { warnings: [] });
  t.match(await preview({ name: 'move', resource: 'shop', node: 'hatwo' }), {
    command: 'crm resource move shop hatwo --until-done',
  });
  cluster.status = { ...cluster.status, areChangesAtRisk: true };
  t.match(await preview({ name: 'stop', resource: 'shop' }), { warnings: [/could still be lost/] });
  t.equal(formatXml(cluster.cib), before);
  t.notOk(cluster.asked.some(({ method }) => method === 'resource.cleanup'));
});

void t.test('a link works once, and failed logins are limited', async (t) => {
  const { port, web } = await given(t);
  const body = { token: await web.link('ann', false) };
  const { headers } = await send(port, 'POST /api/login', { body });
  t.match(headers['set-cookie']?.[0], /^__Host-.*; Path=\/; Secure; HttpOnly; SameSite=Strict$/);
  t.match(headers['content-security-policy'], "default-src 'self'; frame-ancestors 'none'");
  const statuses = [];
  for (let count = 0; count < 11; count += 1)
    statuses.push((await send(port, 'POST /api/login', { body })).status);
  t.same(statuses, [...Array<number>(10).fill(401), 429]);
});

void t.test('silent connections and those over the limit are closed', async (t) => {
  const listener = await listen(LOOPBACK, tls, () => t.fail('no request was sent'), {
    connectionsMax: 1,
    headersMsMax: 300,
  });
  t.teardown(() => listener.close());
  const closed: number[] = [];
  await Promise.all(
    [0, 1].map(async (index) => {
      await once(connectTcp(listener.port, '127.0.0.1').resume(), 'close');
      closed.push(index);
    }),
  );
  t.same(closed, [1, 0]);
});

void t.test('all assets together are under 100 kB, even without compression', (t) => {
  const files = readdirSync(installedWebAssets()).map((name) =>
    readFileSync(join(installedWebAssets(), name)),
  );
  t.ok(
    Buffer.concat(files).length < 100_000,
    `${gzipSync(Buffer.concat(files)).length} bytes compressed`,
  );
  t.end();
});
