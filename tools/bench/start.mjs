// `npm run bench -- start`: measures the startup time that bundling saves. Runs the bundled and the compiled programs
// alternately on one machine, and prints the medians and their ratio. Counts opened files with strace, if it is
// installed.
//
// Also compares the CPU time of `crm status` with that of `node -e 0`.
import { spawn, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { readProcessStat } from '@holdfast/base/processes';
import { runBenchmark } from '#src/check.js';
import { recordedRatios } from '#src/recorded.js';
import { ROOT } from '../build/workspaces.mjs';

const STARTS = 9;
const COMMANDS = 21;
const directory = mkdtempSync(join(tmpdir(), 'holdfast-bench-'));
const bundle = join(directory, 'bundle');
const root = join(directory, 'one');

const LAYOUTS = {
  bundled: { crm: join(bundle, 'lib/crm.js'), holdfastd: join(bundle, 'lib/holdfastd.js') },
  compiled: {
    crm: join(ROOT, 'packages/crm/dist/main.js'),
    holdfastd: join(ROOT, 'packages/daemon/dist/main.js'),
  },
};

const node = '  node {\n    ring0_addr: 127.231.15.1\n    name: one\n    nodeid: 1\n  }\n';
const conf = `totem {\n  version: 2\n  cluster_name: bench\n}\nnodelist {\n${node}}\nquorum {\n  provider: corosync_votequorum\n}\n`;

function command(program, words) {
  const startedAt = performance.now();
  const args = [program, '--root', root, ...words];
  const done = spawnSync(process.execPath, args, { encoding: 'utf8' });
  if (done.status !== 0) throw new Error(`crm ${words.join(' ')}: ${done.stderr}`);
  return performance.now() - startedAt;
}

/** Returns the total CPU time of all child processes that have exited, in milliseconds. */
function childrenCpuMs() {
  // A tick is 10 ms.
  return readProcessStat('self').childrenCpuTicks * 10;
}

function cpuMs(program, args) {
  const before = childrenCpuMs();
  const done = spawnSync(program, args, { env: { ...process.env, HOLDFAST_ROOT: root } });
  if (done.status !== 0) throw new Error(`${program} ${args.join(' ')}: ${done.stderr}`);
  return childrenCpuMs() - before;
}

/**
 * Runs both commands alternately and returns their mean CPU times, because a single run has a resolution of only 10
 * ms.
 */
function statusCpuMs() {
  let [plain, status] = [0, 0];
  for (let i = 0; i < COMMANDS; i += 1) {
    plain += cpuMs(process.execPath, ['-e', '0']);
    status += cpuMs(join(bundle, 'sbin/crm'), ['status']);
  }
  return { plain: plain / COMMANDS, status: status / COMMANDS };
}

function filesOpened(program, words) {
  const trace = join(directory, 'trace');
  const args = ['-f', '-e', 'trace=openat', '-o', trace, process.execPath, program];
  if (spawnSync('strace', [...args, '--root', root, ...words]).status !== 0) return NaN;
  // If another thread interrupts a call, strace prints its result on a separate line, without the path.
  return (readFileSync(trace, 'utf8').match(/openat.* = \d+$/gm) ?? []).length;
}

function answers() {
  return new Promise((resolve) => {
    const socket = connect(join(root, 'run/holdfast/holdfast.sock'));
    const end = (isThere) => () => {
      socket.destroy();
      resolve(isThere);
    };
    socket.once('connect', end(true)).once('error', end(false));
  });
}

/** Starts the daemon. Returns the process and the time until its socket accepted connections. */
async function startDaemon(program) {
  const startedAt = performance.now();
  const args = [program, '--root', root, '--node', 'one', '--quiet'];
  const daemon = spawn(process.execPath, args, { stdio: 'ignore' });
  while (!(await answers())) {
    if (daemon.exitCode !== null) throw new Error(`holdfastd ended with ${daemon.exitCode}`);
    await sleep(2);
  }
  return { daemon, ms: performance.now() - startedAt };
}

async function end(daemon) {
  const ended = new Promise((resolve) => daemon.once('exit', resolve));
  daemon.kill('SIGTERM');
  await ended;
}

const median = (list) => list.toSorted((a, b) => a - b)[Math.floor(list.length / 2)];

/** Prints one row of results. Runs `measure` for the two layouts alternately, so that load spikes affect both. */
async function row(name, unit, times, measure) {
  const found = { bundled: [], compiled: [] };
  for (let i = 0; i < times; i += 1)
    for (const layout of Object.keys(found)) found[layout].push(await measure(LAYOUTS[layout]));
  printRow(name, unit, median(found.bundled), median(found.compiled));
}

/** @type {(name: string, unit: string, ours: number, plain: number) => void} */
function printRow(name, unit, ours, plain) {
  const figures = `${ours.toFixed(0)} ÷ ${plain.toFixed(0)} ${unit}`;
  process.stdout.write(`${name.padEnd(36)}${figures.padEnd(20)}${(ours / plain).toFixed(2)}\n`);
}

let last;
try {
  const made = spawnSync(process.execPath, [join(ROOT, 'tools/build/bundle.mjs'), '--to', bundle]);
  if (made.status !== 0) throw new Error(String(made.stderr));
  mkdirSync(join(root, 'etc/holdfast'), { recursive: true });
  writeFileSync(join(root, 'etc/holdfast/corosync.conf'), conf);
  process.stdout.write('bundled ÷ compiled\n');
  await row('holdfastd until its socket answers', 'ms', STARTS, async ({ holdfastd }) => {
    const { daemon, ms } = await startDaemon(holdfastd);
    await end(daemon);
    return ms;
  });
  last = (await startDaemon(LAYOUTS.bundled.holdfastd)).daemon;
  await sleep(3000);
  for (const words of [['status'], ['configure', 'show']]) {
    const name = `crm ${words.join(' ')}`;
    await row(name, 'ms', COMMANDS, ({ crm }) => command(crm, words));
    await row(`${name}, files opened`, 'files', 1, ({ crm }) => filesOpened(crm, words));
  }
  const check = { recorded: recordedRatios('start'), isCheck: process.argv.includes('--check') };
  const { isPassed } = await runBenchmark(check, () => {
    const { plain, status } = statusCpuMs();
    printRow('crm status ÷ node -e 0, CPU', 'ms', status, plain);
    return { ratios: { statusCpu: status / plain } };
  });
  if (!isPassed) process.exitCode = 1;
} finally {
  if (last !== undefined) await end(last);
  rmSync(directory, { recursive: true, force: true });
}
