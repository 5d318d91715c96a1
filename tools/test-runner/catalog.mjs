// The steps of the release check, of its extended tests and of the search. docs/internals/testing.md explains which belongs where.
import { NEWEST_POSTGRES } from '../../packages/base/dist-test/needs.js';
import { findTestFiles } from './files.mjs';
import * as needs from './prerequisites.mjs';

/**
 * @typedef {object} Step
 * @property {string} name
 * @property {string} command A shell command. The search replaces the word SEED.
 * @property {import('./prerequisites.mjs').Prerequisite} needs
 * @property {import('./processes.mjs').Isolation} [isolation] The default is `full`, which has no network access.
 * @property {object} [file] The test file that the command runs.
 * @property {'first' | 'kernels' | 'last'} [phase] By default, a step of the release check runs in the main queue. Those
 *   of the phase `kernels` have their own queue, and the others run by themselves.
 * @property {number} [minutes] The estimated duration on two cores of an extended program, or of a turn in the search.
 * @property {boolean} [takesMinutes] In the search, the command can be shortened with --minutes.
 */

const FILE_PHASES = {
  // Its hosts have their own kernels, whose higher CPU priority would starve other tests.
  'test/system/hosts/own-kernels.release.test.ts': 'kernels',
  'test/system/hosts/hot-standby/haproxy.release.test.ts': 'kernels',
  // It interrupts a link for almost as long as DRBD tolerates, so other work can make it fail.
  'test/acceptance/replication/settings.release.test.ts': 'last',
};

/** @returns {Step} */
const script = (name, prerequisite = needs.nothing, more = {}) => ({
  ...{ name, command: `npm run ${name}`, needs: prerequisite },
  ...more,
});

/** @returns {Step} */
const testFile = (file) => ({
  name: `tests ${file.source}`,
  command: `node tools/test-runner/main.mjs --suite ${file.suite} ${file.source}`,
  needs: needs.root,
  file,
  phase: FILE_PHASES[file.source],
});

/** @returns {Step} */
const onDebian13 = (step) => ({
  ...step,
  name: `Debian 13: ${step.name}`,
  command: `HOLDFAST_TEST_DEBIAN=trixie ${step.command}`,
  needs: needs.debian13,
});

const FILES = findTestFiles();
const filesOf = (suite) => FILES.filter((file) => file.suite === suite).map(testFile);
const onKernels = (name) => script(`accept -- ${name}`, needs.kernels, { phase: 'kernels' });
const rows = (...numbers) => numbers.map((number) => `--row ${number}`).join(' ');

/** Downloads and builds what several steps share. They run without network access. */
export const PREPARATION = {
  name: "the previous release, the arm64 runtime and the site's generator",
  command: [
    'node test/dist-test/compatibility/build-releases-main.js',
    `node --input-type=module -e "(await import('./tools/build/runtime.mjs')).fetchRuntime('arm64')"`,
    'node packaging/site/build.mjs --install-only',
  ].join(' && '),
  needs: needs.root,
  isolation: 'processes',
};

/** @type {Step[]} */
export const RELEASE_STEPS = [
  {
    name: 'gate (types, lint, format:check, layers, test, test:system)',
    command: 'bash .ci/run',
    ...{ needs: needs.root, isolation: 'processes', phase: 'first' },
  },
  // Its flood saturates a core, and its members have short timeouts.
  script('accept -- ring', needs.peers, { phase: 'first' }),
  // It compares the times in explanations with the timeouts.
  script('accept -- explain', needs.peers, { phase: 'first' }),
  ...filesOf('release'),
  {
    // A program, its configuration, its port, the network, a constraint, the fence device, and a harmless difference.
    name: 'one readiness condition of each kind',
    command:
      'ROWS=H02,H08,H10,H18,H24,H31,OK05 node tools/test-runner/main.mjs --suite extended readiness/conditions',
    needs: needs.hosts('resource-agents'),
  },
  script('sim:readiness -- --kills 100'),
  script('accept -- arbiter', needs.peers),
  script('accept -- switch-reboots --outages 8', needs.peers),
  script('accept -- npm', needs.peers, { isolation: 'processes' }),
  script('accept -- deb', needs.hosts('lintian')),
  script('accept -- rpm', needs.rpm),
  script('accept -- arm64', needs.arm64),
  script(`accept -- upgrade ${rows(1, 2, 3)}`, needs.hosts('nginx', 'postgresql')),
  onKernels(`upgrade ${rows(4)}`),
  script(`accept -- repository ${rows(1, 2)}`, needs.release),
  script('accept -- install', needs.hosts()),
  script('accept -- guide', needs.hosts('postgresql')),
  script('accept -- previous-guide', needs.hosts('postgresql')),
  // PostgreSQL: hang of the standby, and client cable.
  script(`accept -- served ${rows(30, 33)}`, needs.hosts('postgresql')),
  script('accept -- debian-services --service kea', needs.debianServices),
  // libvirt. The guide has BMCs with a watchdog level.
  script(`accept -- sites ${rows(4)}`, needs.hosts('libvirt-daemon-system')),
  onDebian13(script('accept -- setup-postgres --row 1')),
  script('accept -- postgres --once', needs.peers),
  script('accept -- blackouts --blackouts 5', needs.peers),
  // A failed standby disk, growth, a repair, a new link, a power cut, an outdated copy and a split brain.
  onKernels(`volume ${rows(2, 6, 7, 10, 17, 18, 19)}`),
  // A new node, and new addresses.
  onKernels(`volume ${rows(26, 27)}`),
  onKernels(`setup-service ${rows(1, 2)}`),
  onKernels(`setup-etcd ${rows(1)}`),
  // The data that one node still has. Blank machines are rebuilt on the mock of DRBD.
  onKernels(`setup-rebuild ${rows(2)}`),
  onKernels('setup-vm'),
];

const program = (minutes, name, prerequisite) =>
  script(name, prerequisite, { minutes, phase: 'last' });
const served = (minutes, column, prerequisite) =>
  program(minutes, `accept -- served --column ${column}`, prerequisite);

/** These cover what differs between Debian 12 and 13: systemd, OpenSSH and the package manager. */
const REPEATED_FILES = /hosts\/(daemon-unit|join|units\/unit-types)\.release\./;

/**
 * The fixed tests that `npm run test:release -- --all` adds.
 *
 * @type {Step[]}
 */
export const EXTENDED_STEPS = [
  ...filesOf('extended'),
  ...FILES.filter(({ source }) => REPEATED_FILES.test(source))
    .map(testFile)
    .map(onDebian13),
  // A missed bug costs three minutes, and the step may miss a tenth of about 320.
  program(100, 'sim:mutants'),
  { ...program(3, 'test:mutation'), isolation: 'processes' }, // It installs Stryker.
  // Unlike the runs of the search, this one also detects an injected bug.
  program(3, 'accept -- power-cuts --cuts 6 --seed 1'),
  program(6, 'accept -- switch-reboots', needs.peers),
  program(13, 'accept -- guide --variant haone', needs.hosts('postgresql')),
  onDebian13(program(4, 'accept -- install')),
  program(5, 'accept -- estimates', needs.hosts()),
  program(20, 'accept -- setup-postgres', needs.hosts('postgresql')),
  program(10, 'accept -- analyze', needs.peers),
  program(6, 'accept -- agents', needs.peers),
  program(9, 'accept -- ra-test', needs.peers),
  program(4, `accept -- upgrade ${rows(5)}`, needs.kernels),
  program(2, `accept -- upgrade ${rows(6)}`, needs.hosts('redis-server')),
  program(2, `accept -- upgrade ${rows(7)}`, needs.engines),
  program(6, 'accept -- services', needs.hosts('samba')),
  program(25, 'accept -- debian-services', needs.debianServices),
  program(12, 'accept -- debian-services --settings', needs.debianServices),
  program(45, 'accept -- hot-standby', needs.hosts('nginx')),
  program(4, 'accept -- ansible', needs.ansible),
  program(15, 'accept -- rollout', needs.ansible),
  program(10, 'example:postgres', needs.peers),
  program(10, 'compare:scheduler', needs.peersAndCases),
  program(40, 'accept -- kubernetes', needs.kubernetes),
  program(10, 'example:drbd-kubernetes', needs.kubernetes),
  program(35, 'accept -- volume', needs.kernels),
  program(45, 'accept -- wiring', needs.kernels),
  program(90, 'accept -- patch', needs.kernels),
  program(12, `accept -- repository ${rows(3)}`, () => needs.release() || needs.kernels()),
  {
    name: 'the containers guide on real DRBD',
    command:
      'HOLDFAST_TEST_KERNELS=1 node tools/test-runner/main.mjs --suite release applications/compose.release',
    needs: needs.kernels,
    minutes: 12,
    phase: 'last',
  },
  program(5, 'accept -- setup-service', needs.kernels),
  program(10, 'accept -- setup-etcd', needs.kernels),
  program(24, 'accept -- setup-rebuild', needs.kernels),
  program(15, 'accept -- migration', needs.kernels),
  program(8, 'accept -- drbd-guide', needs.kernels),
  program(5, 'accept -- vm', needs.kernels),
  program(5, 'example:nfs', needs.kernels),
  served(30, 'nginx', needs.hosts('nginx')),
  served(35, 'postgres', needs.hosts('postgresql')),
  program(12, 'accept -- record', needs.hosts('postgresql')),
  served(25, 'load', needs.hosts('postgresql')),
  served(25, 'haproxy', needs.engines),
  served(60, 'mariadb --at-once 2', needs.kernels),
  served(60, 'compose --at-once 2', needs.kernels),
  served(70, 'vm --at-once 2', needs.kernels),
  served(25, 'week --at-once 2', needs.engines),
  served(15, 'timed', needs.engines),
  program(15, 'accept -- sites', needs.hosts('libvirt-daemon-system')),
  program(92, 'accept -- soak', needs.peers),
];

const turn = (minutes, name, prerequisite) => script(name, prerequisite, { minutes });
const simulation = (options) =>
  script(`sim -- ${options} --from SEED`, needs.nothing, { minutes: 2, takesMinutes: true });

/**
 * Every command has the word SEED.
 *
 * @type {Step[]}
 */
export const SEARCH_STEPS = [
  simulation('--fast --seeds 500'),
  simulation('--seeds 250'),
  simulation('--fast --exercise hot-standby --seeds 300'),
  simulation('--fast --exercise client-links --seeds 100'),
  turn(0.5, 'fuzz -- accepted --count 500 --seed SEED'),
  turn(0.5, 'fuzz -- scheduler --runs 1000 --seed SEED'),
  turn(0.5, 'fuzz -- shell --count 5000 --seed SEED'),
  turn(0.5, 'fuzz -- ring --datagrams 200000 --seed SEED'),
  turn(0.5, 'fuzz -- explain --seed SEED'),
  turn(1, 'sim:ring -- --seeds 200 --from SEED'),
  turn(1, 'sim:readiness -- --kills 200 --from SEED'),
  simulation('--fast --seeds 100 --hangs 10'),
  simulation('--fast --seeds 200 --outages 5'),
  simulation('--fast --seeds 200 --exercise blackouts'),
  simulation('--fast --seeds 250 --exercise technician'),
  simulation('--fast --seeds 30 --exercise advice'),
  simulation('--fast --seeds 50 --exercise ticket-merges'),
  simulation('--fast --seeds 50 --exercise lease-expiry'),
  simulation('--fast --seeds 50 --exercise stale-starts'),
  simulation('--fast --seeds 100 --exercise short-delays'),
  simulation('--fast --seeds 100 --exercise yielding'),
  simulation('--fast --seeds 100 --exercise disk-faults'),
  simulation('--fast --seeds 100 --exercise live-migration'),
  turn(5, 'accept -- power-cuts --cuts 20 --plant none --seed SEED'),
  turn(15, 'accept -- postgres --faults 48 --pairs 2 --seed SEED', needs.peers),
  turn(
    15,
    `accept -- postgres --faults 48 --pairs 2 --bindir ${NEWEST_POSTGRES} --seed SEED`,
    needs.newestPostgres,
  ),
  turn(15, 'accept -- blackouts --blackouts 10 --seed SEED', needs.peers),
  turn(5, 'compare:tools -- --count 2000 --seed SEED', needs.peers),
];
