/** Runs client.py outside the pair, and measures the pauses between its commits. */
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { monotonicNow, quoteShellWord } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import { HOST_WAIT, type SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import type { Contender } from './contenders.ts';

const PROGRAM = join(CHECKOUT, 'test/acceptance/patroni/client.py');
/** About two seconds of commits. A second pause within them counts as well. */
const STEADY_COMMITS = 85;

type Commit = { readonly name: string; readonly atMs: number; readonly number: string };

export class CommitClient {
  readonly #commits: Commit[] = [];

  /** The client ends when the hosts are closed. */
  constructor({ client }: SystemdHosts, contenders: readonly Contender[]) {
    const targets = contenders.flatMap(({ name, addresses, port }) =>
      addresses.map((address) => `${name}=${address}:${port}`),
    );
    const child = client.start(
      `exec /usr/bin/python3 ${quoteShellWord(PROGRAM)} ${targets.join(' ')}`,
    );
    child.stderr.pipe(process.stderr);
    createInterface({ input: child.stdout }).on('line', (line) => {
      const [name = '', at, number = ''] = line.split(' ');
      this.#commits.push({ name, atMs: Number(at), number });
    });
  }

  commitsOf({ name }: Contender): readonly Commit[] {
    return this.#commits.filter((commit) => commit.name === name);
  }

  async untilCommitting(contender: Contender, count = 1): Promise<void> {
    const fromMs = monotonicNow();
    await eventually(
      `${contender.name} accepts commits`,
      () => (this.commitsOf(contender).at(-count)?.atMs ?? 0) > fromMs,
      HOST_WAIT,
    );
  }

  /** Waits for the recovery, and returns the longest pause that ended after `fromMs`, in seconds. */
  async longestPause(contender: Contender, fromMs: number): Promise<number> {
    await this.untilCommitting(contender, STEADY_COMMITS);
    const pauses = this.commitsOf(contender).flatMap(({ atMs }, index, all) =>
      atMs > fromMs ? [atMs - (all[index - 1]?.atMs ?? fromMs)] : [],
    );
    return Math.max(...pauses) / 1000;
  }
}
