// `npm run bench -- all`: runs every benchmark whose prerequisites are present, and prints a summary.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import { runTool } from '@holdfast/harness/command.js';
import { missingEngines } from '@holdfast/harness/engines.js';
import { missingKubernetesHosts } from '@holdfast/harness/kubernetes-hosts.js';
import { missingNamespaces, missingPacketFilter } from '@holdfast/harness/namespaces.js';
import { missingKernelHosts, missingSystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { CHECK_HELP } from '#src/check.js';
import { FOR_POSTGRES } from '#src/postgres/cluster.js';
import { findCorosync } from '#src/ring/corosync.js';
import * as peers from '#src/runtime/peers.js';
import { hasReference } from '#src/scheduler/measure.js';
import { ROOT } from '../build/workspaces.mjs';
import { PROGRAM_GROUPS } from '../programs.mjs';

const BENCHMARKS = Object.entries(PROGRAM_GROUPS.bench.programs).filter(([name]) => name !== 'all');
const NAMES = BENCHMARKS.map(([name]) => name);
const LONG = ['kubernetes', 'migration', 'postgres', 'replication'];

const USAGE = `npm run bench -- all [--check] [--full] [--only LIST] [--list]

The default takes about an hour on two cores.

  --check      ${CHECK_HELP}
  --full       measure all rows, and add the long benchmarks: ${LONG.join(', ')}
  --only LIST  a comma-separated list of benchmarks: ${NAMES.join(', ')}
  --list       list the benchmarks and their missing prerequisites, and run nothing
`;

/** @param {Record<string, string>} packages The packages that are needed besides Pacemaker. */
function missingForPairs(packages) {
  const all = { ...peers.FOR_EVERY_PAIR, ...peers.FOR_PACEMAKER, ...packages };
  return peers.missingPeers(all) ?? missingNamespaces();
}

/**
 * Each function returns the reason why a benchmark cannot run on this host, or a false value.
 * @type {Record<string, (isCheck: boolean) => string | false | undefined>}
 */
const PREREQUISITES = {
  arbiter: () => missing({ packages: ['corosync-qnetd'] }),
  cib: () => missingForPairs(peers.FOR_CIB_WRITER),
  commands: () => missingSystemdHosts(['postgresql']),
  failover: () =>
    missingForPairs({ ...peers.FOR_FAILOVER, ...FOR_POSTGRES }) ?? missingPacketFilter(),
  files: () => missingSystemdHosts(),
  idle: () => missingForPairs(FOR_POSTGRES),
  keepalived: () => missingSystemdHosts(['nginx', 'keepalived']),
  kubernetes: () => missingKubernetesHosts(),
  migration: () => missingEngines(),
  patroni: () => missingSystemdHosts(['patroni']),
  postgres: () => missingForPairs(FOR_POSTGRES),
  replication: () => missingKernelHosts(),
  ring: () => {
    const corosync = findCorosync();
    if ('missing' in corosync) return corosync.missing;
    return missingNamespaces() ?? missing({ packages: ['gcc'] });
  },
  runtime: () => missingForPairs({}),
  scheduler: (isCheck) =>
    isCheck && !hasReference() && 'needs crm_simulate and time (npm run setup:peers)',
};

/** The pairs of all rows boot at once, which overloads two cores. */
const FAILOVER_ROWS = ['verified', 'short-timers', 'hang', 'service', 'move', 'daemon'];
const ONE_ROUND = ['--rounds', '1'];

/**
 * The options of each benchmark by default, and with --full.
 * @type {Record<string, { short?: string[], full?: string[] }>}
 */
const ARGUMENTS = {
  cib: { short: [...ONE_ROUND, '--only', 'load,writers'] },
  failover: { short: [...ONE_ROUND, ...FAILOVER_ROWS.flatMap((row) => ['--row', row])] },
  files: { short: ONE_ROUND },
  idle: { short: ONE_ROUND },
  keepalived: { short: ONE_ROUND, full: ONE_ROUND },
  postgres: { short: ONE_ROUND, full: ONE_ROUND },
  runtime: { short: [...ONE_ROUND, '--only', 'load,monitors'] },
  scheduler: { short: ['--quick', '--largest', '1000'], full: ['--quick'] },
};

/** @type {import('node:child_process').ChildProcess | undefined} */
let child;
let isInterrupted = false;
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
  process.on(signal, () => {
    isInterrupted = true;
    child?.kill('SIGTERM');
  });

/**
 * Runs one benchmark, and returns true if it succeeded.
 * @param {string} path
 * @param {string[]} args
 */
async function run(path, args) {
  child = spawn(process.execPath, [join(ROOT, path), ...args], { cwd: ROOT, stdio: 'inherit' });
  const [code] = await once(child, 'exit');
  return code === 0;
}

await runTool(
  USAGE,
  { '--check': 'flag', '--full': 'flag', '--only': 'text', '--list': 'flag' },
  async (options) => {
    const only = options.text('--only')?.split(',') ?? NAMES;
    const unknown = only.find((name) => !NAMES.includes(name));
    if (unknown !== undefined) {
      process.stderr.write(`--only ${unknown}: expected one or more of ${NAMES.join(', ')}\n`);
      return false;
    }
    const isCheck = options.has('--check');
    const omitted = options.has('--full') || options.has('--only') ? [] : LONG;
    let summary = '';
    let hasFailed = false;
    for (const [name, [path]] of BENCHMARKS.filter(([each]) => only.includes(each))) {
      const obstacle = omitted.includes(name) ? 'needs --full' : PREREQUISITES[name]?.(isCheck);
      const reason = isInterrupted ? 'interrupted' : obstacle;
      let result = reason ? `skipped: ${reason}` : 'can run';
      if (!reason && !options.has('--list')) {
        const own = ARGUMENTS[name]?.[options.has('--full') ? 'full' : 'short'] ?? [];
        const args = [...own, ...(isCheck ? ['--check'] : [])];
        process.stdout.write(`\n== npm run bench -- ${[name, ...args].join(' ')}\n`);
        const startedAt = performance.now();
        const isPassed = await run(path, args);
        const seconds = Math.round((performance.now() - startedAt) / 1000);
        const success = isCheck ? 'passed' : 'measured';
        result = `${isPassed ? success : 'FAILED'} in ${seconds} s`;
        hasFailed ||= !isPassed;
      }
      summary += `${name.padEnd(12)}${result}\n`;
    }
    process.stdout.write(
      `\n== Summary, after ${Math.round(process.uptime() / 60)} minutes\n${summary}`,
    );
    return !hasFailed && !isInterrupted;
  },
);
