/**
 * One connection to the local server, kept between operations. It is a psql process that runs as the database user,
 * because `peer` authentication rejects a client library inside the daemon, which runs as root.
 */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { Socket } from 'node:net';
import { fail, ok, type Result } from '@holdfast/agent';

export type SessionError = { readonly kind: 'timeout' | 'error'; readonly message: string };

export type SessionOptions = {
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly uid: number;
  readonly gid: number;
};

const END_OF_RESULT = 'holdfast-end-of-result';
/** When no monitors are running, as in maintenance mode, the idle connection must not delay a smart shutdown. */
const IDLE_MS = 30_000;
const OUTPUT_MAX = 1024 * 1024;

/** An error ends the session. Neither the process nor its pipes keep Node.js running between queries. */
export class PsqlSession {
  readonly #child: ChildProcessWithoutNullStreams;
  #stdout = '';
  #stderr = '';
  #isOpen = true;
  #settle: ((result: Result<string, SessionError>) => void) | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor({ command: [program = '', ...words], env, uid, gid }: SessionOptions) {
    const child = spawn(program, words, { cwd: '/', env, uid, gid });
    this.#child = child;
    child.unref();
    for (const stream of [child.stdin, child.stdout, child.stderr]) {
      stream.on('error', () => undefined);
      if (stream instanceof Socket) stream.unref();
    }
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      this.#receive(text);
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      this.#stderr = (this.#stderr + text).slice(-OUTPUT_MAX);
    });
    child.on('error', (cause) => {
      this.close({ kind: 'error', message: cause.message });
    });
    child.on('close', () => {
      this.close({ kind: 'error', message: describePsqlError(this.#stderr) });
    });
  }

  get isIdle(): boolean {
    return this.#isOpen && this.#settle === undefined;
  }

  /** Runs statements, each in its own transaction, and returns what they print. The session must be idle. */
  query(sql: string, timeoutMs: number): Promise<Result<string, SessionError>> {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.close({ kind: 'timeout', message: `no response within ${timeoutMs / 1000} s` });
    }, timeoutMs);
    this.#stderr = '';
    return new Promise((resolve) => {
      this.#settle = resolve;
      this.#child.stdin.write(`${sql};\n\\echo ${END_OF_RESULT}\n`);
    });
  }

  close(error: SessionError = { kind: 'error', message: 'the connection was closed' }): void {
    clearTimeout(this.#timer);
    if (this.#isOpen) this.#child.kill('SIGKILL');
    this.#isOpen = false;
    this.#settle?.(fail(error));
    this.#settle = undefined;
  }

  #receive(text: string): void {
    this.#stdout = (this.#stdout + text).slice(-OUTPUT_MAX);
    if (!this.#stdout.endsWith(`${END_OF_RESULT}\n`)) return;
    this.#settle?.(ok(this.#stdout.slice(0, -END_OF_RESULT.length - 1).trim()));
    this.#settle = undefined;
    this.#stdout = '';
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.close();
    }, IDLE_MS).unref();
  }
}

/** Returns PostgreSQL's own error text, without the hints and the query that follow it. */
export function describePsqlError(stderr: string): string {
  const severe = /(?:FATAL|ERROR|PANIC): +(.+)$/m.exec(stderr)?.[1];
  const [first = ''] = stderr.trim().split('\n');
  return severe ?? (first.replace(/^psql:\S* (?:error: )?/, '') || 'the connection was closed');
}
