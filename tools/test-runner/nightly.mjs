// `npm run test:nightly`: the checks that take too long for the gate, one after the other.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { missingKubernetesHosts } from '../../test/harness/dist/kubernetes-hosts.js';
import { missingPacketFilter } from '../../test/harness/dist/namespaces.js';
import { missingSystemdHosts } from '../../test/harness/dist/systemd-hosts.js';
import { missing, NEWEST_POSTGRES } from '../../packages/base/dist-test/needs.js';
import { missingForMachines } from '../../test/dist-test/acceptance/vm/missing.js';
import { ROOT } from '../build/workspaces.mjs';
import { readArguments, refuse } from './arguments.mjs';
import { printTotals } from './report.mjs';
import { describeStep, readTestResults, runStep } from './steps.mjs';

const USAGE = 'Usage: npm run test:nightly -- [--list] [--resume] [--shard N/COUNT] [PATTERN …]';
const LOG_DIRECTORY = '.nightly';
const STEP_LIMIT = '4h';
const LOG_LINES_SHOWN = 30;

// Each of these returns the reason why a step cannot run on this host, or a false value.
const nothing = () => false;
const peers = () =>
  missing({ root: true, packages: ['corosync', 'pacemaker-cli-utils'] }) || missingPacketFilter();
const peersAndCases = () => peers() || missing({ cases: ['pacemaker'] });
const pacemaker = () => peers() || missing({ packages: ['pacemaker', 'crmsh'] });
const pacemakerLibrary = () =>
  pacemaker() || missing({ packages: ['gcc', 'pkg-config', 'pacemaker-dev'] });
const paf = () => pacemaker() || missing({ packages: ['resource-agents-paf'] });
const newestPostgres = () => peers() || missing({ packages: ['postgresql-newest'] });
const hosts =
  (...packages) =>
  () =>
    missingSystemdHosts(packages);
const rpm = () =>
  missing({ packages: ['rpm', 'rpmlint'] }) || missingSystemdHosts(['dnf', 'zypper', 'firewalld']);
const arm64 = () => missing({ packages: ['rpm'] }) || missingSystemdHosts(['rpm', 'qemu-user']);
const ansible = () =>
  missingSystemdHosts(['python3-apt']) ||
  (!existsSync('/usr/bin/ansible-playbook') && 'needs Debian packages: ansible-core');

/**
 * A new random seed is used every night. Each step below is an npm script with its arguments, and its prerequisites.
 */
const seed = Math.floor(Date.now() / 86_400_000);
const STEPS = [
  ['types', nothing],
  ['types:all', nothing],
  ['lint', nothing],
  ['format:check', nothing],
  ['sim -- --seeds 5000', nothing],
  ['sim -- --fast --seeds 1000 --hangs 10', nothing],
  ['sim -- --fast --from 5001 --seeds 10000', nothing],
  ['sim -- --fast --seeds 2000 --outages 5', nothing],
  ['sim -- --fast --seeds 2000 --exercise blackouts', nothing],
  ['sim:mutants', nothing],
  ['sim:readiness -- --kills 10000', nothing],
  ['sim:ring -- --seeds 2000', nothing],
  [`fuzz -- accepted --count 20000 --seed ${seed * 20_000}`, nothing],
  ['fuzz -- ring', nothing],
  [`fuzz -- shell --seed ${seed}`, nothing],
  ['fuzz -- scheduler --runs 10000', nothing],
  ['fuzz -- explain', nothing],
  ['compare:scheduler', peersAndCases],
  [`accept -- power-cuts --seed ${seed}`, nothing],
  ['accept -- ring', peers],
  ['accept -- arbiter', peers],
  ['accept -- switch-reboots', peers],
  ['accept -- soak', peers],
  ['accept -- analyze', peers],
  ['accept -- agents', peers],
  ['accept -- ra-test', peers],
  ['accept -- explain', peers],
  ['accept -- npm', peers],
  ['accept -- deb', hosts('lintian')],
  ['accept -- rpm', rpm],
  ['accept -- arm64', arm64],
  ['accept -- install', hosts()],
  ['accept -- estimates', hosts()],
  ['accept -- upgrade', hosts('nginx')],
  ['accept -- services', hosts('samba')],
  ['accept -- ansible', ansible],
  ['example:postgres', peers],
  [`accept -- postgres --pairs 2 --seed ${seed}`, peers],
  [`accept -- postgres --pairs 2 --seed ${seed} --bindir ${NEWEST_POSTGRES}`, newestPostgres],
  [`accept -- blackouts --seed ${seed}`, peers],
  ['accept -- setup-postgres', hosts('postgresql')],
  ['example:drbd-kubernetes', missingKubernetesHosts],
  ['accept -- kubernetes', missingKubernetesHosts],
  ['example:nfs', missingForMachines],
  ['accept -- vm', missingForMachines],
  ['accept -- volume', missingForMachines],
  ['accept -- package', missingForMachines],
  ['accept -- setup-service', missingForMachines],
  ['accept -- setup-etcd', missingForMachines],
  ['bench -- start --check', nothing],
  ['bench -- scheduler --check', peers],
  ['bench -- forecast --check', nothing],
  ['bench -- arbiter --check', peers],
  ['bench -- ring --check', peers],
  ['bench -- runtime --check', pacemaker],
  ['bench -- failover --check', pacemaker],
  ['bench -- cib --check', pacemakerLibrary],
  ['bench -- postgres --check --rounds 1', paf],
  ['bench -- kubernetes --check', missingKubernetesHosts],
].map(([name, needs]) => ({
  name,
  needs,
  command: ['npm', 'run', '--silent', ...name.split(' ')],
}));
STEPS.unshift(
  {
    name: 'tests (*.release.test.ts)',
    needs: nothing,
    command: [process.execPath, 'tools/test-runner/main.mjs', '--suite', 'release'],
  },
  {
    name: 'Debian 13 (test/system/hosts)',
    needs: () => missingSystemdHosts([], 'trixie'),
    command: [
      ...['env', 'HOLDFAST_TEST_DEBIAN=trixie', process.execPath, 'tools/test-runner/main.mjs'],
      ...['--suite', 'system', '--suite', 'release', 'test/system/hosts/'],
    ],
  },
);

/** Returns a name such as `accept-ring`, which does not depend on the night's seed. */
function keyOf(step) {
  const stable = step.replace(/--seed \d+/, '').replace(NEWEST_POSTGRES, 'newest');
  return stable.match(/\w+/g).join('-');
}

const resultPath = (step) => join(ROOT, LOG_DIRECTORY, `${keyOf(step)}.json`);
const lastResult = (step) => readTestResults(resultPath(step))[0];
const commit = spawnSync('git', ['describe', '--always', '--dirty'], {
  cwd: ROOT,
  encoding: 'utf8',
}).stdout?.trim();
const isCommitted = Boolean(commit) && !commit.endsWith('-dirty');

const print = (text) => process.stdout.write(`${text}\n`);

const OPTIONS = {
  list: { type: 'boolean' },
  resume: { type: 'boolean' },
  shard: { type: 'string', default: '1/1' },
};

const { values: options, positionals: patterns } = readArguments(OPTIONS, USAGE);
for (const pattern of patterns.filter((each) => !STEPS.some(({ name }) => name.includes(each))))
  refuse(`No step has "${pattern}" in its name. To list the steps: npm run test:nightly -- --list`);
const [shard, shardCount] = (/^(\d+)\/(\d+)$/.exec(options.shard) ?? []).slice(1).map(Number);
if (!(shard >= 1 && shard <= shardCount))
  refuse(`--shard: expected N/COUNT with N from 1 to COUNT, such as 2/8, found "${options.shard}"`);
const steps = STEPS.filter(
  ({ name }) => patterns.length === 0 || patterns.some((each) => name.includes(each)),
).filter((_step, index) => index % shardCount === shard - 1);
if (options.list) {
  for (const { name, needs } of steps) {
    const last = lastResult(name);
    const state = last
      ? `${describeStep(last)} (${last.commit})`
      : `${'not run'.padEnd(18)}${name}`;
    print(`${state}  ${needs() || ''}`.trimEnd());
  }
  process.exit(0);
}

mkdirSync(join(ROOT, LOG_DIRECTORY), { recursive: true });
const results = [];
for (const [index, { name, needs, command }] of steps.entries()) {
  const position = `[${index + 1}/${steps.length}]`;
  const reason = needs();
  if (reason) {
    print(`${position} skipped ${name}: ${reason}`);
    results.push({ passed: 0, failed: 0, skipped: [{ name, reason }] });
    continue;
  }
  const last = options.resume && isCommitted ? lastResult(name) : undefined;
  if (last?.isPassed && last.commit === commit) {
    print(`${position} ${describeStep(last)} (earlier run)`);
    results.push({ passed: 1, failed: 0, skipped: [] });
    continue;
  }
  const log = join(LOG_DIRECTORY, `${keyOf(name)}.log`);
  print(`${position} running ${name} (log: ${log})`);
  const limited = ['timeout', '--kill-after=1m', STEP_LIMIT, ...command];
  const step = await runStep(name, limited, openSync(join(ROOT, log), 'w'));
  writeFileSync(resultPath(name), JSON.stringify([{ ...step, commit }]));
  print(`${position} ${describeStep(step)}`);
  if (!step.isPassed)
    print(readFileSync(join(ROOT, log), 'utf8').split('\n').slice(-LOG_LINES_SHOWN).join('\n'));
  results.push({ passed: Number(step.isPassed), failed: Number(!step.isPassed), skipped: [] });
}
process.exitCode = printTotals(results) ? 0 : 1;
