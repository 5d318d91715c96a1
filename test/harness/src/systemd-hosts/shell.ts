/** Runs shell commands on a host. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { quoteShellWord } from '@holdfast/base';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { type EndedProgram, runProgram } from '@holdfast/base/test/run-program.js';

/** Each attempt starts several processes, and a wait may span a reboot on a busy machine. */
export const HOST_WAIT = { timeoutMs: 180_000, intervalMs: 300 } as const;

/** Returns the standard output, or throws if the program has failed. */
export function outputOf(what: string, { code, out, err }: EndedProgram): string {
  if (code !== 0) throw new Error(`${what}: exit code ${code ?? 'none'}: ${out}${err}`);
  return out;
}

export class Shell {
  readonly name: string;
  /** The command prefix that runs a program on the host. */
  readonly enter: readonly string[];
  protected readonly wait: { readonly timeoutMs: number; readonly intervalMs: number } = HOST_WAIT;

  constructor(name: string, enter: readonly string[]) {
    this.name = name;
    this.enter = enter;
  }

  /** Runs a Bash script as root. The exit code is 255 if the host is off. */
  run(script: string, input = ''): Promise<EndedProgram> {
    return runProgram(this.#command(script), {}, input);
  }

  /** Runs a script with `set -e` and returns its standard output. Throws if it fails. */
  async must(script: string, input = ''): Promise<string> {
    return outputOf(`${this.name}: ${script}`, await this.run(`set -e; ${script}`, input));
  }

  /** Starts a script, which runs until it exits or the host goes down. */
  start(script: string): ChildProcessWithoutNullStreams {
    const [program = '', ...args] = this.#command(script);
    return spawn(program, args);
  }

  /** Repeats a script until its output matches `pattern` or, without a pattern, until it succeeds. Returns the output. */
  async until(script: string, pattern?: RegExp): Promise<string> {
    const ended = await eventuallyValue(
      `on ${this.name}, ${script} ${pattern === undefined ? 'succeeds' : `prints ${String(pattern)}`}`,
      () => this.run(script),
      ({ code, out }) => pattern?.test(out) ?? code === 0,
      { ...this.wait, describe: () => this.diagnose() },
    );
    return ended.out;
  }

  read(path: string): Promise<string> {
    return this.must(`cat ${quoteShellWord(path)}`);
  }

  /** Writes a file, and creates its parent directories. */
  async write(path: string, text: string, mode = 0o644): Promise<void> {
    await this.must(`install -D -m ${mode.toString(8)} <(cat) ${quoteShellWord(path)}`, text);
  }

  async exists(path: string): Promise<boolean> {
    return (await this.must(`[ ! -e ${quoteShellWord(path)} ] || echo yes`)) !== '';
  }

  /** Returns context for the error after a timeout. */
  protected diagnose(): Promise<string> {
    return Promise.resolve('');
  }

  /** Bash would read .bashrc, because the pipes of Node.js are sockets. */
  #command(script: string): readonly string[] {
    return [...this.enter, 'bash', '--norc', '-c', script];
  }
}
