/** Tests how the answers of real HTTP servers are read. */
import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { wallClockNow } from '@holdfast/base';
import { runNetworkCheck } from '@holdfast/base/network-check';
import { makeCertificate } from '@holdfast/certificates';
import t, { type Test } from 'tap';
import { runServiceCheck } from '#src/services/check-runner.js';

const DAY_MS = 86_400_000;

/** `/STATUS` answers with that status, and `/STATUS?LOCATION` redirects. */
const respond: RequestListener = ({ url = '' }, response) => {
  const [, status = '', location] = /^\/(\w+)(?:\?(.*))?$/.exec(url) ?? [];
  if (status === 'loop') response.writeHead(302, { location: '/loop' }).end();
  else if (status === 'later') response.writeHead(503, { 'retry-after': '60' }).end();
  else if (status !== 'silent')
    response.writeHead(Number(status), location ? { location } : {}).end();
};

async function listen(t: Test, server: Server, scheme = 'http'): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => {
    server.close().closeAllConnections();
  });
  return `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function verdict(url: string, timeoutMs = 10_000): Promise<string> {
  const answer = await runServiceCheck({ kind: 'url', url: new URL(url) }, timeoutMs);
  const { notices = [] } = answer;
  if (answer.result !== 'passed') return answer.reason;
  return notices.map(({ code, message }) => `${code}: ${message}`).join() || 'passes';
}

void t.test('redirects on the same host are followed, and a refusal is no failure', async (t) => {
  const [base, other] = [
    await listen(t, createServer(respond)),
    await listen(t, createServer(respond)),
  ];
  const closed = createServer();
  const unused = await listen(t, closed);
  closed.close();
  for (const [path, expected] of [
    ['200', /^passes$/],
    ['302?/200', /^passes$/],
    ['301?/308?/502?token=secret', /^HTTP status 502 at \/502$/],
    ['302?/404', /^HTTP status 404 at/],
    ['302?http://login.invalid/', /^passes$/],
    ['302?ftp://127.0.0.1/', /^passes$/],
    ['302?http://[', /^passes$/],
    ['302', /^passes$/],
    ['loop', /^check-refused: more than 10 redirects$/],
    ['401', /^check-refused: HTTP status 401$/],
    ['302?/403', /^check-refused: HTTP status 403 at/],
    ['429', /^check-refused/],
    ['later', /^check-refused: HTTP status 503$/],
    ['503', /^HTTP status 503$/],
    [`302?${other}/500`, /^HTTP status 500 at http:/],
    [`302?${other}/404`, /^check-refused: HTTP status 404/],
    [`302?${unused}/`, /^check-refused: .*ECONNREFUSED/],
  ] as const)
    t.match(await verdict(`${base}/${path}`), expected, path);
  t.equal(await verdict(`${base}/302?${other}/silent`, 100), 'no response within 0.1 s');
  const refused = { kind: 'url', url: new URL(`${base}/401`) } as const;
  t.equal(await runNetworkCheck(refused, 10_000), 'HTTP status 401', 'a client is not served');
});

void t.test('a certificate is reported before it expires, and fails no check', async (t) => {
  const serve = (days: number, ageDays: number, options = {}) => {
    const keys = makeCertificate({ commonName: 'shop', days }, wallClockNow() - ageDays * DAY_MS);
    return listen(t, createSecureServer({ ...keys, ...options }, respond), 'https');
  };
  for (const [days, ageDays, expected] of [
    [90, 65, /^passes$/],
    [90, 80, /^service-certificate: the certificate of 127.* expires on 2\d+-/],
    [90, 91, /^service-certificate: .* expired on/],
    [6, 4, /^passes$/],
    [3650, 3600, /^passes$/],
  ] as const)
    t.match(
      await verdict(`${await serve(days, ageDays)}/200`),
      expected,
      `${ageDays} of ${days} days`,
    );
  const issued = (
    commonName: string,
    issuer: { commonName: string; key: string } | undefined,
    ageDays: number,
  ) => ({
    commonName,
    ...makeCertificate(
      { commonName, days: 90, isAuthority: commonName !== 'shop', ...(issuer && { issuer }) },
      wallClockNow() - ageDays * DAY_MS,
    ),
  });
  const intermediate = issued('intermediate', issued('root', undefined, 1), 100);
  const leaf = issued('shop', intermediate, 1);
  const chained = await serve(90, 1, { key: leaf.key, cert: leaf.cert + intermediate.cert });
  t.match(await verdict(`${chained}/200`), /^service-certificate: an issuer's .* expired on/);
  const guarded = await serve(90, 1, { requestCert: true });
  t.match(await verdict(`${guarded}/200`), /^check-refused: .*client certificate/);
});

void t.test("a command runs in its service's directory", async (t) => {
  const directory = t.testdir({ ready: '' });
  const command = ['test', '-e', 'ready'];
  t.same(await runServiceCheck({ kind: 'command', command, directory }, 10_000), {
    result: 'passed',
  });
  t.match(await runServiceCheck({ kind: 'command', command }, 10_000), { reason: 'exit code 1' });
});
