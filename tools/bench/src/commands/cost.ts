/** Measures the CPU time that a command causes in all processes of the hosts. */
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicNow } from '@holdfast/base';
import type { SystemdHost, SystemdHosts } from '@holdfast/harness/systemd-hosts.js';

export type Cost = { readonly cpuSeconds: number; readonly seconds: number };

/** Sets `used` to the microseconds of the host's control group, without starting a process. */
const READ_USAGE = 'read -r _ used </sys/fs/cgroup/cpu.stat';
/** One survey of the units. */
const IDLE_MS = 15_000;
/** The tests and the forecast that follow a change take a while, and would make every command look cheaper. */
const IDLE_WINDOWS = 3;

async function costOf(hosts: SystemdHosts, act: () => Promise<unknown>): Promise<Cost> {
  const usedSeconds = async (): Promise<number> => {
    const used = await hosts.each((host) => host.must(`${READ_USAGE}; echo $used`));
    return used.reduce((sum, each) => sum + Number(each) / 1e6, 0);
  };
  const [before, fromMs] = [await usedSeconds(), monotonicNow()];
  await act();
  return { cpuSeconds: (await usedSeconds()) - before, seconds: (monotonicNow() - fromMs) / 1000 };
}

/** Returns a function that measures a command on the first host, without the share of the idle pair. */
export async function openCostMeter(
  hosts: SystemdHosts,
): Promise<(command: string) => Promise<Cost>> {
  let idleShare = Infinity;
  for (let window = 0; window < IDLE_WINDOWS; window += 1) {
    const { cpuSeconds, seconds } = await costOf(hosts, () => sleep(IDLE_MS));
    idleShare = Math.min(idleShare, cpuSeconds / seconds);
  }
  console.log(`the idle pair uses ${(100 * idleShare).toFixed(1)}% of a core, which is subtracted`);
  return async (command) => {
    const { cpuSeconds, seconds } = await costOf(hosts, () => hosts.one.must(command));
    return { cpuSeconds: cpuSeconds - seconds * idleShare, seconds };
  };
}

/** Returns the host's CPU time in milliseconds for each call of a short command, including any other work meanwhile. */
export async function cpuMsOfCalls(
  host: SystemdHost,
  command: string,
  count: number,
): Promise<readonly number[]> {
  const lines = await host.must(`for i in $(seq ${count}); do
    ${READ_USAGE}; before=$used; ${command} >/dev/null; ${READ_USAGE}; echo $((used - before)); done`);
  return lines
    .trim()
    .split('\n')
    .map((line) => Number(line) / 1000);
}
