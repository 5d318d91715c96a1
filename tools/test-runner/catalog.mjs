// The steps of the release check and of the search. docs/internals/testing.md explains which belongs where.
import { NEWEST_POSTGRES } from '../../packages/base/dist-test/needs.js';
import { durationOf } from './durations.mjs';
import { findTestFiles } from './files.mjs';
import * as needs from './prerequisites.mjs';

/**
 * @typedef {object} Step
 * @property {string} name
 * @property {string} command A shell command. The search replaces the word SEED.
 * @property {import('./prerequisites.mjs').Prerequisite} needs
 * @property {import('./processes.mjs').Isolation} [isolation] The default is `full`, which has no network access.
 * @property {object} [file] The test file that the command runs.
 * @property {'first' | 'last'} [alone] In the release check, the step runs by itself before or after the queue.
 * @property {number} [minutes] In the search, the estimated duration on two cores.
 * @property {boolean} [takesMinutes] In the search, the command can be shortened with --minutes.
 */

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
  minutes: durationOf(file.source, file.suite).seconds / 60,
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
const rows = (...numbers) => numbers.map((number) => `--row ${number}`).join(' ');
const OLDEST_NODE = 'node tools/build/runtime-path.mjs tools/test-runner/oldest-runtime.json';

/** @returns {Step} */
const onOldestNode = (step) => ({
  ...step,
  name: `oldest Node.js: ${step.name}`,
  command: `oldest=$(${OLDEST_NODE}) && PATH=$oldest:$PATH ${step.command}`,
  isolation: 'processes',
});

/** Downloads and builds what several steps share. They run without network access. */
export const PREPARATION = {
  name: 'earlier releases and the arm64 runtime',
  command: [
    'node test/dist-test/compatibility/build-releases-main.js',
    `node --input-type=module -e "(await import('./tools/build/runtime.mjs')).fetchRuntime('arm64')"`,
  ].join(' && '),
  needs: needs.root,
  isolation: 'processes',
};

/** @type {Step[]} */
export const RELEASE_STEPS = [
  {
    name: 'gate (types, lint, format:check, layers, test, test:system)',
    command: 'bash .ci/run',
    ...{ needs: needs.root, isolation: 'processes', alone: 'first' },
  },
  onOldestNode(script('test', needs.nothing, { alone: 'first' })),
  // Its flood saturates a core, and its members have short timeouts.
  script('accept -- ring', needs.peers, { alone: 'first' }),
  // It compares the times in explanations with the timeouts.
  script('accept -- explain', needs.peers, { alone: 'first' }),
  ...filesOf('release'),
  {
    // A program, its configuration, its port, the network, a constraint, the fence device, and a harmless difference.
    name: 'one readiness condition of each kind',
    command:
      'ROWS=H02,H08,H10,H18,H24,H31,OK05 node tools/test-runner/main.mjs --suite search readiness/conditions',
    needs: needs.hosts('resource-agents'),
  },
  script('sim:readiness -- --kills 100'),
  script('accept -- arbiter', needs.peers),
  script('accept -- switch-reboots --outages 8', needs.peers),
  script('accept -- npm', needs.peers, { isolation: 'processes' }),
  script('accept -- deb', needs.hosts('lintian')),
  script('accept -- rpm', needs.rpm),
  script('accept -- arm64', needs.arm64),
  script('accept -- upgrade', needs.hosts('nginx')),
  script('accept -- install', needs.hosts()),
  script('accept -- guide', needs.hosts('postgresql')),
  // PostgreSQL: hang of the standby, and client cable.
  script(`accept -- served ${rows(30, 33)}`, needs.hosts('postgresql')),
  // Beside a control: an exiting worker, a password, and a frozen application that shares a volume.
  script(`accept -- served ${rows(163, 165, 185)} --at-once 1`, needs.engines),
  // Compose: hang, after which the node returns.
  script(`accept -- served ${rows(106)}`, needs.engines),
  // A virtual machine: power loss and reboot of its host.
  script(`accept -- served ${rows(130, 134)}`, needs.engines),
  // libvirt. The guide has BMCs with a watchdog level.
  script(`accept -- sites ${rows(4)}`, needs.hosts('libvirt-daemon-system')),
  onDebian13(script('accept -- install')),
  onDebian13(script('accept -- setup-postgres --row 1')),
  script('accept -- postgres --once', needs.peers),
  script('accept -- blackouts --blackouts 5', needs.peers),
  // The virtual machines have a higher CPU priority, and would starve other tests.
  script(`accept -- volume ${rows(1, 2, 3)}`, needs.machines, { alone: 'last' }),
];

const turn = (minutes, name, prerequisite) => script(name, prerequisite, { minutes });
const simulation = (options) =>
  script(`sim -- ${options} --from SEED`, needs.nothing, { minutes: 2, takesMinutes: true });

/** @type {Step[]} */
export const SEARCH_STEPS = [
  simulation('--fast --seeds 500'),
  simulation('--seeds 250'),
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
  simulation('--fast --seeds 50 --exercise ticket-merges'),
  simulation('--fast --seeds 50 --exercise lease-expiry'),
  simulation('--fast --seeds 50 --exercise lone-starts'),
  simulation('--fast --seeds 100 --exercise short-delays'),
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
  // The remaining steps have no seed. Most of them vary through the timing of real programs.
  turn(4, 'sim:mutants'),
  // Unlike the longer run, this one also detects an injected bug.
  turn(3, 'accept -- power-cuts --cuts 6 --seed 1'),
  turn(6, 'accept -- switch-reboots', needs.peers),
  turn(5, 'accept -- estimates', needs.hosts()),
  turn(10, `accept -- setup-postgres ${rows(1, 5, 7, 8)}`, needs.hosts('postgresql')),
  turn(10, `accept -- setup-postgres ${rows(2, 3, 4, 6)}`, needs.hosts('postgresql')),
  turn(10, 'accept -- analyze', needs.peers),
  turn(6, 'accept -- agents', needs.peers),
  turn(9, 'accept -- ra-test', needs.peers),
  turn(6, 'accept -- services', needs.hosts('samba')),
  turn(4, 'accept -- ansible', needs.ansible),
  turn(15, 'accept -- rollout', needs.ansible),
  turn(10, 'example:postgres', needs.peers),
  turn(10, 'compare:scheduler', needs.peersAndCases),
  turn(40, 'accept -- kubernetes', needs.kubernetes),
  turn(10, 'example:drbd-kubernetes', needs.kubernetes),
  turn(25, `accept -- volume ${rows(1, 4, 8)}`, needs.machines),
  turn(25, `accept -- volume ${rows(1, 5, 6, 7)}`, needs.machines),
  turn(20, `accept -- volume ${rows(1, 9, 10)}`, needs.machines),
  turn(25, 'accept -- vm', needs.machines),
  turn(25, 'accept -- package', needs.machines),
  turn(25, 'accept -- setup-service', needs.machines),
  turn(25, 'accept -- setup-etcd', needs.machines),
  turn(90, 'accept -- disks', needs.machines),
  turn(60, 'accept -- migration', needs.machines),
  turn(15, 'example:nfs', needs.machines),
  onOldestNode(turn(20, 'test:system', needs.hosts())),
  turn(30, 'accept -- served --column nginx', needs.hosts('nginx')),
  turn(35, 'accept -- served --column postgres', needs.hosts('postgresql')),
  turn(25, 'accept -- served --column load', needs.hosts('postgresql')),
  turn(25, 'accept -- served --column haproxy', needs.engines),
  turn(35, 'accept -- served --column mariadb', needs.engines),
  turn(35, 'accept -- served --column compose', needs.engines),
  turn(35, 'accept -- served --column vm', needs.engines),
  turn(25, 'accept -- served --column week --at-once 2', needs.engines),
  turn(15, 'accept -- served --column timed', needs.engines),
  turn(15, 'accept -- sites', needs.hosts('libvirt-daemon-system')),
  turn(92, 'accept -- soak', needs.peers),
  ...filesOf('search'),
  ...FILES.filter(({ source }) => source.startsWith('test/system/hosts/')).map((file) =>
    onDebian13(testFile(file)),
  ),
];
