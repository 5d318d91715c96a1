/** Tests the decisions that keep the data of a Compose project during a takeover and a deployment. */
import { type ComposeProject, readComposeSettings } from '@holdfast/compose';
import t from 'tap';
import { findStorageChanges } from '#src/workloads/compose/deploy/plan.js';
import {
  type Container,
  type EngineFacts,
  findCopies,
  findNameDoubts,
  findTakeoverErrors,
  identifyProject,
} from '#src/workloads/compose/existing.js';
import { findMissingNeeds } from '#src/workloads/compose/host.js';
import { findWrapperUnits, releaseSteps, unitResources } from '#src/workloads/compose/release.js';
import { containerProgress } from '#src/workloads/compose/deploy/resource.js';
import { composeTimeouts, jobWarnings } from '#src/workloads/compose/plan.js';
import { cibWith } from '../../support/recipe-facts.js';
import { scriptedNode } from '../../support/scripted-node.js';

const FILE = '/opt/shop/compose.yaml';

const PROJECT: ComposeProject = {
  ...{ name: 'shop', digest: '', images: [], files: [FILE], ports: [], external: [], problems: [] },
  requirements: [],
  caveats: [],
  services: [
    {
      name: 'web',
      image: 'shop',
      replicas: 1,
      isJob: false,
      mayBeJob: true,
      restart: { when: 'no', attemptsMax: 0 },
      dependencies: [],
      hasPorts: false,
      startSeconds: 0,
      stopSeconds: 10,
    },
  ],
  storage: [
    {
      kind: 'named',
      key: 'orders',
      source: 'shop_orders',
      placement: 'relocated',
      to: 'volumes/orders',
      uses: [{ service: 'web', target: '/data', isReadOnly: false, options: undefined }],
    },
  ],
};

function labels(values: Record<string, string>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(values).map(([name, value]) => [`com.docker.compose.${name}`, value]),
  );
}

function container(changes: Record<string, string> = {}, volume = 'shop_orders'): Container {
  const usual = {
    project: 'shop',
    service: 'web',
    'project.working_dir': '/opt/shop',
    'project.config_files': FILE,
  };
  return {
    ...{ Id: '1', Name: '/web-1', Image: '', State: { Running: true }, HostConfig: {} },
    Config: { Labels: labels({ ...usual, ...changes }) },
    Mounts: [{ Type: 'volume', Name: volume, Source: '/v', Destination: '/data', RW: true }],
  };
}

function host(containers: readonly Container[], project = 'shop'): EngineFacts {
  const volume = { Name: `${project}_orders`, Driver: 'local', Mountpoint: '/v', Options: null };
  return {
    node: 'haone',
    containers,
    volumes: [{ ...volume, Labels: labels({ project, volume: 'orders' }) }],
  };
}

void t.test('the containers determine the name and the files', (t) => {
  const extended = container({ 'project.config_files': 'compose.yaml,prod.yaml' });
  t.same(identifyProject([container(), extended, container({ project: 'test' })], FILE, 'shop'), {
    ok: true,
    value: { project: 'shop', files: [FILE, '/opt/shop/prod.yaml'] },
  });
  const refusals = [
    [{ project: 'test' }, /belong to shop and test/],
    [{ 'project.config_files': `${FILE},/b.yaml` }, /others from \/b.yaml/],
    [{ 'project.working_dir': '/srv' }, /project directory \/srv/],
    [{ 'project.environment_file': '/etc/shop.env' }, /environment file \/etc\/shop.env/],
  ] as const;
  for (const [changes, fault] of refusals)
    t.match(identifyProject([extended, container(changes)], FILE, ''), { fault });
  t.end();
});

void t.test('a project that is down keeps its volumes, unless its name is in doubt', (t) => {
  t.same(findCopies(host([]), PROJECT, 'app'), [
    { from: '/v', to: 'app/volumes/orders', staysInPlace: true },
  ]);
  t.same(findNameDoubts([host([])], PROJECT), []);
  t.match(findNameDoubts([host([], 'prod')], PROJECT), [/--project prod to use that data/]);
  t.match(findNameDoubts([host([container()])], PROJECT), [/--project shop to take it over/]);
  t.end();
});

void t.test('containers that do not match the file are not taken over', (t) => {
  const errors = (...containers: Container[]): readonly string[] =>
    findTakeoverErrors(host(containers), PROJECT);
  t.same(errors(container(), container({ oneoff: 'True' })), []);
  t.match(errors(container({}, 'other')), [/web-1 keeps \/data in other/]);
  t.match(errors(container({ service: 'worker' })), [/COMPOSE_PROFILES/]);
  t.match(errors(container(), container()), [/scale: 2/]);
  const ended = (Status: string): Container => ({
    ...container(),
    State: { Running: false, Status, ExitCode: 0 },
  });
  t.match(errors(ended('exited')), [/set restart: "no"/]);
  t.same(errors(ended('created')), []);
  t.end();
});

void t.test('only the units of this project are released', (t) => {
  const settings = readComposeSettings({ file: FILE, project: 'shop' });
  const rows = [
    ['/opt/shop/', 'docker compose up -d', [false]],
    ['', `docker-compose -f ${FILE} up`, [false]],
    ['', 'sh -c cd /opt/shop && docker compose up', [false]],
    ['', '/opt/shop/up.sh\ntext=docker compose up', [false]],
    ['/opt/shop', 'docker compose up\ntext=docker compose down --volumes', [true]],
    ['/opt/shop', 'docker compose rm -fv\ntext=docker compose up', [true]],
    ['/opt/shop-2', 'docker compose up', []],
    ['/opt/shop/test', 'docker compose up', []],
    ['/opt/shop', 'docker compose -p test up', []],
    ['/opt/shop', 'docker compose -f test.yaml up', []],
    ['/opt/shop', 'docker compose exec web backup', []],
  ] as const;
  for (const [directory, text, expected] of rows) {
    const units = findWrapperUnits(
      `Id=a.service\nWorkingDirectory=${directory}\ntext=${text}`,
      settings,
    );
    t.same(
      units.map(({ deletesVolumes }) => deletesVolumes),
      expected,
      JSON.stringify([directory, text]),
    );
  }
  t.end();
});

void t.test('storage that changes its place must be confirmed', (t) => {
  const mount = { service: 'web', target: '/data', place: 'volumes/orders' };
  const tokens = (changes: Partial<typeof mount>): readonly string[] =>
    findStorageChanges([mount], [{ ...mount, ...changes }]).losses.map(({ token }) => token);
  t.same(tokens({ service: 'app' }), []);
  t.same(tokens({ target: '/var/data' }), []);
  t.same(tokens({ place: 'volumes/sales' }), ['web:/data']);
  t.same(tokens({ service: 'app', place: 'anonymous/app/data' }), ['app:/data']);
  t.match(findStorageChanges([mount], []), { losses: [], warnings: [/not use volumes\/orders/] });
  t.end();
});

void t.test('the plan lists the jobs', (t) => {
  const services = PROJECT.services.map((each) => ({ ...each, isJob: true }));
  t.match(jobWarnings({ ...PROJECT, services }), [/are jobs.*: web;/]);
  t.same(jobWarnings(PROJECT), []);
  t.end();
});

void t.test('a start gets at least five minutes', (t) => {
  t.equal(composeTimeouts(PROJECT).start, 300);
  t.end();
});

void t.test('a deployment rejects a version whose container keeps failing', (t) => {
  for (const [codes, seconds, expected] of [
    [['job-ended'], 0, undefined],
    [['container-failed'], 30, 'pending'],
    [['container-failed'], 60, 'failed'],
    [['container-failed', 'container-starting'], 299, 'pending'],
    [['container-starting'], 300, 'failed'],
  ] as const) {
    const warnings = codes.map((code) => ({ code, message: code }));
    t.equal(containerProgress(warnings, seconds * 1000, 300_000)?.kind, expected, codes.join());
  }
  t.end();
});

void t.test('a unit that is a resource must be deleted first', async (t) => {
  const node = scriptedNode('haone', () => `Id=shop.service\ntext=docker compose -f ${FILE} up`);
  const release = (type: string): Promise<unknown> => {
    const cib = cibWith(
      `<group id="shop"><primitive id="ip"/><primitive id="app" class="systemd" type="${type}"/></group>`,
    );
    return releaseSteps(node, readComposeSettings({ file: FILE }), [], unitResources(cib));
  };
  for (const type of ['shop', 'shop.service'])
    t.match(await release(type), { fault: /stop app\n.*delete app\n.*--with shop/ });
  t.match(await release('nginx'), { ok: true });
});

void t.test('a local file must exist on the peer', async (t) => {
  const node = scriptedNode('hatwo', (command) => (command.includes('/a.conf') ? undefined : ''));
  const file = { kind: 'bind', key: '/a.conf', source: '/a.conf', placement: 'local' } as const;
  const project = { ...PROJECT, storage: [{ ...file, uses: [], isLocalFile: true }] };
  t.match(await findMissingNeeds(node, readComposeSettings({ file: FILE }), project), [
    /^hatwo: the file \/a.conf is missing.*:ro/,
  ]);
});
