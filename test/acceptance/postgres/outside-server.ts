/** A PostgreSQL server on the host outside the cluster. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@holdfast/base/test/eventually.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import type { Machines } from '@holdfast/harness/machines.js';
import { PSQL_OPTIONS } from './writer.ts';

export type PostgresSite = { readonly machines: Machines; readonly bindir: string };

/** Returns the outside host's path of a file that the machines see in /media. */
export function sharedPath({ disk }: Machines, name: string): string {
  return join(disk('haone'), '../media', name);
}

export class OutsideServer {
  readonly data: string;
  readonly #site: PostgresSite;
  #stop: (() => Promise<unknown>) | undefined;

  constructor(site: PostgresSite, name: string) {
    this.#site = site;
    this.data = sharedPath(site.machines, name);
  }

  /** Runs one of PostgreSQL's programs and returns its output. Throws if it fails. */
  async run(program: string, ...words: readonly string[]): Promise<string> {
    const { code, out, err } = await runProgram([
      'timeout',
      '90',
      ...this.#command(program),
      ...words,
    ]);
    if (code !== 0) throw new Error(`${program} ${words.join(' ')}: exit code ${code}: ${err}`);
    return out.trim();
  }

  sql(...statements: readonly string[]): Promise<string> {
    const commands = statements.map((sql) => `--command=${sql}`);
    return this.run('psql', ...PSQL_OPTIONS, `--host=${this.data}`, ...commands);
  }

  /** Starts the server without a TCP listener, and waits until it is writable. */
  async start(settings: readonly string[]): Promise<void> {
    const all = [
      'listen_addresses=',
      `unix_socket_directories=${this.data}`,
      'fsync=off',
      'logging_collector=on',
      ...settings,
    ];
    const [program = '', ...words] = this.#command('postgres');
    const server = spawn(
      program,
      [...words, '-D', this.data, ...all.flatMap((each) => ['-c', each])],
      { stdio: 'ignore' },
    );
    const exited = once(server, 'exit');
    this.#stop = () => {
      server.kill('SIGQUIT');
      return exited;
    };
    await this.until('select not pg_is_in_recovery()');
  }

  until(condition: string): Promise<void> {
    const check = (): Promise<unknown> =>
      this.sql(condition).then((result) => result === 't', String);
    return eventually(`${this.data}: ${condition}`, check, { intervalMs: 500 });
  }

  async stop(): Promise<void> {
    await this.#stop?.();
  }

  remove(): void {
    rmSync(this.data, { recursive: true });
  }

  /** The program ends with this process, even if that is killed. */
  #command(program: string): readonly string[] {
    const { machines, bindir } = this.#site;
    const user = ['--reuid=postgres', '--regid=postgres', '--clear-groups', '--pdeathsig=QUIT'];
    return [
      ...machines.enterOutside,
      'setpriv',
      ...user,
      'env',
      '-i',
      '--chdir=/',
      'PATH=/usr/bin:/bin',
      `${bindir}/${program}`,
    ];
  }
}
