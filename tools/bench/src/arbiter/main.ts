/**
 * Entry point of `npm run bench -- arbiter`. Measures memory use and decision latency with many clusters, and compares
 * them with corosync-qnetd in the same run.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { missing, PEERS } from '@holdfast/base/test/needs.js';
import { findFreePort, startQnetd } from '@holdfast/qdevice/test/support/qnetd-peer.js';
import { COUNT, runTool } from '@holdfast/harness/command.js';
import { CHECK_HELP, type Findings, runBenchmark } from '../check.ts';
import { recordedRatios } from '../recorded.ts';
import { bundledHoldfastCommand } from '../runtime/installation.ts';
import { BenchmarkedPairs } from './clusters.ts';

/** The size for which the ratios are recorded. */
const CLUSTERS = 200;
const ROUNDS = 7;

const USAGE = `npm run bench -- arbiter [--check] [--clusters ${CLUSTERS}]

  --check       ${CHECK_HELP}
  --clusters N  the number of two-node clusters that share the arbitrator
`;

type Measured = {
  readonly memoryMb: number;
  /**
   * Median decision time when a single cluster splits. `allMs` is the decision time when all clusters split at once.
   */
  readonly medianMs: number;
  readonly allMs: number;
};

/**
 * Returns the resident memory in MB. Shared pages are included because the arbitrator is the only Node.js process on a
 * dedicated host.
 */
function residentMb(pid: number | undefined): number {
  const status = readFileSync(`/proc/${pid ?? 'self'}/status`, 'utf8');
  return Number(/^VmRSS:\s+(\d+) kB/m.exec(status)?.[1]) / 1024;
}

function median(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? NaN;
}

/** A server under test and its connected clusters. */
type Contestant = {
  readonly name: string;
  readonly pid: number | undefined;
  readonly pairs: BenchmarkedPairs;
  readonly stop: () => Promise<void>;
  readonly single: number[];
  readonly all: number[];
};

async function startOurs(
  command: string,
  count: number,
  tls: 'off' | 'required',
): Promise<Contestant> {
  const directory = mkdtempSync(join(tmpdir(), 'hf-bench-arbiter-'));
  const port = await findFreePort();
  const places = ['--folder', directory, '--socket', join(directory, 'status.sock')];
  const words = ['arbiter', '--port', String(port), '--listen', '127.0.0.1', ...places];
  const server = spawn(command, [...words, '--tls', tls], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  await once(server.stdout, 'data');
  const certificateOf = tls === 'off' ? undefined : await certificatesIn(directory);
  return {
    name: tls === 'off' ? 'holdfast arbiter' : 'holdfast arbiter with TLS',
    pid: server.pid,
    pairs: await BenchmarkedPairs.connect(port, count, certificateOf),
    stop: async () => {
      server.kill();
      await once(server, 'exit');
      rmSync(directory, { recursive: true, force: true });
    },
    single: [],
    all: [],
  };
}

async function startTheirs(count: number): Promise<Contestant> {
  const { port, pid, stop } = await startQnetd(`${PEERS}/usr/bin/corosync-qnetd`);
  const pairs = await BenchmarkedPairs.connect(port, count);
  return { name: 'corosync-qnetd', pid, pairs, stop, single: [], all: [] };
}

/** Measures the servers in turn within each round, so that background load on the host affects them equally. */
async function runRounds(contestants: readonly Contestant[]): Promise<void> {
  for (const { pairs } of contestants) await pairs.heal();
  for (let round = 0; round < ROUNDS; round++) {
    for (const { pairs, single, all } of contestants) {
      single.push(...(await pairs.splitOneByOne()));
      await pairs.heal();
      all.push(await pairs.splitAll());
      await pairs.heal();
    }
  }
}

async function certificatesIn(directory: string): Promise<(cluster: string) => string> {
  const place = new URL('../../../../packages/arbiter/dist/certificate-set.js', import.meta.url)
    .href;
  const { makeClusterCertificate } = (await import(place)) as {
    makeClusterCertificate: (directory: string, cluster: string) => string;
  };
  return (cluster) => makeClusterCertificate(directory, cluster);
}

function measured({ pid, single, all }: Contestant): Measured {
  return { memoryMb: residentMb(pid), medianMs: median(single), allMs: median(all) };
}

function line(name: string, { memoryMb, medianMs, allMs }: Measured): string {
  const values = [
    `${memoryMb.toFixed(0)} MB`,
    `${medianMs.toFixed(2)} ms`,
    `${allMs.toFixed(0)} ms`,
  ];
  return [name.padEnd(28), ...values.map((value) => value.padStart(12))].join('');
}

/** corosync-qnetd runs without TLS here, so its times are compared only with those of the arbitrator without TLS. */
function ratiosOf(theirs: Measured, plain: Measured, secured: Measured): Findings['ratios'] {
  return {
    memory: plain.memoryMb / theirs.memoryMb,
    memoryWithTls: secured.memoryMb / theirs.memoryMb,
    oneSplit: plain.medianMs / theirs.medianMs,
    allSplit: plain.allMs / theirs.allMs,
  };
}

async function compareServers(count: number): Promise<Findings> {
  const command = bundledHoldfastCommand();
  const theirs = await startTheirs(count);
  const plain = await startOurs(command, count, 'off');
  const secured = await startOurs(command, count, 'required');
  const all = [theirs, plain, secured];
  await runRounds(all);
  process.stdout.write(`${`${count} pairs`.padEnd(28)}      memory   one splits   all split\n`);
  for (const each of all) process.stdout.write(`${line(each.name, measured(each))}\n`);
  const ratios = ratiosOf(measured(theirs), measured(plain), measured(secured));
  for (const { pairs, stop } of all) {
    pairs.close();
    await stop();
  }
  return { ratios: count === CLUSTERS ? ratios : {} };
}

await runTool(USAGE, { '--check': 'flag', '--clusters': COUNT }, async (words) => {
  const lacking = missing({ packages: ['corosync-qnetd'] });
  if (lacking !== false) {
    process.stderr.write(`${lacking}\n`);
    return false;
  }
  const count = words.number('--clusters') ?? CLUSTERS;
  const check = { recorded: recordedRatios('arbiter'), isCheck: words.has('--check') };
  return (await runBenchmark(check, () => compareServers(count))).isPassed;
});
