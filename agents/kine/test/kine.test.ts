/** Tests the agent against servers with known faults, on a simulated host whose clock advances only through `sleep`. */
import { createServer as createHttp2Server, type ServerHttp2Stream } from 'node:http2';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import type { Outcome } from '@holdfast/agent';
import { type AgentTestHost, createAgentTestHost } from '@holdfast/agent/test-host';
import { agent } from '@holdfast/kine';
import t from 'tap';

const GIVEN = { endpoint: 'postgres://kine@10.0.0.10/kubernetes', CRM_meta_timeout: '2000' };
const DEEP = { OCF_CHECK_LEVEL: '10', CRM_meta_interval: '30000' };

type Test = { readonly teardown: (work: () => void) => void };

function ask(
  host: AgentTestHost,
  task: string,
  more: Readonly<Record<string, string>> = {},
): Promise<Outcome> {
  return agent.perform({ task, resource: 'etcd', parameters: { ...GIVEN, ...more } }, host);
}

function launches({ commands }: AgentTestHost): readonly string[] {
  return commands.filter((each) => each.startsWith('kine '));
}

/** Runs the teardown immediately, to obtain a closed port. */
function endAtOnce(end: () => void): void {
  end();
}

async function listenOn(t: Test, server: Server): Promise<string> {
  const sockets = new Set<Socket>();
  server.on('connection', (socket: Socket) => sockets.add(socket));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  t.teardown(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return `127.0.0.1:${port}`;
}

/** Starts a mock etcd server that responds to every call with the given gRPC status. */
function etcdWith(t: Test, status: () => number): Promise<string> {
  const server = createHttp2Server();
  server.on('stream', (stream: ServerHttp2Stream) => {
    const ending = { 'grpc-status': status(), 'grpc-message': 'no%20database' };
    stream.respond({ ':status': 200, ...ending }, { endStream: true });
  });
  return listenOn(t, server);
}

void t.test('monitor tolerates a database failover until database_timeout expires', async (t) => {
  let status = 0;
  const host = createAgentTestHost();
  const at = { listen_address: await etcdWith(t, () => status), database_timeout: '20s' };
  t.match(await ask(host, 'monitor', { ...at, ...DEEP }), { code: 7 });
  t.match(await ask(host, 'start', at), { code: 0 });
  t.match(await ask(host, 'monitor', { ...at, ...DEEP }), { code: 0 });

  status = 14;
  t.match(await ask(host, 'monitor', { ...at, ...DEEP }), { code: 0 }, 'the database may recover');
  await host.sleep(19_000);
  t.match(await ask(host, 'monitor', { ...at, ...DEEP }), {
    code: 0,
    warnings: [{ message: 'Kine has been unable to read keys for 19 s: no database' }],
  });
  await host.sleep(1000);
  const reason = 'Kine has been unable to read keys for 20 s: no database';
  t.match(await ask(host, 'monitor', { ...at, ...DEEP }), { code: 1, reason });
  t.match(await ask(host, 'monitor', at), { code: 0 }, 'a shallow monitor does not query Kine');

  status = 0;
  t.match(await ask(host, 'monitor', { ...at, ...DEEP }), { code: 0 });
  status = 14;
  t.match(
    await ask(host, 'monitor', { ...at, ...DEEP }),
    { code: 0 },
    'the timeout restarts after a successful read',
  );
});

void t.test('start reports an unavailable database before the operation times out', async (t) => {
  const host = createAgentTestHost();
  const at = { listen_address: await etcdWith(t, () => 14) };
  const reason = `Kine is running, but no key can be read at ${at.listen_address}: no database; see crm resource log etcd`;
  t.match(await ask(host, 'start', at), { code: 1, reason });
  t.ok(host.monotonicNow() < 2000, `${host.monotonicNow()} ms`);
  t.match(await ask(host, 'stop', at), { code: 0 });
  t.equal(host.running.size, 0);
});

void t.test('start retries Kine if the database initially refuses connections', async (t) => {
  const host = createAgentTestHost();
  let refusals = 2;
  const at = {
    CRM_meta_timeout: '60000',
    listen_address: await etcdWith(t, () => {
      if (refusals === 0) return 0;
      refusals -= 1;
      host.running.clear();
      return 14;
    }),
  };
  t.match(await ask(host, 'start', at), { code: 0 });
  t.equal(launches(host).length, 3);
  t.equal(host.running.size, 1);
  await ask(host, 'stop', at);

  refusals = Infinity;
  t.match(await ask(host, 'start', at), { code: 1, reason: /^Kine exited/ });
  t.ok(launches(host).length < 30, 'start gives up well before the timeout');
  t.equal(host.running.size, 0);
});

void t.test('monitor fails immediately if the port does not respond with gRPC', async (t) => {
  const host = createAgentTestHost();
  const good = { listen_address: await etcdWith(t, () => 0) };
  t.match(await ask(host, 'start', good), { code: 0 });
  // Another service has taken over the port.
  const other = createServer((socket) => socket.end('220 mail\r\n'));
  const closed = await listenOn({ teardown: endAtOnce }, createServer());
  const failures = { [await listenOn(t, other)]: '.', [closed]: 'connect ECONNREFUSED' };
  for (const [listen_address, why] of Object.entries(failures)) {
    const reason = new RegExp(
      `^Kine is running, but is not responding at ${listen_address}: ${why}`,
    );
    t.match(await ask(host, 'monitor', { listen_address, ...DEEP }), { code: 1, reason });
  }
});

void t.test('options are passed to Kine, and invalid parameters are reported', async (t) => {
  const host = createAgentTestHost();
  const at = { listen_address: await etcdWith(t, () => 0) };
  const common = `kine --endpoint=${GIVEN.endpoint} --listen-address=${at.listen_address}`;
  await ask(host, 'start', { ...at, password: 'secret' });
  t.same(launches(host), [
    `${common} --metrics-bind-address=0 --datastore-max-open-connections=30`,
  ]);
  await ask(host, 'stop', at);
  const options = '--metrics-bind-address=127.0.0.1:9090  -datastore-max-open-connections 5';
  await ask(host, 'start', { ...at, options });
  t.equal(
    launches(host).at(-1),
    `${common} --metrics-bind-address=127.0.0.1:9090 -datastore-max-open-connections 5`,
  );

  const wrong = [
    { endpoint: 'postgres://kine:secret@10.0.0.10/kubernetes' },
    { endpoint: 'haone' },
    { listen_address: '2379' },
    { cert_file: '/etc/kine/server.crt' },
    { client_ca_file: '/etc/kine/ca.crt' },
  ];
  for (const given of wrong) {
    const { code, reason } = await ask(host, 'validate-all', given);
    t.equal(code, 6, reason);
    t.match(reason, new RegExp(Object.keys(given).join()));
    t.notMatch(reason, /secret/);
    t.match(
      await ask(host, 'stop', given),
      { code: 0 },
      'stop succeeds despite invalid parameters',
    );
  }
});

void t.test('a password in a URL is passed in the environment', async (t) => {
  const listen_address = await etcdWith(t, () => 0);
  for (const [given, url] of [
    [{ endpoint: 'postgres://k@db/k?password=s%2Bt&sslmode=require' }, 'k@db/k?sslmode=require'],
    [{ endpoint: 'postgres://k@db/k?password=s%2Bt' }, 'k@db/k'],
    [{ options: '--endpoint postgresql://k:s%2Bt@db/k' }, 'k@db/k'],
  ] as const) {
    const host = createAgentTestHost();
    const passwords: unknown[] = [];
    const run: AgentTestHost['run'] = (command, options) => {
      if (command[0] === 'psql') passwords.push(options?.env?.['PGPASSWORD']);
      return host.run(command, options);
    };
    t.match(await ask({ ...host, run }, 'start', { ...given, listen_address }), { code: 0 });
    t.ok(`${launches(host).join()} `.includes(`://${url} `), url);
    t.notMatch(host.commands.join(), 's%2Bt');
    t.same(passwords, ['s+t']);
  }
});

void t.test('start names the database error, and waits only if it may be temporary', async (t) => {
  const listen_address = await listenOn({ teardown: endAtOnce }, createServer());
  const login = 'psql: error: connection to server at "10.0.0.10", port 5432 failed:';
  for (const [stderr, reason, isEarly] of [
    [
      `${login} FATAL:  password authentication failed for user "kine"`,
      /database: password auth/,
      true,
    ],
    [`${login} No route to host`, /10.0.0.10.*No route to host; check the endpoint/, false],
    ['psql: error: invalid percent-encoded token: "secret%"', /^(?!.*secret).*ECONNREFUSED/, false],
  ] as const) {
    const host = createAgentTestHost({ run: () => ({ code: 2, stderr }) });
    t.match(await ask(host, 'start', { listen_address, CRM_meta_timeout: '15000' }), {
      code: 1,
      reason,
    });
    t.equal(host.monotonicNow() < 6000, isEarly);
  }
});

void t.test('the pools of all instances must fit into the connection limit', async (t) => {
  const listen_address = await etcdWith(t, () => 0);
  for (const [allowed, options, warnings] of [
    [97, '', undefined],
    [47, '', [{ message: /open 62 connections, but the database allows 47.*=22 or less/ }]],
    [47, '--datastore-max-open-connections=22', undefined],
    [97, '--datastore-max-open-connections 0', [{ message: /any number of connections/ }]],
  ] as const) {
    const host = createAgentTestHost({ run: () => `on|"hatwo"|${allowed}\n` });
    const given = { listen_address, options, CRM_meta_clone_max: '2' };
    for (const task of ['start', 'monitor'])
      t.match(await ask(host, task, given), { code: 0, warnings });
  }
});

void t.test('an open listener and asynchronous replication cause warnings', async (t) => {
  let row = 'on|\n';
  const host = createAgentTestHost({ run: ([program]) => (program === 'psql' ? row : undefined) });
  const at = { listen_address: await etcdWith(t, () => 0) };
  const messages = async (task: string, more = {}) =>
    (await ask(host, task, { ...at, ...more })).warnings?.map(({ message }) => message);
  t.match(await messages('start'), [/synchronous_standby_names is empty/]);
  for (const [settings, expected] of [
    ['local|"hatwo"', [/synchronous_commit is local/]],
    ['on|"hatwo"', undefined],
  ] as const) {
    row = settings;
    await host.sleep(5000);
    t.match(await messages('monitor'), expected);
  }
  t.match(await messages('monitor', { options: '--listen-address 0.0.0.0:2379' }), [
    /anyone who can reach 0.0.0.0/,
  ]);
});

void t.test('a stop waits for the watchers only if Kine keeps the data itself', async (t) => {
  for (const [endpoint, expected] of [
    [GIVEN.endpoint, 'SIGKILL'],
    ['mysql://kine@tcp(10.0.0.10)/kubernetes', 'SIGKILL'],
    ['sqlite:///var/lib/kine.db', 'SIGTERM'],
  ] as const) {
    const plain = createAgentTestHost();
    const signals: string[] = [];
    const signal: typeof plain.processes.signal = (pid, name) => {
      if (name !== '0') signals.push(name);
      return plain.processes.signal(pid, name);
    };
    const host = { ...plain, processes: { ...plain.processes, signal } };
    const at = { endpoint, listen_address: await etcdWith(t, () => 0) };
    t.match(await ask(host, 'start', at), { code: 0 });
    t.match(await ask(host, 'stop', at), { code: 0 });
    t.equal(signals[0], expected, endpoint);
  }
});
