/**
 * The logs of this node's resources: `RESOURCE.agent.log` with the operations and the output of the agent, and
 * `RESOURCE.service.log`, which the agent maintains. Neither a full nor a hung disk may delay an operation.
 */
import { readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { wallClockNow } from '@holdfast/base';
import {
  appendToLog,
  logEndPosition,
  type LogPosition,
  readLogFrom,
  readLogTail,
  rotateLargeLog,
} from './log-files.ts';
import { printableText } from './printable-text.ts';
import { resourceLogDirectory, resourceLogPath } from '../ocf/state-directory.ts';

export type ResourceLogRequest = {
  /** A primitive; the logs of its clone instances are included. */
  readonly resource: string;
  readonly lines: number;
  /** From an earlier result. Without them, the last `lines` lines of each log are returned. */
  readonly positions?: Readonly<Record<string, LogPosition>> | undefined;
};

export type ResourceLogPart = {
  readonly file: string;
  readonly text: string;
  readonly position: LogPosition;
};

/** Begins the line that the daemon writes after each operation. */
export const OPERATION_LINE_PREFIX = '-- ';

const LOG_NAME = /^(.+)\.(agent|service)\.log(\.1)?$/;
const TAIL_BYTES = 16 * 1024;
/** One result crosses the ring, which also carries fencing. */
const RESULT_BYTES_MAX = 128 * 1024;
const FILES_MAX = 16;
const PENDING_WRITES_MAX = 1000;
const SWEEP_EVERY_MS = 5 * 60_000;
const ORPHAN_KEPT_MS = 7 * 24 * 60 * 60_000;

export class ResourceLogs {
  readonly #root: string;
  readonly #sweeper: NodeJS.Timeout;
  /** Every resource that had an operation, with the end of its service log before its last start. */
  readonly #resources = new Map<string, Promise<LogPosition | undefined> | undefined>();
  #writing: Promise<unknown> = Promise.resolve();
  #pendingWrites = 0;

  constructor(root: string) {
    this.#root = root;
    this.#sweeper = setInterval(() => {
      this.#write(() => this.sweep(wallClockNow()));
    }, SWEEP_EVERY_MS).unref();
  }

  beginOperation(resource: string, task: string): void {
    if (task === 'start')
      this.#resources.set(resource, logEndPosition(this.#path(resource, 'service')));
    else if (!this.#resources.has(resource)) this.#resources.set(resource, undefined);
  }

  append(resource: string, text: string): void {
    this.#write(() => appendToLog(this.#path(resource, 'agent'), text));
  }

  /** Resolves when everything that was appended so far has been written or dropped. */
  async flush(): Promise<void> {
    await this.#writing;
  }

  /** Returns the end of what the service has printed since its last start. Unmasked. */
  async serviceOutput(resource: string): Promise<string> {
    const since = await this.#resources.get(resource);
    return (await readLogTail(this.#path(resource, 'service'), TAIL_BYTES, since))?.text ?? '';
  }

  /** Returns what the agent itself has written to its log (`HA_LOGFILE`) since the last operation. Unmasked. */
  async agentOutput(resource: string): Promise<string> {
    await this.#writing;
    const lines = (await readLogTail(this.#path(resource, 'agent'), TAIL_BYTES))?.text.split('\n');
    const last = lines?.findLastIndex((line) => line.startsWith(OPERATION_LINE_PREFIX)) ?? -1;
    return lines?.slice(last + 1).join('\n') ?? '';
  }

  async read(
    { resource, lines, positions }: ResourceLogRequest,
    mask: (text: string) => string,
  ): Promise<readonly ResourceLogPart[]> {
    const files = await this.#filesOf(resource);
    const bytesMax = Math.floor(RESULT_BYTES_MAX / Math.max(2, files.length));
    const parts: ResourceLogPart[] = [];
    for (const file of files) {
      const path = join(resourceLogDirectory(this.#root), file);
      const chunk = await (positions === undefined
        ? readLogTail(path, bytesMax)
        : readLogFrom(path, positions[file], bytesMax, wallClockNow()));
      if (chunk === undefined) continue;
      const all = printableText(mask(chunk.text)).split('\n');
      if (all.at(-1) === '') all.pop();
      const shown = positions === undefined ? all.slice(Math.max(0, all.length - lines)) : all;
      parts.push({
        file,
        text: shown.map((line) => `${line}\n`).join(''),
        position: chunk.position,
      });
    }
    return parts;
  }

  /** Rotates the logs that agents append to, and removes old logs of resources that this daemon never operated. */
  async sweep(wallMs: number): Promise<void> {
    const directory = resourceLogDirectory(this.#root);
    for (const name of await readdir(directory)) {
      const [, resource, kind, rotated] = LOG_NAME.exec(name) ?? [];
      if (resource === undefined) continue;
      const path = join(directory, name);
      const found = this.#resources.has(resource) ? undefined : await stat(path);
      if (found !== undefined && wallMs - found.mtimeMs > ORPHAN_KEPT_MS) await rm(path);
      else if (kind === 'agent' && rotated === undefined) await rotateLargeLog(path);
    }
  }

  close(): void {
    clearInterval(this.#sweeper);
  }

  async #filesOf(resource: string): Promise<readonly string[]> {
    const names = await readdir(resourceLogDirectory(this.#root)).catch(() => []);
    const own = names.filter((name) => LOG_NAME.exec(name)?.[1]?.replace(/:\d+$/, '') === resource);
    return [...new Set(own.map((name) => name.replace(/\.1$/, '')))].sort().slice(0, FILES_MAX);
  }

  #path(resource: string, kind: 'agent' | 'service'): string {
    return resourceLogPath(this.#root, resource, kind);
  }

  /** Writes run in order. What cannot be written is dropped; the daemon's own log reports a full disk. */
  #write(write: () => Promise<void>): void {
    if (this.#pendingWrites >= PENDING_WRITES_MAX) return;
    this.#pendingWrites += 1;
    const finish = (): void => {
      this.#pendingWrites -= 1;
    };
    this.#writing = this.#writing.then(write).then(finish, finish);
  }
}
