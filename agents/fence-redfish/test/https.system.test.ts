/** Tests certificate verification and malformed responses against an HTTPS server on the loopback interface. */
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer as createHttpServer, type RequestListener, type Server } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import { join } from 'node:path';
import { wallClockNow } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import { type CertificateWithKey, makeCertificate } from '@holdfast/certificates';
import t, { type Test } from 'tap';
import { runRedfishAgent } from './run.ts';

const ADDRESS = '127.0.0.1';
const DAY_MS = 86_400_000;
const SYSTEM = JSON.stringify({
  '@odata.type': '#ComputerSystem.v1_5_0.ComputerSystem',
  PowerState: 'Off',
});

const authority = makeCertificate(
  { commonName: 'CA', days: 30, isAuthority: true },
  wallClockNow(),
);

function signedCertificate(ipv4Address = ADDRESS, ageDays = 0): CertificateWithKey {
  const issuer = { commonName: 'CA', key: authority.key };
  return makeCertificate(
    { commonName: 'bmc', days: 2, issuer, ipv4Address },
    wallClockNow() - ageDays * DAY_MS,
  );
}

function fingerprintOf({ cert }: CertificateWithKey): string {
  return new X509Certificate(cert).fingerprint256;
}

/** Starts the server, and returns the parameters of a status query and the headers of the requests so far. */
async function listen(t: Test, server: Server) {
  const requests: object[] = [];
  server.on('request', ({ headers }: { headers: object }) => requests.push(headers));
  await once(server.listen(0, ADDRESS), 'listening');
  t.teardown(() => {
    server.close().closeAllConnections();
  });
  const ipport = String((server.address() as AddressInfo).port);
  return { requests, given: { action: 'status', ip: ADDRESS, ipport, systems_uri: '/s' } };
}

void t.test('the password is sent only after the certificate has been verified', async (t) => {
  const [valid, expired, misnamed] = [
    signedCertificate(),
    signedCertificate(ADDRESS, 9),
    signedCertificate('127.0.0.2'),
  ];
  const selfSigned = makeCertificate(
    { commonName: 'bmc', days: 2, ipv4Address: ADDRESS },
    wallClockNow(),
  );
  const caFile = { ssl_ca_file: join(t.testdir(), 'ca.pem') };
  writeFileSync(caFile.ssl_ca_file, authority.cert);
  const bare = fingerprintOf(valid).replaceAll(':', '').toLowerCase();
  const rows: readonly (readonly [
    string,
    CertificateWithKey,
    Readonly<Record<string, string>>,
    RegExp?,
  ])[] = [
    ['a CA file', valid, caFile],
    ['a fingerprint without colons', valid, { ssl_fingerprint: bare }],
    [
      'the second fingerprint, although expired',
      expired,
      { ssl_fingerprint: `${bare},${fingerprintOf(expired)}` },
    ],
    ['no verification', selfSigned, { ssl_insecure: 'true' }],
    ['no trust setting', selfSigned, {}, /is not trusted/],
    [
      'another certificate',
      selfSigned,
      { ssl_fingerprint: bare },
      /does not match ssl_fingerprint/,
    ],
    [
      "the issuer's fingerprint",
      valid,
      { ssl_fingerprint: fingerprintOf(authority) },
      /does not match/,
    ],
    ['another issuer', selfSigned, caFile, /cannot be verified with/],
    ['another address', misnamed, caFile, /set ip to a name or address that the certificate lists/],
    ['an expired certificate', expired, caFile, /CERT_HAS_EXPIRED/],
  ];
  for (const [why, certificate, trust, error] of rows) {
    const { requests, given } = await listen(
      t,
      createServer(certificate, (_request, response) => response.end(SYSTEM)),
    );
    const result = await runRedfishAgent({ ...given, ...trust });
    t.match(result, error === undefined ? { code: 2 } : { code: 1, output: error }, why);
    t.equal(requests.length, error === undefined ? 1 : 0, why);
    if (error === undefined)
      t.match(requests[0], {
        accept: 'application/json',
        'odata-version': '4.0',
        connection: 'close',
      });
    else t.match(result.output, fingerprintOf(certificate), 'the error shows the fingerprint');
  }
});

void t.test('a malformed response is an error', async (t) => {
  const certificate = signedCertificate();
  const other = await listen(
    t,
    createServer(certificate, (_request, response) => response.end(SYSTEM)),
  );
  const location = `https://${ADDRESS}:${other.given.ipport}/s`;
  const rows: readonly (readonly [string, RequestListener, RegExp])[] = [
    ['a login page', (_request, response) => response.end('<html>Off</html>'), /not a JSON object/],
    ['an empty body', (_request, response) => response.end(), /not a JSON object/],
    [
      'a large body',
      (_request, response) => response.end(SYSTEM + ' '.repeat(2 ** 21)),
      /limit of 1 MiB/,
    ],
    [
      'a redirect',
      (_request, response) => response.writeHead(302, { location }).end(),
      /only to the configured/,
    ],
    [
      'a cached body',
      (_request, response) => response.setHeader('Age', 9).end(SYSTEM),
      /from a cache/,
    ],
    [
      'a truncated body',
      (_request, response) =>
        response.setHeader('Content-Length', 999).write(SYSTEM, () => response.destroy()),
      /no response/,
    ],
    ['a body without an end', (_request, response) => response.write(SYSTEM), /timed out/],
    [
      'a byte order mark is accepted',
      (_request, response) => response.end(`\uFEFF${SYSTEM}`),
      /Status: OFF/,
    ],
  ];
  for (const [why, listener, output] of rows) {
    const { given } = await listen(t, createServer(certificate, listener));
    const timeout = /timed out|no response/.test(output.source) ? { shell_timeout: '200ms' } : {};
    t.match(await runRedfishAgent({ ...given, ...timeout, ssl_insecure: '1' }), { output }, why);
  }
  t.same(other.requests, [], 'the target of the redirect received nothing');
  const plain = await listen(t, createHttpServer());
  t.match(await runRedfishAgent(plain.given), {
    code: 1,
    output: /check that ipport is the HTTPS port/,
  });
});

void t.test('a canceled action closes its connection and sends nothing more', async (t) => {
  const errors: unknown[] = [];
  const server = createServer(signedCertificate(), ({ socket }) =>
    socket.on('error', (cause) => errors.push(cause)),
  );
  const { requests, given } = await listen(t, server);
  const controller = new AbortController();
  const running = runRedfishAgent(
    { ...given, action: 'off', ssl_insecure: '1', shell_timeout: '1h' },
    controller.signal,
  );
  await eventually('the first request arrives', () => requests.length > 0);
  controller.abort();
  t.match(await running, { code: 1 });
  t.equal(requests.length, 1);
  await eventually('the connection is reset', () => errors.length > 0);
  t.match(errors[0], { code: 'ECONNRESET' });
});

void t.test('periodic queries keep their connection and the path of the system', async (t) => {
  const sockets: Socket[] = [];
  const dead = new Set<Socket | undefined>();
  const pages: Record<string, string> = {
    '/redfish/v1/': '{"Systems":{"@odata.id":"/all"}}',
    '/all': '{"Members":[{"@odata.id":"/s"}]}',
  };
  const server = createServer(signedCertificate(), ({ url = '', socket }, response) => {
    if (!dead.has(socket)) response.end(pages[url] ?? SYSTEM);
  }).on('secureConnection', (socket) => sockets.push(socket));
  const { requests, given } = await listen(t, server);
  const device = {
    action: 'status',
    ip: ADDRESS,
    ipport: given.ipport,
    ssl_insecure: '1',
    shell_timeout: '1h',
  };
  const query = async (more = {}) => {
    const [opened, received] = [sockets.length, requests.length];
    const { code } = await runRedfishAgent({ ...device, pcmk_details: 'true', ...more });
    return `exit ${code}, connections ${sockets.length - opened}, requests ${requests.length - received}`;
  };
  t.equal(await query(), 'exit 2, connections 1, requests 3');
  for (let count = 0; count < 20; count += 1)
    t.equal(await query(), 'exit 2, connections 0, requests 1');
  sockets.at(-1)?.destroy();
  t.equal(await query(), 'exit 2, connections 1, requests 1', 'the BMC closed the connection');
  dead.add(sockets.at(-1));
  t.equal(await query(), 'exit 2, connections 1, requests 2', 'the connection died silently');
  t.equal(await query({ password: 'new' }), 'exit 2, connections 1, requests 3');
  t.equal(await query({ pcmk_details: 'false' }), 'exit 2, connections 3, requests 3', 'fencing');
  t.equal(await query({ keep_alive: 'false' }), 'exit 2, connections 1, requests 1');
  await eventually('no connection is kept', () => sockets.every(({ destroyed }) => destroyed));
  await query();
  t.match(await query({ ssl_insecure: '0' }), /exit 1.*requests 0/, 'new certificate settings');
});

void t.test('the monitor warns before the certificate or its issuer expires', async (t) => {
  const issuer = { commonName: 'CA', key: authority.key };
  const lasting = makeCertificate(
    { commonName: 'bmc', days: 900, issuer, ipv4Address: ADDRESS },
    wallClockNow(),
  );
  const system = JSON.stringify({
    ...(JSON.parse(SYSTEM) as object),
    Actions: { '#ComputerSystem.Reset': { target: '/r' } },
  });
  const path = join(t.testdir({ 'ca.pem': authority.cert }), 'ca.pem');
  for (const certificate of [signedCertificate(), lasting]) {
    const { given } = await listen(
      t,
      createServer(certificate, (_request, response) => response.end(system)),
    );
    const monitor = { ...given, action: 'monitor' };
    t.match(await runRedfishAgent({ ...monitor, ssl_ca_file: path }), {
      code: 0,
      output: /^holdfast-warning:certificate:.* expires on /m,
    });
    const pinned = await runRedfishAgent({
      ...monitor,
      ssl_fingerprint: fingerprintOf(certificate),
    });
    t.same(pinned, { code: 0, output: 'the device is reachable' }, 'a pin does not expire');
  }
});
