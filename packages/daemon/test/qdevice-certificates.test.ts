/** Tests that a TLS connection to the arbitrator reveals when its certificates expire. */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { createServer } from 'node:tls';
import { wallClockNow } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import { makeCertificate } from '@holdfast/certificates';
import t from 'tap';
import { QdeviceConnection } from '#src/qdevice/connection.js';

void t.test("the server's chain and the client certificate are both read", async (t) => {
  const now = wallClockNow();
  const authority = makeCertificate({ commonName: 'CA', days: 20, isAuthority: true }, now);
  const issuer = { commonName: 'CA', key: authority.key };
  const { key, cert } = makeCertificate({ commonName: 'ha', days: 10, issuer }, now);
  const root = t.testdir({
    etc: { holdfast: { qdevice: { 'cluster.pem': key + cert + authority.cert } } },
  });
  const server = createServer(
    makeCertificate({ commonName: 'Qnetd Server', days: 900, issuer, isServer: true }, now),
    (socket) => socket.on('error', () => undefined).resume(),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const net = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const parts = {
    root,
    confFile: { running: { quorum: { device: { net } } } },
    runners: { heuristics: { cancel: () => undefined } },
  };
  const connection = new QdeviceConnection(parts as never, ({ kind }) => {
    if (kind === 'connected') connection.carryOut({ kind: 'start-tls', connection: 1 });
  });
  t.teardown(() => {
    connection.close();
    server.close();
  });
  connection.carryOut({ kind: 'connect', connection: 1, limitMs: 2000 });
  await eventually('the connection is secured', () => connection.expiries.length > 0);
  t.same(
    connection.expiries.map(({ validUntilMs }) => Math.round((validUntilMs - now) / 86_400_000)),
    [20, 10],
  );
});
