/**
 * Runs a client that writes 1, 2, 3 … and waits for each acknowledgment. Measures how long writes were unavailable,
 * and which ones are missing at the end.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { monotonicNow } from '@holdfast/base';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { MACHINE_WAIT } from '@holdfast/harness/machines.js';

export type MeasuredFault = {
  readonly fault: string;
  /** Longest gap between two acknowledged writes, from just before the fault until recovery. */
  readonly outageMs: number;
};

export type ExampleResult = {
  readonly faults: readonly MeasuredFault[];
  /** Number of writes acknowledged to the client. */
  readonly acknowledged: number;
  /** Acknowledged writes that are missing. */
  readonly lost: readonly number[];
};

export type MeasuredWrites = {
  /**
   * Measures the outage caused by one fault. `happen` injects the fault and resolves when the cluster has recovered.
   */
  readonly measure: (fault: string, happen: () => Promise<unknown>) => Promise<void>;
  /** Waits until `count` more writes have been acknowledged. */
  readonly untilWritten: (count: number) => Promise<void>;
  /** Stops the client and compares the acknowledged numbers with the stored ones. */
  readonly compare: (readAll: () => Promise<readonly number[]>) => Promise<ExampleResult>;
  readonly stop: () => Promise<void>;
};

/** Starts the command `client`, which must print each number once it is acknowledged and run until it is killed. */
export function startMeasuredWrites(
  client: readonly string[],
  wait: Parameters<typeof eventuallyValue>[3] = MACHINE_WAIT,
): MeasuredWrites {
  const [program = '', ...words] = client;
  const child = spawn(program, words, { stdio: ['ignore', 'pipe', 'inherit'] });
  const numbers: number[] = [];
  const timesMs: number[] = [];
  const faults: MeasuredFault[] = [];
  createInterface({ input: child.stdout }).on('line', (line) => {
    numbers.push(Number(line));
    timesMs.push(monotonicNow());
  });
  const nextWrite = async (when: string): Promise<void> => {
    const count = numbers.length;
    await eventuallyValue(
      `a write is taken ${when}`,
      () => numbers,
      (seen) => seen.length > count,
      wait,
    );
  };
  const stop = async (): Promise<void> => {
    if (child.exitCode !== null || child.signalCode !== null) return;
    const ended = once(child, 'close');
    // In another PID namespace, the client is a child of nsenter. It would survive, and keep the pipe open.
    spawnSync('pkill', ['-KILL', '--parent', String(child.pid)]);
    child.kill('SIGKILL');
    await ended;
  };
  return {
    measure: async (fault, happen) => {
      await nextWrite(`before this: ${fault}`);
      const from = timesMs.length - 1;
      await happen();
      await nextWrite(`after this: ${fault}`);
      faults.push({ fault, outageMs: longestPause(timesMs.slice(from)) });
    },
    untilWritten: async (count) => {
      const wanted = numbers.length + count;
      while (numbers.length < wanted) await nextWrite(`after ${numbers.length} of ${wanted}`);
    },
    compare: async (readAll) => {
      await stop();
      const there = new Set(await readAll());
      const lost = numbers.filter((number) => !there.has(number));
      return { faults, acknowledged: numbers.length, lost };
    },
    stop,
  };
}

function longestPause(timesMs: readonly number[]): number {
  const pauses = timesMs.slice(1).map((atMs, index) => atMs - (timesMs[index] ?? atMs));
  return Math.round(Math.max(0, ...pauses));
}
