/**
 * The logs of this node's resources. `RESOURCE.agent.log` contains the operations and the agent's output, and
 * `RESOURCE.service.log` is maintained by the agent. A full or hung disk must never delay an operation.
 */
import { readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { wallClockNow, resourceFileName } from '@holdfast/base';
import {
  appendToLog,
  logEndPosition,
  type LogPosition,
  readLogFrom,
  readLogTail,
  rotateLargeLog,
} from './log-files.ts';
import { printableText } from './printable-text.ts';
import { takeAgentSpool } from './agent-spool.ts';
import { removeOldCoreDumps } from './core-dumps.ts';
import { agentSpoolPath, resourceLogDirectory, resourceLogPath } from '../ocf/state-directory.ts';
import { isDoneWithin } from '../time-limit.ts';

export type ResourceLogRequest = {
  /** The ID of a primitive. The logs of its clone instances are included. */
  readonly resource: string;
  readonly lines: number;
  /** The positions from an earlier result. If omitted, the last `lines` lines of each log are returned. */
  readonly positions?: Readonly<Record<string, LogPosition>> | undefined;
};

export type ResourceLogPart = {
  readonly file: string;
  readonly text: string;
  readonly position: LogPosition;
};

const LOG_NAME = /^(.+)\.(agent|service)\.log(\.1)?$/;
const TAIL_BYTES = 16 * 1024;
/** Maximum size of a result. Results are sent over the ring, which also carries fencing messages. */
const RESULT_BYTES_MAX = 128 * 1024;
const FLUSH_MS_MAX = 100;
const FILES_MAX = 16;
const PENDING_WRITES_MAX = 1000;
const SWEEP_EVERY_MS = 5 * 60_000;
const ORPHAN_KEPT_MS = 7 * 24 * 60 * 60_000;

export class ResourceLogs {
  readonly #root: string;
  readonly #sweeper: NodeJS.Timeout;
  /**
   * Maps each resource on which an operation has run to the end position of its service log just before its last
   * start.
   */
  readonly #resources = new Map<string, Promise<LogPosition | undefined> | undefined>();
  #writing: Promise<unknown> = Promise.resolve();
  #pendingWrites = 0;

  constructor(root: string, configured?: () => ReadonlySet<string> | undefined) {
    this.#root = root;
    this.#sweeper = setInterval(() => {
      for (const resource of this.#resources.keys()) this.collectAgentOutput(resource);
      this.#write(() => this.sweep(wallClockNow(), configured?.()));
      this.#write(() => removeOldCoreDumps(root));
    }, SWEEP_EVERY_MS).unref();
  }

  beginOperation(resource: string, task: string): void {
    if (task === 'start')
      this.#resources.set(resource, logEndPosition(this.#path(resource, 'service')));
    else if (!this.#resources.has(resource)) this.#resources.set(resource, undefined);
  }

  append(resource: string, text: string): void {
    this.collectAgentOutput(resource);
    this.#write(() => appendToLog(this.#path(resource, 'agent'), text));
  }

  /** Resolves when everything that was appended so far has been written or dropped. */
  async flush(): Promise<void> {
    await this.#writing;
  }

  /** Returns the tail of the service's output since its last start. Secrets are not masked. */
  async serviceOutput(resource: string): Promise<string> {
    const since = await this.#resources.get(resource);
    return (await readLogTail(this.#path(resource, 'service'), TAIL_BYTES, since))?.text ?? '';
  }

  /** Moves the agent's own messages (`HA_LOGFILE`) to its log, and returns them. Secrets are not masked. */
  collectAgentOutput(resource: string): string {
    const text = takeAgentSpool(agentSpoolPath(this.#root, resource));
    if (text !== '') this.#write(() => appendToLog(this.#path(resource, 'agent'), text));
    return text;
  }

  async read(
    { resource, lines, positions }: ResourceLogRequest,
    mask: (text: string) => string,
  ): Promise<readonly ResourceLogPart[]> {
    for (const each of this.#resources.keys())
      if (each.startsWith(resource)) this.collectAgentOutput(each);
    await isDoneWithin(this.flush(), FLUSH_MS_MAX);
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

  /**
   * Rotates the logs that agents append to, and removes the old logs of resources that are not `configured` or on
   * which this daemon has never run an operation.
   */
  async sweep(wallMs: number, configured?: ReadonlySet<string>): Promise<void> {
    for (const resource of this.#resources.keys()) {
      if (configured?.has(resource.replace(/:\d+$/, '')) !== false) continue;
      this.#resources.delete(resource);
      await rm(agentSpoolPath(this.#root, resource), { force: true });
    }
    const directory = resourceLogDirectory(this.#root);
    const inUse = new Set([...this.#resources.keys()].map((each) => resourceFileName(each)));
    for (const name of await readdir(directory)) {
      const [, resource, kind, rotated] = LOG_NAME.exec(name) ?? [];
      if (resource === undefined) continue;
      const path = join(directory, name);
      const found = inUse.has(resource) ? undefined : await stat(path);
      if (found !== undefined && wallMs - found.mtimeMs > ORPHAN_KEPT_MS) await rm(path);
      else if (kind === 'agent' && rotated === undefined) await rotateLargeLog(path);
    }
  }

  close(): void {
    clearInterval(this.#sweeper);
  }

  async #filesOf(resource: string): Promise<readonly string[]> {
    const names = await readdir(resourceLogDirectory(this.#root)).catch(() => []);
    const own = names.filter(
      (name) => LOG_NAME.exec(name)?.[1]?.replace(/:\d+$/, '') === resourceFileName(resource),
    );
    return [...new Set(own.map((name) => name.replace(/\.1$/, '')))].sort().slice(0, FILES_MAX);
  }

  #path(resource: string, kind: 'agent' | 'service'): string {
    return resourceLogPath(this.#root, resource, kind);
  }

  /**
   * Queues a write. Writes run in order, and data that cannot be written is dropped. A full disk is reported in the
   * daemon's own log.
   */
  #write(write: () => Promise<void>): void {
    if (this.#pendingWrites >= PENDING_WRITES_MAX) return;
    this.#pendingWrites += 1;
    const finish = (): void => {
      this.#pendingWrites -= 1;
    };
    this.#writing = this.#writing.then(write).then(finish, finish);
  }
}
