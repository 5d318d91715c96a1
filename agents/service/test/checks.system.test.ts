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
