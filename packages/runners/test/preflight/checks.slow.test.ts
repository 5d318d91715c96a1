/** Each case changes one thing after the active node has been examined, and expects one problem or none. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { readMounts, resourceId } from '@holdfast/base';
import t from 'tap';
import { checkLearned } from '#src/preflight/learned.js';
import { HostPaths } from '#src/preflight/paths.js';
import { roundReads } from '#src/preflight/round-reads.js';
import { operation } from '../support.ts';
import { codes, inspect, place, request } from './support.ts';

const SETUP = String.raw`
mkdir -m 777 logs made; cp /bin/sleep server; cp server python3; cp server hook
touch logs/app.log local.conf till.py; echo key >app.key; echo {} >settings.json; echo 'import os, till' >job.py
printf 'key %s\nlog %s\nother /etc/nowhere/x.conf\n' $PWD/app.key $PWD/logs/app.log >app.conf
cat >start <<END
#!/bin/sh
BASE=$PWD
[ -f \$BASE/local.conf ] && . \$BASE/local.conf
mkdir -p \$BASE/made
./hook || true
./python3 job.py
exec nice -n 5 "\$BASE/server" --config=\$BASE/app.conf \$BASE/made settings.json
END
chmod 755 start`;

const CASES: Readonly<Record<string, string>> = {
  'rm local.conf hook logs/app.log; rmdir made': '',
  'rm app.key; sed -i /^key/d app.conf': '',
  'mv server real; ln -s real server': '',
  'rm start': 'program-missing',
  'rm start; ln -s start start': 'program-missing',
  'rm server': 'program-missing',
  'chmod 644 start': 'not-executable',
  'rm start; mkfifo start': 'not-executable',
  'truncate -s 5000 server': 'not-executable',
  "sed -i '1s/$/\\r/' start": 'interpreter-missing',
  "sed -i '1s/sh/env nosuch/' start": 'interpreter-missing',
  'sed -i s/libc.so.6/libq.so.6/ server': 'library-missing',
  'sed -i s/GLIBC_2/GLIBC_9/g server': 'library-missing',
  'rm till.py': 'library-missing',
  'rm job.py': 'file-missing',
  'rm app.conf': 'file-missing',
  'rm app.key': 'file-missing',
  ': >app.conf': 'file-invalid',
  "echo '# off' >app.conf": '',
  'echo { >settings.json': 'file-invalid',
  'chmod 600 app.key': 'permission-denied',
  'chmod 644 logs/app.log': 'permission-denied',
  'rm -r logs': 'directory-missing',
};

for (const [change, expected] of Object.entries(CASES))
  void t.test(change, async (t) => {
    const { directory, sh } = place(t);
    sh(`${SETUP}; chmod 666 logs/app.log`);
    const need = { kind: 'program', command: ['./start'], directory, user: 'nobody' } as const;
    const active = await inspect(need, { isActive: true });
    sh(change);
    const standby = await inspect(need, { learned: [...active.confirmed] });
    t.same([codes(active), codes(standby)], ['', expected]);
  });

void t.test("a script's own modules are recorded", async (t) => {
  const { directory, sh } = place(t);
  sh(`${SETUP}; mkdir tax; touch tax/rates.py unused.py; echo '  from tax import rates' >till.py`);
  const { files } = await inspect({ kind: 'program', command: ['./python3', 'job.py'], directory });
  t.same(
    [...files.keys()].filter((path) => path.endsWith('.py')),
    ['job', 'till', 'tax/rates'].map((name) => `${directory}/${name}.py`),
  );
});

void t.test('a port is in use only if the addresses overlap', async (t) => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.teardown(() => server.close());
  const need = { kind: 'port', port: (server.address() as AddressInfo).port } as const;
  t.equal(codes(await inspect(need)), 'port-in-use');
  t.equal(codes(await inspect({ ...need, address: '127.0.0.2' })), '');
  t.equal(codes(await inspect(need, { isActive: true })), '');
});

void t.test('a resource that starts or stops does not block its own port', async (t) => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.teardown(() => server.close());
  const need = { kind: 'port', port: (server.address() as AddressInfo).port } as const;
  const starting = await inspect(need, {}, { mayBeRunning: () => true });
  t.equal(codes(starting), '');
  t.match([...starting.unknown], [/is in use by the resource/]);
  const stop = (): readonly number[] => {
    server.close();
    return [];
  };
  const resources = [{ op: starting.request.op, isActive: false }];
  t.equal(codes(await inspect(need, { resources }, { processesOf: stop })), '');
});

void t.test('another resource may provide a device or an address', async (t) => {
  const resources = [
    operation('ocf:holdfast:volume', 'preflight', { resource: resourceId('disk') }),
    operation('ocf:holdfast:address', 'preflight', {
      resource: resourceId('ip'),
      parameters: { ip: '203.0.113.9' },
    }),
  ].map((op) => ({ op, isActive: false }));
  const find = async (more: object): Promise<string> => {
    const inspection = await inspect(
      { kind: 'mount', device: '/dev/drbd999', directory: '/tmp/no/such' },
      more,
    );
    inspection.texts.set('command', '--listen 203.0.113.9:1');
    await checkLearned(inspection, ['tcp 203.0.113.9 1 configured', 'future fact']);
    return codes(inspection);
  };
  t.same([await find({}), await find({ resources })], ['device-missing,address-missing', '']);
});

void t.test('the checks of one round share a lookup, and the next round repeats it', async (t) => {
  const { directory, sh } = place(t);
  const [first, next] = [request(), request()];
  t.equal(await roundReads(first).entry(`${directory}/file`), undefined);
  sh('touch file');
  t.equal(await roundReads({ ...first }).entry(`${directory}/file`), undefined);
  t.ok(await roundReads(next).entry(`${directory}/file`));
});

void t.test('a network filesystem that does not respond is not entered', async (t) => {
  const mounts = readMounts('2 1 0:9 / /etc rw - nfs4 server:/ rw');
  const paths = new HostPaths({
    ...roundReads(request()),
    mounts,
    signal: new AbortController().signal,
    responds: () => Promise.resolve(false),
  });
  t.equal((await paths.look('/etc/passwd')).kind, 'unresponsive');
});
