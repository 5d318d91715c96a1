/** Tests the health and readiness checks against real processes and sockets. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import t from 'tap';
import { agent } from '#src/agent.js';
import { realHost } from './real-host.ts';

void t.test('a start may use most of its timeout', async (t) => {
  const host = realHost(t);
  await host.perform('start', { command: host.sleep });
  for (const [readyAtMs, code] of [
    [20_000, 0],
    [27_000, 0],
    [31_000, 1],
  ] as const) {
    let nowMs = 0;
    const parameters = { command: host.sleep, monitor_command: 'check', CRM_meta_timeout: '30000' };
    const outcome = await agent.perform(
      { task: 'start', resource: 'web', parameters },
      {
        ...host.context,
        monotonicNow: () => nowMs,
        sleep: (ms) => {
          nowMs += ms;
          return Promise.resolve();
        },
        run: (_, options) => {
          // The first attempt hangs until it is killed.
          if (nowMs === 0) nowMs = options?.timeoutMs ?? Infinity;
          return Promise.resolve({
            code: nowMs >= readyAtMs ? 0 : 1,
            stdout: '',
            stderr: '',
            failure: undefined,
          });
        },
      },
    );
    t.match({ ...outcome, nowMs }, { code, nowMs: Math.min(readyAtMs, 28_000) });
  }
});

void t.test('a port and a URL are checked', async (t) => {
  const { perform, sleep: command } = realHost(t);
  let readinessRequests = 0;
  const server = createServer(({ url = '' }, response) => {
    if (url === '/ready') response.writeHead((readinessRequests += 1) === 3 ? 200 : 503).end();
    else if (url === '/endless') response.write('x');
    else if (url === '/reset') response.destroy();
    else if (url !== '/silent')
      response.writeHead(Number(url.slice(1)), { location: '/500' }).end();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const port = String((server.address() as AddressInfo).port);
  const base = `http://127.0.0.1:${port}`;
  const parameters = { command, monitor_tcp: port, ready_url: `${base}/ready` };
  t.match(await perform('start', parameters), { code: 0 });
  t.match(await perform('monitor', parameters), { code: 0 });
  t.equal(readinessRequests, 3, 'only the start checks readiness');
  for (const [path, reason] of Object.entries({
    204: /^$/,
    302: /HTTP status 500 at \/500/,
    401: /^$/,
    endless: /^$/,
    404: /monitor_url failed: HTTP status 404/,
    reset: /socket hang up/,
  }))
    t.match(
      await perform('monitor', { command, monitor_url: `${base}/${path}` }),
      { reason },
      path,
    );
  t.match(await perform('monitor', { command, monitor_url: `${base}/429` }), {
    code: 0,
    warnings: [{ code: 'check-refused', message: 'HTTP status 429' }],
  });
  t.match(
    await perform('monitor', { command, monitor_url: `${base}/silent`, CRM_meta_timeout: '100' }),
    { code: 1, reason: /no response within 0\.08 s/ },
  );
  server.close().closeAllConnections();
  t.match(await perform('monitor', parameters), {
    code: 1,
    reason: /monitor_tcp failed: .*ECONNREFUSED/,
  });
});

void t.test('a check without a result fails neither a start nor a monitor', async (t) => {
  const { perform, sleep: command } = realHost(t);
  const parameters = { command, monitor_command: '/missing/check' };
  t.match(await perform('start', parameters), { code: 0 });
  t.match(await perform('monitor', parameters), { code: 0, warnings: [{ code: 'check-unknown' }] });
});

void t.test('announced maintenance fails the monitor only after 30 minutes', async (t) => {
  const host = realHost(t);
  let status = 503;
  const server = createServer((_, response) => {
    response.writeHead(status, { 'retry-after': '120' }).end();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.teardown(() => void server.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const parameters = { command: host.sleep, monitor_url: url };
  t.match(await host.perform('start', parameters), { code: 0 });
  const postponed = { code: 0, warnings: [{ code: 'check-postponed' }] };
  for (const [minutes, given, expected] of [
    [0, 503, postponed],
    [1, 502, postponed],
    [29, 503, postponed],
    [31, 503, { code: 1 }],
    [32, 200, { code: 0 }],
    [33, 503, postponed],
    [36, 502, { code: 1 }],
  ] as const) {
    status = given;
    const context = { ...host.context, monotonicNow: () => minutes * 60_000 };
    const outcome = await agent.perform({ task: 'monitor', resource: 'web', parameters }, context);
    t.match(outcome, expected, `${given} after ${minutes} minutes`);
  }
});

void t.test('an invalid check is rejected, but does not fail a stop', async (t) => {
  const { perform, sleep: command } = realHost(t);
  const invalid = {
    monitor_tcp: ['0', '65536', 'http', '::1:80'],
    ready_url: ['localhost:80', 'ftp://localhost', 'http://a:b@localhost'],
    ready_command: ['"'],
  };
  for (const [name, values] of Object.entries(invalid))
    for (const value of values) {
      t.match(
        await perform('validate-all', { command, [name]: value }),
        { code: 6, reason: name },
        value,
      );
      t.match(await perform('stop', { command, [name]: value }), { code: 0 });
    }
});
