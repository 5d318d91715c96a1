import { request, type RequestOptions } from 'node:http';
import { fail } from '@holdfast/base';
import type { Client } from '@holdfast/ipc';
import t, { type Test } from 'tap';
import { listen } from '#src/http/listen.js';
import { metricsRequestListener } from '#src/metrics/routes.js';
import { metricsSource } from '#src/metrics/source.js';

type Send = (path: string, options?: RequestOptions) => Promise<string>;

const down: Client['call'] = () => Promise.resolve(fail({ code: 'unreachable', message: 'down' }));

/** Returns a function that resolves with the status and the body of a response. */
async function serve(t: Test, call: Client['call'], token?: string): Promise<Send> {
  const source = metricsSource({ call, isLost: () => false, close: () => undefined });
  const routes = metricsRequestListener({ source, token, log: (text) => t.fail(text) });
  const listener = await listen({ address: '127.0.0.1', port: 0 }, undefined, routes);
  t.teardown(() => listener.close());
  return (path, options) =>
    new Promise((resolve, reject) => {
      const target = { host: '127.0.0.1', port: listener.port, path, agent: false };
      request({ ...target, ...options }, (response) => {
        void response.toArray().then((parts) => {
          resolve(`${response.statusCode ?? 0} ${parts.join('')}`);
        });
      })
        .on('error', reject)
        .end();
    });
}

void t.test('bad requests are refused, and a stopped daemon is reported', async (t) => {
  const send = await serve(t, down);
  t.match(await send('/metrics'), /^200 [^]*^holdfast_up 0$/m);
  t.equal(await send('/health/resource/db/promoted'), '503 unreachable\n');
  t.equal(await send('/health/node', { method: 'HEAD' }), '503 ');
  t.match(await send('/health/cluster', { method: 'OPTIONS' }), /^503/);
  t.match(await send('/metrics', { method: 'POST' }), /^405/);
  t.match(await send('/metrics', { headers: { 'content-length': '999999999' } }), /^413/);
  t.match(await send('/metrics', { headers: { host: 'other.example' } }), /^403/);
  t.match(await send('/metrics', { headers: { cookie: 'x'.repeat(20_000) } }), /^431/);
  t.match(await send(`/health/resource/${'x'.repeat(20_000)}`), /^431/);
  for (const path of ['', '%zz', 'db/primary'])
    t.match(await send(`/health/resource/${path}`), /^404/);
});

void t.test('with a token, only the health checks are open', async (t) => {
  const send = await serve(t, down, 'secret');
  t.match(await send('/metrics'), /^401/);
  t.match(await send('/metrics', { headers: { authorization: 'Bearer secre' } }), /^401/);
  t.match(await send('/metrics', { headers: { authorization: 'Bearer secret' } }), /^200/);
  t.match(await send('/health/node'), /^503/);
});

void t.test('a frozen daemon fails every check, and receives only one request', async (t) => {
  let calls = 0;
  const send = await serve(t, () => new Promise(() => (calls += 1)));
  const responses = await Promise.all(Array.from({ length: 50 }, () => send('/health/node')));
  t.same(new Set(responses), new Set(['503 unreachable\n']));
  t.equal(calls, 1);
});
