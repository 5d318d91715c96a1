/** Tests the model with real files and prepared responses of the engine. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { fail, ok } from '@holdfast/base';
import t from 'tap';
import {
  composeOverride,
  composeParameters,
  type ComposeProject,
  type ComposeSettings,
  inspectComposeProject,
  readComposeSettings,
  type RunEngine,
} from '#src/index.js';

const ROOT = realpathSync(mkdtempSync(`${tmpdir()}/hf-compose-`));
const SETTINGS: ComposeSettings = {
  engine: 'docker',
  files: [`${ROOT}/app/compose.yaml`],
  project: 'shop',
  volumeDirectory: `${ROOT}/volume`,
  local: ['cache', './logs'],
};
const FILES = `mkdir -p volume app/conf app/env app/part; ln -s ../outside volume/link; cd app
touch .env 'env/a b' part/x.env conf/site unused
printf 'include: [part/more.yml]\nservices:\n  web:\n    env_file:\n    # unused\n    - "env/a b"\n    command: unused\n' >compose.yaml
echo 'services: { db: { env_file: x.env } }' >part/more.yml`;

spawnSync('sh', ['-c', FILES], { cwd: ROOT });
t.teardown(() => {
  rmSync(ROOT, { recursive: true });
});

const bind = (path: string, isReadOnly = false): object => ({
  type: 'bind',
  source: `${ROOT}/${path}`,
  target: `/${path}`,
  read_only: isReadOnly,
});
const volume = (source: string): object => ({ type: 'volume', source, target: `/${source}` });
const places = ({ storage }: ComposeProject): readonly string[] =>
  storage.map(({ to, placement }) => to ?? placement);

/** Every image has the configuration `image`. */
async function inspect(
  configuration: object,
  image: object = {},
  settings = SETTINGS,
): Promise<ComposeProject> {
  const respond = ([program = '', ...words]: readonly string[]): string => {
    if (!words.includes('docker')) return spawnSync(program, words, { encoding: 'utf8' }).stdout;
    if (words.includes('config')) return JSON.stringify(configuration);
    return JSON.stringify(words.slice(words.indexOf('--') + 1).map(() => ({ Config: image })));
  };
  const project = await inspectComposeProject(
    (words) => Promise.resolve(ok(respond(words))),
    settings,
  );
  if (!project.ok) throw new Error(project.fault);
  return project.value;
}

void t.test('every mount has a place, and every input is listed', async (t) => {
  const rows: readonly (readonly [object, string])[] = [
    [volume('orders'), 'volumes/orders'],
    [volume('cache'), 'local'],
    [volume('external'), 'unreplicated'],
    [volume('nfs'), 'unreplicated'],
    [bind('app/data'), 'binds/data'],
    [bind('app/logs'), 'local'],
    [bind('app/conf', true), 'read-only'],
    [bind('app/unused'), 'unreplicated'],
    [bind('app/env'), 'unreplicated'],
    [bind('app'), 'unreplicated'],
    [bind('volume/files'), 'on-volume'],
    [bind('volume/link'), 'unreplicated'],
    [bind('volume-2'), 'unreplicated'],
    [{ type: 'bind', source: '/dev/null', target: '/null' }, 'local'],
  ];
  const project = await inspect({
    services: { web: { volumes: rows.map(([mount]) => mount), volumes_from: ['container:old'] } },
    volumes: { external: { external: true }, nfs: { driver_opts: { type: 'nfs' } } },
  });
  t.same(
    places(project),
    rows.map(([, place]) => place),
  );
  t.equal(project.problems.length, 8);
  t.match(project.problems[0]?.message, /volume external of web .* --local external/);
  t.same(
    project.files.map((path) => path.replace(`${ROOT}/app/`, '')),
    ['compose.yaml', '.env', 'part/more.yml', 'env/a b', 'part/x.env', 'conf/site'],
  );
});

void t.test("an image's volume counts unless something else is mounted there", async (t) => {
  const services = {
    db: {},
    many: { scale: 2 },
    memory: { tmpfs: ['/var/db:size=1m'] },
    backup: { volumes_from: ['db:ro'] },
  };
  const image = { Volumes: { '/var/db/': {} } };
  t.same(places(await inspect({ services }, image)), ['anonymous/db/var%2Fdb', 'unreplicated']);
  const diskless = await inspect({ services }, image, { ...SETTINGS, volumeDirectory: undefined });
  t.same(places(diskless), ['unreplicated', 'unreplicated']);
});

void t.test('a read-only part of a relocated directory moves with it', async (t) => {
  const project = await inspect({
    services: {
      proxy: { volumes: [bind('app/$$d/static', true)] },
      web: { volumes: [bind('app/$$d')] },
    },
  });
  t.same(places(project), ['binds/$d']);
  t.has(JSON.parse(composeOverride(project, SETTINGS)), {
    services: {
      proxy: {
        restart: 'no',
        volumes: [{ source: `${ROOT}/volume/binds/$$d/static`, read_only: true }],
      },
    },
  });
});

void t.test('a service that mounts the parent sees a relocated directory', async (t) => {
  const [parent, inner] = [bind('app/conf', true), bind('app/conf/up')];
  const project = await inspect({
    services: {
      proxy: { volumes: [parent] },
      web: { volumes: [parent, inner] },
      masked: { volumes: [parent], tmpfs: '/app/conf/up' },
    },
  });
  const mount = { source: `${ROOT}/volume/binds/conf/up`, target: '/app/conf/up' };
  t.has(JSON.parse(composeOverride(project, SETTINGS)), {
    services: {
      proxy: { volumes: [{ ...mount, read_only: true }] },
      web: { volumes: [{ ...mount, read_only: false }] },
    },
  });
  t.match(project.storage[1], { isNested: true, uses: { length: 2 } });
});

void t.test('a shared volume is replicated, and a single file is not', async (t) => {
  const services = {
    web: { volumes: ['volume/data', 'app/unused', 'app/conf/site'].map((path) => bind(path)) },
  };
  const shared = { volumeDirectory: `${ROOT}/volume/app`, sharedDirectory: `${ROOT}/volume` };
  t.match(await inspect({ services }, {}, { ...SETTINGS, ...shared, local: ['./unused'] }), {
    storage: [{ placement: 'on-volume' }, { isLocalFile: true }],
    problems: [{ message: /conf\/site .* :ro if the container only reads/ }],
  });
});

void t.test('jobs and times', async (t) => {
  const { services } = await inspect({
    services: {
      migrate: {},
      once: { restart: 'on-failure:3' },
      web: { depends_on: { migrate: { condition: 'service_completed_successfully' } } },
      db: {
        restart: 'no',
        stop_grace_period: '1m30s',
        healthcheck: { test: ['CMD'], interval: '500ms', retries: 2 },
      },
    },
  });
  t.has(services, [
    { image: 'shop-migrate', isJob: true, restart: { when: 'no' } },
    { isJob: true, restart: { when: 'on-failure', attemptsMax: 3 } },
    { isJob: false, mayBeJob: true, startSeconds: 0, stopSeconds: 10 },
    { isJob: false, startSeconds: 61, stopSeconds: 90 },
  ]);
});

void t.test('restart policies', async (t) => {
  const { services } = await inspect({
    services: {
      a: { restart: 'unless-stopped' },
      b: { restart: 'no', deploy: { restart_policy: { condition: 'any' } } },
      c: { restart: 'always', deploy: { restart_policy: { condition: 'none' } } },
      d: { deploy: { restart_policy: { condition: 'on-failure', max_attempts: 2 } } },
    },
  });
  t.same(
    services.map(({ restart }) => `${restart.when} ${restart.attemptsMax}`),
    ['always 0', 'always 0', 'no 0', 'on-failure 2'],
  );
});

void t.test('podman-compose is refused by name', async (t) => {
  const run: RunEngine = (words) =>
    Promise.resolve(words.includes('version') ? ok('podman-compose version 1.3.0') : fail('usage'));
  t.match(await inspectComposeProject(run, { ...SETTINGS, engine: 'podman' }), {
    fault: /runs podman-compose, which is not supported/,
  });
});

void t.test("the advice names the distribution's package of Compose 2", async (t) => {
  for (const [osRelease, advice] of [
    ['ID=debian\nVERSION_ID="12"', /apt install docker-compose-plugin \(from Docker's repository/],
    ['ID=debian\nVERSION_ID="13"', /apt install docker-compose /],
    ['ID=ubuntu\nID_LIKE=debian\nVERSION_ID="24.04"', /apt install docker-compose-v2 /],
  ] as const) {
    const run: RunEngine = (words) => {
      if (words.includes('compose')) return Promise.resolve(fail('not a docker command'));
      return Promise.resolve(ok(words[0] === 'cat' ? osRelease : 'docker-compose version 1.29.2'));
    };
    const project = await inspectComposeProject(run, SETTINGS);
    t.match(project, { fault: /^docker-compose is Compose 1, which is not supported/ });
    t.match(project, { fault: advice });
  }
});

void t.test('the digest depends on the settings, but not on the version of Compose', async (t) => {
  const digest = async (web: object, rest = {}): Promise<string> =>
    (await inspect({ services: { web: { image: 'shop', ...web } }, ...rest })).digest;
  const mount = bind('app/conf', true);
  const second = {
    command: null,
    environment: { A: '1', B: '' },
    mem_limit: '1024',
    secrets: [{ source: 'key', mode: 288 }],
    volumes: [{ ...mount, bind: { create_host_path: true } }],
  };
  const fifth = {
    volumes: [{ ...mount, bind: {} }],
    secrets: [{ source: 'key', mode: '0440' }],
    mem_limit: 1024,
    environment: { B: '', A: '1' },
    new_default: 'auto',
  };
  const expected = await digest(second);
  t.equal(await digest(fifth), expected);
  for (const change of [
    { environment: { A: '2', B: '' } },
    { environment: { A: '1', B: null } },
    { command: ['sleep'] },
    { ports: [{ target: 80, published: '80' }] },
    { volumes: [bind('app/conf')] },
    { depends_on: { web: {} } },
  ])
    t.not(await digest({ ...fifth, ...change }), expected, JSON.stringify(change));
  t.not(await digest(fifth, { volumes: { data: { driver: 'nfs' } } }), expected);
});

void t.test('the settings survive a round trip through the parameters', (t) => {
  for (const settings of [SETTINGS, { ...SETTINGS, sharedDirectory: '/srv' }])
    t.same(readComposeSettings(composeParameters(settings)), settings);
  t.end();
});

void t.test('a container gets a fixed host name if it can have one', async (t) => {
  const project = await inspect({
    services: {
      old: {},
      added: {},
      named: { hostname: 'x' },
      host: { network_mode: 'host' },
      uts: { uts: 'host' },
      joined: { network_mode: 'service:old' },
      many: { scale: 2 },
      manager: { use_api_socket: true },
    },
  });
  const override = composeOverride(project, { ...SETTINGS, hostnames: ['old=abc', 'named=def'] });
  // Applications name their data after the default, so it must never change.
  t.same(override.match(/(?<="hostname": ")\w+/g), ['abc', 'd59d7e6b273b']);
});

void t.test('the link at the old path does not change the storage', async (t) => {
  const services = { web: { volumes: [bind('app/in'), bind('app/in/part', true)] } };
  const before = await inspect({ services });
  spawnSync('ln', ['-s', `${ROOT}/volume/binds/in`, `${ROOT}/app/in`]);
  t.same(await inspect({ services }), before);
});

void t.test('the time zone belongs to the node', async (t) => {
  const volumes = ['/etc/timezone', '/etc/localtime'].map((source) => ({
    type: 'bind',
    source,
    target: source,
  }));
  t.same((await inspect({ services: { web: { volumes } } })).problems, []);
});

void t.test('settings whose effect stays on one node are named', async (t) => {
  const mount = (source: string): object => ({ volumes: [{ type: 'bind', source, target: '/x' }] });
  const rows: readonly (readonly [object, RegExp])[] = [
    [mount('/run/podman/podman.sock'), /containers and volumes that it creates/],
    [mount('/run/mysqld/mysqld.sock'), /its server must run on both/],
    [mount('/etc/machine-id'), /differs between the nodes/],
    [{ devices: [{ source: '/dev/sdb' }, '/dev/net/tun:/dev/net/tun'] }, /own device \/dev\/sdb/],
    [{ network_mode: 'container:vpn', external_links: ['vpn:v'] }, /needs the container vpn;/],
    [{ network_mode: 'host', volumes: [volume('orders')] }, /host name at every move/],
    [{ networks: { lan: null } }, /set ipv4_address and mac_address/],
  ];
  const fixed = {
    mac_address: '02:00:00:00:00:01',
    networks: { lan: { ipv4_address: '10.0.0.2' } },
  };
  const { caveats } = await inspect({
    services: {
      ...Object.fromEntries(rows.map(([each], index) => [index, each])),
      fixed,
      reader: { volumes: [{ ...volume('certs'), read_only: true }] },
    },
    networks: { lan: { driver: 'macvlan' }, proxy: { external: true } },
    volumes: { certs: { external: true } },
  });
  t.matchOnly(caveats, [...rows.map(([, pattern]) => pattern), /network proxy/, /volume certs/]);
});
