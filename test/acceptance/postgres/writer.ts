/** A client that inserts unique numbers, one per transaction, and records every commit that is acknowledged. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicNow } from '@holdfast/base';

export type Commit = { readonly number: number; readonly startedMs: number; readonly atMs: number };

export type WriterOptions = {
  /** Runs psql, connected to the server. */
  readonly psql: readonly string[];
  readonly firstNumber: number;
  readonly pauseMs: number;
  /** A dead host does not close its connections, so a silent one is replaced after this time. */
  readonly timeoutMs: number;
  readonly reconnectMs: number;
};

export type Writer = { readonly commits: readonly Commit[]; readonly stop: () => Promise<void> };

export const PSQL_OPTIONS = ['-X', '-A', '-t', '-q', '-w', '--set=ON_ERROR_STOP=1'];
const STANDBY_PAUSE_MS = 200;

export function startWriter(options: WriterOptions): Writer {
  const [program = '', ...words] = options.psql;
  const commits: Commit[] = [];
  let number = options.firstNumber;
  let isStopped = false;
  let disconnect = (): void => undefined;
  const writeWhileConnected = async (): Promise<void> => {
    const psql = spawn(program, [...words, ...PSQL_OPTIONS], { stdio: ['pipe', 'pipe', 'ignore'] });
    psql.stdin.on('error', () => undefined);
    disconnect = () => psql.kill('SIGKILL');
    let timer: NodeJS.Timeout | undefined;
    let startedMs = 0;
    const write = (): void => {
      number += 1;
      startedMs = monotonicNow();
      timer = setTimeout(disconnect, options.timeoutMs);
      // The last line is printed only after the commit has returned without an error.
      psql.stdin.write(`select pg_is_in_recovery() as standby \\gset
\\if :standby
\\echo standby
\\else
insert into numbers values (${number});
\\echo ${number}
\\endif
`);
    };
    createInterface({ input: psql.stdout }).on('line', (line) => {
      clearTimeout(timer);
      if (line !== 'standby')
        commits.push({ number: Number(line), startedMs, atMs: monotonicNow() });
      timer = setTimeout(write, line === 'standby' ? STANDBY_PAUSE_MS : options.pauseMs);
    });
    write();
    await once(psql, 'close');
    clearTimeout(timer);
  };
  const writeUntilStopped = async (): Promise<void> => {
    while (!isStopped) {
      await writeWhileConnected();
      await sleep(options.reconnectMs);
    }
  };
  const done = writeUntilStopped();
  return {
    commits,
    stop: () => {
      isStopped = true;
      disconnect();
      return done;
    },
  };
}
