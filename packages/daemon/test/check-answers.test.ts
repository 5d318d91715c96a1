/** Tests how the answers of real HTTP servers are read. */
import { chmod } from 'node:fs/promises';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { TLSSocket } from 'node:tls';
import { wallClockNow } from '@holdfast/base';
import { runNetworkCheck } from '@holdfast/base/network-check';
import { makeCertificate } from '@holdfast/certificates';
import t from 'tap';
import { runServiceCheck } from '#src/services/check-runner.js';
import { answerTo, listen, serveRaw, verdict } from './support/checked-servers.ts';

const DAY_MS = 86_400_000;

/** `/STATUS` answers with that status, and `/STATUS?LOCATION` redirects. */
const respond: RequestListener = ({ url = '' }, response) => {
  const [, status = '', location] = /^\/(\w+)(?:\?(.*))?$/.exec(url) ?? [];
  if (status === 'loop') response.writeHead(302, { location: '/loop' }).end();
  else if (status === 'later') response.writeHead(503, { 'retry-after': '60' }).end();
  else if (status !== 'silent')
    response.writeHead(Number(status), location ? { location } : {}).end();
};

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
    ['301?/308?/502?token=secret', /^failed: HTTP status 502 at \/502$/],
    ['302?/404', /^failed: HTTP status 404 at/],
    ['302?http://127.0.0.2/', /^unknown: .* does not lead to the checked address$/],
    ['302?ftp://127.0.0.1/', /^unknown: HTTP status 302 without a location/],
    ['302?http://[', /^unknown/],
    ['302', /^unknown/],
    ['loop', /^unknown: more than 10 redirects$/],
    ['401', /^check-refused: HTTP status 401$/],
    ['302?/403', /^check-refused: HTTP status 403 at/],
    ['429', /^check-refused/],
    ['later', /^failed: HTTP status 503 with Retry-After$/],
    ['503', /^failed: HTTP status 503$/],
    [`302?${other}/500`, /^failed: HTTP status 500 at http:/],
    [`302?${other}/404`, /^unknown: HTTP status 404/],
    [`302?${unused}/`, /^unknown: .*ECONNREFUSED/],
  ] as const)
    t.match(await verdict(`${base}/${path}`), expected, path);
  t.equal(
    await verdict(`${base}/302?${other}/silent`, 300),
    `failed: no response within 0.3 s at ${other}/silent`,
  );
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
  const upper = issued('upper', issued('root', undefined, 1), 100);
  const lower = issued('lower', upper, 1);
  const { key, cert } = issued('shop', lower, 1);
  const long = await serve(90, 1, { key, cert: cert + lower.cert + upper.cert });
  t.match(await verdict(`${long}/200`), /an issuer's .* expired on/);
  const redirected = `${await serve(90, 1)}/302?${await serve(90, 91)}/200`;
  t.match(await verdict(redirected), /^service-certificate: .* expired on/);
});

void t.test('a demand for a client certificate is a refusal in each version of TLS', async (t) => {
  const keys = makeCertificate({ commonName: 'shop', days: 90 }, wallClockNow());
  const serve = (options: object) =>
    listen(t, createSecureServer({ ...keys, ...options }, respond), 'https');
  for (const maxVersion of ['TLSv1.2', 'TLSv1.3']) {
    const demanding = await serve({ maxVersion, requestCert: true });
    t.match(await verdict(`${demanding}/200`), /^check-refused: .*client certificate/, maxVersion);
    const late = await serve({ maxVersion, requestCert: true, rejectUnauthorized: false });
    t.match(await verdict(`${late}/400`), /^check-refused: .*client certificate/, maxVersion);
    t.equal(await verdict(`${late}/500`), 'failed: HTTP status 500');
    t.equal(await verdict(`${await serve({ maxVersion })}/400`), 'failed: HTTP status 400');
  }
  const incompatible = await serve({ maxVersion: 'TLSv1.2', ciphers: 'AES128-SHA' });
  t.match(
    await verdict(`${incompatible}/200`),
    /^unknown: the TLS handshake failed: .*handshake failure/,
  );
  const plain = await listen(t, createServer(respond), 'https');
  t.match(await verdict(`${plain}/200`), /^failed: the TLS handshake failed/);
});

void t.test(
  'a redirect to a name of the checked address has that name in Host and SNI',
  async (t) => {
    const keys = makeCertificate({ commonName: 'shop', days: 90 }, wallClockNow());
    const seen: unknown[] = [];
    const site = createSecureServer(keys, (request, response) => {
      seen.push(request.headers.host, (request.socket as TLSSocket).servername);
      respond(request, response);
    });
    const named = (await listen(t, site, 'https')).replace('127.0.0.1', 'localhost');
    const base = await listen(t, createServer(respond));
    t.equal(await verdict(`${base}/301?${named}/200`), 'passes');
    t.same(seen, [new URL(named).host, 'localhost']);
    t.equal(await verdict(`${base}/301?${named}/504`), `failed: HTTP status 504 at ${named}/504`);
    site.close();
    t.match(await verdict(`${base}/301?${named}/200`), /^failed: .*ECONNREFUSED/);
  },
);

void t.test(
  "a clone's instance is checked itself after a redirect to the floating address",
  async (t) => {
    const [base, site] = [
      await listen(t, createServer(respond)),
      await listen(t, createServer(respond)),
    ];
    const url = new URL(`${base}/301?${site.replace('127.0.0.1', '127.0.0.2')}/200`);
    const client = { kind: 'tcp', host: '127.0.0.2', port: 80 } as const;
    t.match(await runServiceCheck({ kind: 'url', url }, 10_000, client), { result: 'passed' });
  },
);

void t.test(
  'a response that curl accepts passes, and one that cannot be read has no result',
  async (t) => {
    const [head, body] = ['HTTP/1.1 200 OK\r\n', 'Content-Length: 2\r\n\r\nok'];
    const long = `A: ${'x'.repeat(90_000)}\r\n`;
    for (const response of [
      ...[
        'A: b\r\n c\r\n',
        'A: b\n  c\r\n',
        'A b: c\r\n',
        'A : b\r\n',
        'A: b\x01c\r\n',
        'Content-Length: 2\r\n',
        long.repeat(3),
      ].map((header) => head + header + body),
      ...[
        'HTTP/1.1 200',
        'HTTP/1.1  200 OK',
        'http/1.1 200 OK',
        'HTTP/2 200',
        'HTTP/1.1 200OK',
      ].map((line) => `${line}\r\n${body}`),
      'HTTP/1.1 200 OK\nContent-Length: 2\n\nok',
      'HTTP/1.0 200 OK\r\n\r\nok',
      `HTTP/1.1 103 Early Hints\r\n\r\n${head}${body}`,
      `${head}${body}and more`,
    ])
      t.equal(
        await verdict(await serveRaw(t, response)),
        'passes',
        JSON.stringify(response.slice(0, 40)),
      );
    for (const [response, expected] of [
      [head + long.repeat(4) + body, /^unknown: .* more than 300 KiB of headers$/],
      ['SSH-2.0-server\r\n', /^unknown: the response is not valid HTTP/],
      [`HTTP/1.1 302 Found\r\nA b: c\r\n${body}`, /^unknown/],
      [`HTTP/1.1 502 Bad Gateway\r\nA b: c\r\n${body}`, /^failed: HTTP status 502$/],
      ['', /^failed/],
    ] as const)
      t.match(await verdict(await serveRaw(t, response)), expected);
  },
);

void t.test('only a 503 that announces a minute or more postpones the recovery', async (t) => {
  const date = 'Date: Mon, 04 Jan 2027 10:00:00 GMT\r\n';
  for (const [status, retryAfter, postponeMs] of [
    [503, '60', 60_000],
    [503, 'Mon, 04 Jan 2027 10:05:00 GMT', 300_000],
    [503, 'Mon, 04 Jan 2027 10:00:59 GMT', undefined],
    [503, '59', undefined],
    [503, 'soon 2099', undefined],
    [502, '600', undefined],
  ] as const) {
    const response = `HTTP/1.1 ${status} No\r\n${date}Retry-After: ${retryAfter}\r\n\r\n`;
    const answer = await answerTo(await serveRaw(t, response));
    t.equal(answer.result === 'failed' && answer.postponeMs, postponeMs, retryAfter);
  }
});

void t.test("a command runs in its service's directory", async (t) => {
  const directory = t.testdir({ ready: '' });
  const command = ['test', '-e', 'ready'];
  t.same(await runServiceCheck({ kind: 'command', command, directory }, 10_000), {
    result: 'passed',
  });
  t.match(await runServiceCheck({ kind: 'command', command }, 10_000), { reason: 'exit code 1' });
});

void t.test('a program that cannot be run has no result, unlike one that fails', async (t) => {
  const directory = t.testdir({ data: '', script: '#!/missing/interpreter\n' });
  await chmod(`${directory}/script`, 0o755);
  for (const program of ['missing', 'data', 'script'])
    t.match(
      await verdict(`${directory}/${program}`),
      /^unknown: the program cannot be run/,
      program,
    );
  t.match(await verdict('sh -c /missing/dependency'), /^failed: exit code 127/);
});
