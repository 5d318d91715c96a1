/** Tests TLS and client certificates against a real gRPC server: Debian's etcd, wrapped to accept Kine's options. */
import { execFileSync, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';

const MAIN = fileURLToPath(new URL('../dist/main.js', import.meta.url));
const skip = missing({ root: true, packages: ['etcd-server', 'openssl'] });

/** If IGNORE_CA is set, the wrapper behaves like a Kine that does not verify client certificates. */
const WRAPPER = `#!/bin/sh
for word; do
  case $word in
    --server-cert-file=*) tls="$tls --cert-file=\${word#*=}" ;;
    --server-key-file=*) tls="$tls --key-file=\${word#*=}" ;;
    --trusted-ca-file=*) [ -n "$IGNORE_CA" ] || tls="$tls $word --client-cert-auth" ;;
  esac
done
exec etcd --data-dir "$0.data" $tls --election-timeout 100 --heartbeat-interval 10 \\
  --listen-client-urls https://127.0.0.1:2379 --advertise-client-urls https://127.0.0.1:2379
`;

void t.test('Kine is started and monitored with client certificates', { skip }, (t) => {
  const directory = t.testdir();
  const path = (name: string) => join(directory, name);
  writeFileSync(path('kine'), WRAPPER, { mode: 0o755 });
  for (const [name, days] of [
    ['server', 90],
    ['client', 3],
  ] as const) {
    const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days ${days} -subj /CN=${name}`;
    execFileSync(
      'openssl',
      [...request.split(' '), '-keyout', path(`${name}.key`), '-out', path(`${name}.crt`)],
      { stdio: 'ignore' },
    );
  }
  const server = {
    program: path('kine'),
    endpoint: 'memory://',
    cert_file: path('server.crt'),
    key_file: path('server.key'),
    client_ca_file: path('client.crt'),
  };
  const all = {
    ...server,
    monitor_cert_file: path('client.crt'),
    monitor_key_file: path('client.key'),
  };
  const ask = (task: string, parameters: Record<string, string>, more = {}) => {
    const given = Object.entries(parameters).map(
      ([name, value]) => [`OCF_RESKEY_${name}`, value] as const,
    );
    const env = {
      ...process.env,
      ...Object.fromEntries(given),
      ...more,
      HA_RSCTMP: directory,
      OCF_RESOURCE_INSTANCE: 'etcd',
    };
    const { status, stderr } = spawnSync(process.execPath, [MAIN, task], { env, encoding: 'utf8' });
    return { status, stderr };
  };
  t.teardown(() => ask('stop', all));
  const deep = { OCF_CHECK_LEVEL: '10' };

  t.match(ask('start', all), { status: 0, stderr: /client.crt has an expiration date of/ });
  t.match(ask('monitor', all, deep), { status: 0 });
  t.match(
    ask('monitor', server, deep),
    { status: 1, stderr: /is not responding/ },
    'an untrusted certificate',
  );
  t.match(ask('stop', all), { status: 0 });
  t.match(ask('start', { ...all, monitor_key_file: path('none') }), {
    status: 5,
    stderr: /none does not exist/,
  });
  t.match(ask('start', all, { IGNORE_CA: '1' }), { status: 5, stderr: /without a certificate/ });
  t.match(ask('monitor', all), { status: 7 });
  t.end();
});
