/**
 * Named pipes for agent output. Node connects a child's output to sockets, which cannot be opened by name, so `echo
 * problem > /dev/stderr` fails in a shell. A named pipe can be opened that way. Each pipe is reused once no process
 * holds it open.
 */
import { execFileSync } from 'node:child_process';
import { closeSync, constants, mkdirSync, openSync, rmSync } from 'node:fs';
import { Socket } from 'node:net';
import { join } from 'node:path';

/** Number of pipes created at a time. */
const PIPES_MORE = 32;

export type OutputPipe = {
  /** The child's end of the pipe. The caller must close it after spawning the child. */
  readonly writeEnd: number;
  readonly stream: NodeJS.ReadableStream & { destroy(): unknown };
};

export class OutputPipes {
  readonly #directory: string;
  #free: string[] = [];
  #made = 0;

  /** Removes the pipes left by an earlier daemon. Processes that are still writing to them are not affected. */
  constructor(directory: string) {
    this.#directory = directory;
    rmSync(directory, { recursive: true, force: true });
  }

  /** Opens a pipe. Returns undefined if none can be created, for example without `mkfifo`. */
  open(): OutputPipe | undefined {
    let path: string | undefined;
    let readEnd: number | undefined;
    try {
      if (this.#free.length === 0) this.#make();
      path = this.#free.pop();
      if (path === undefined) return undefined;
      readEnd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
      const writeEnd = openSync(path, constants.O_WRONLY);
      return { writeEnd, stream: this.#read(path, readEnd) };
    } catch {
      if (readEnd !== undefined) closeSync(readEnd);
      if (path !== undefined) rmSync(path, { force: true });
      return undefined;
    }
  }

  #read(path: string, readEnd: number): Socket {
    const stream = new Socket({ fd: readEnd, readable: true, writable: false });
    let isAtEnd = false;
    stream.once('end', () => {
      isAtEnd = true;
    });
    stream.on('error', () => undefined);
    stream.once('close', () => {
      // Do not reuse a pipe that may still have a writer, because the next reader would receive its output.
      if (isAtEnd) this.#free.push(path);
      else rmSync(path, { force: true });
    });
    return stream;
  }

  #make(): void {
    mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
    const paths = Array.from({ length: PIPES_MORE }, () => {
      this.#made += 1;
      return join(this.#directory, String(this.#made));
    });
    execFileSync('mkfifo', ['-m', '600', '--', ...paths], { stdio: 'ignore' });
    this.#free = paths;
  }
}
