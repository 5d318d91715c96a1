// Measures the CPU usage of one test, and of the whole machine.
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { join } from 'node:path';

/**
 * Creates a cgroup, or returns undefined if that is not permitted. The times in /proc omit every process that ends with
 * its PID namespace, such as all those of a simulated host. `prefix` runs a command in the cgroup. `finish` removes the
 * cgroup and returns its CPU time in ms.
 *
 * @returns {{ prefix: string[], finish: () => number } | undefined}
 */
export function createCpuMeter() {
  const [, mount] = /^\S+ (\S+) cgroup2 /m.exec(readFileSync('/proc/mounts', 'utf8')) ?? [];
  const [, own] = /^0::(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8')) ?? [];
  if (mount === undefined || own === undefined) return undefined;
  let group;
  try {
    group = mkdtempSync(join(mount, own, 'holdfast-test-'));
    chmodSync(group, 0o755);
  } catch {
    return undefined;
  }
  return {
    prefix: ['sh', '-c', 'echo 0 >"$0/cgroup.procs"; exec "$@"', group],
    finish: () => {
      const [, usage] = /^usage_usec (\d+)/m.exec(readFileSync(join(group, 'cpu.stat'), 'utf8'));
      spawnSync('find', [group, '-type', 'd', '-delete']);
      return Number(usage) / 1000;
    },
  };
}

/** @returns {() => number} A function that returns the average number of idle cores since this call. */
export function watchIdleCores() {
  const idleMs = () => cpus().reduce((sum, { times }) => sum + times.idle, 0);
  const [before, startedAt] = [idleMs(), performance.now()];
  return () => (idleMs() - before) / (performance.now() - startedAt);
}
