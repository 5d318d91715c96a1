/** Measures one input with the Holdfast scheduler and with `crm_simulate`, each in a separate process. */
import { spawnSync } from 'node:child_process';
import { DAEMON_MALLOC_TUNABLES } from '@holdfast/base/installation';
import { RING_GC_FLAG } from '@holdfast/ring-thread';
import { DAEMON_THREAD_HEAP_FLAG, SCHEDULER_MEMORY } from '@holdfast/daemon/scheduler-worker.js';

export type Measured = {
  readonly wallMs: number;
  readonly cpuMs: number;
  readonly peakMb: number;
};

/** Timeout for one run, in milliseconds. */
const RUN_MS_MAX = 600_000;

const { maxOldGenerationSizeMb, maxYoungGenerationSizeMb } = SCHEDULER_MEMORY;
/**
 * Node.js flags that reproduce the conditions of the daemon's scheduler: the same memory limits (the young generation
 * is three semi-spaces), and the garbage collector settings that apply to the whole process.
 */
const DAEMON_FLAGS = [
  RING_GC_FLAG,
  DAEMON_THREAD_HEAP_FLAG,
  `--max-old-space-size=${maxOldGenerationSizeMb}`,
  `--max-semi-space-size=${maxYoungGenerationSizeMb / 3}`,
];

/** Runs `child-main.js` on the file and returns the medians of its runs after warm-up. */
export function measureEngine(child: string, file: string, runs: number): Measured {
  const done = spawnSync(process.execPath, [...DAEMON_FLAGS, child, file, String(runs)], {
    env: { GLIBC_TUNABLES: DAEMON_MALLOC_TUNABLES, ...process.env },
    encoding: 'utf8',
    timeout: RUN_MS_MAX,
  });
  if (done.status !== 0) throw new Error(`the calculation failed: ${done.stderr}`);
  return JSON.parse(done.stdout) as Measured;
}

export function hasReference(): boolean {
  return ['crm_simulate', '/usr/bin/time'].every(
    (program) => spawnSync(program, ['--version']).error === undefined,
  );
}

/** Runs `crm_simulate` once under `time`. Returns undefined if either program is missing or the run fails. */
export function measureReference(file: string): Measured | undefined {
  const startedAt = performance.now();
  const done = spawnSync(
    '/usr/bin/time',
    ['-f', '%U %S %M', 'crm_simulate', '-x', file, '-R', '-Q'],
    { stdio: ['ignore', 'ignore', 'pipe'], encoding: 'utf8', timeout: RUN_MS_MAX },
  );
  const wallMs = performance.now() - startedAt;
  if (done.status !== 0) return undefined;
  const [user = Number.NaN, system = Number.NaN, kb = Number.NaN] = (
    done.stderr.trim().split('\n').at(-1) ?? ''
  )
    .split(' ')
    .map(Number);
  if (Number.isNaN(user + system + kb)) return undefined;
  return { wallMs, cpuMs: (user + system) * 1000, peakMb: kb / 1024 };
}
