/** Replaces the modules through which the agent reaches the operating system without its context. */
import { constants } from 'node:fs';
import { fail, ok, type Result } from '@holdfast/base';
import { between } from '@holdfast/world';
import { type CallFailure, drawCallFailure } from '../agents/call-faults.ts';
import { AgentPromise, type Substitutes } from '../agents/realm.ts';
import { hasSetup } from '../scenario/postgres.ts';
import { DATA, formatControlData, MEGABYTE, OTHER_DATA, RECORD_BYTES } from './data.ts';
import type { PostgresNode, Server } from './server.ts';
import { answerSql } from './sql.ts';

/** Calls `act` after the time, and lets the agent continue. */
export type Resume = (waitMs: number, act: () => void) => void;

type SessionError = { readonly kind: 'timeout' | 'error'; readonly message: string };

const DISK_MEGABYTES = 1024;
const FREE_MEGABYTES = { low: 40, full: 0, 'read-only': 500, broken: 500, hung: 500 };
const WRITE_ERRORS: Readonly<Record<string, string>> = {
  full: 'ENOSPC',
  'read-only': 'EROFS',
  broken: 'EIO',
};
const HUNG_POLL_MS = 500;
const DAY_MS = 86_400_000;

export function systemCalls(node: PostgresNode, resume: Resume): Substitutes {
  const write = writer(node, resume);
  return {
    'node:fs': { existsSync: () => true, readdirSync: () => [String(node.site.design.version)] },
    'node:fs/promises': fileCalls(node, write),
    '@holdfast/base/replace-file': {
      replaceFile: (path: string, text: string) => write(() => node.files.set(path, text)),
      flushDirectory: () => AgentPromise.resolve(),
    },
    'node:timers/promises': {
      setTimeout: (ms: number, _: unknown, { signal }: { readonly signal?: AbortSignal }) =>
        new AgentPromise<void>((resolve) => {
          resume(ms, () => {
            if (signal?.aborted !== true) resolve();
          });
        }),
    },
    // A real key takes too long to generate. This certificate consists of its expiry date.
    '@holdfast/certificates': {
      makeCertificate: ({ days }: { readonly days: number }, nowMs: number) => ({
        key: 'PRIVATE KEY ',
        cert: String(nowMs + days * DAY_MS),
      }),
      pemChainValidUntilMs: (pem: string) => Number(pem.split(' ')[2]),
    },
    'node:net': { createConnection: () => connection(node, resume) },
    '/server/session.js': { PsqlSession: sessionClass(node, resume) },
  };
}

function failure(code: string): Promise<never> {
  return AgentPromise.reject(Object.assign(new Error(code), { code }));
}

type Write = <Value>(change: () => Value) => Promise<Value>;

/** A durable write takes time, during which the power may fail. */
function writer(node: PostgresNode, resume: Resume): Write {
  return (change) =>
    new AgentPromise((resolve) => {
      const attempt = (): void => {
        const code = WRITE_ERRORS[node.disk ?? ''];
        if (node.disk === 'hung') resume(HUNG_POLL_MS, attempt);
        else resolve(code === undefined ? change() : failure(code));
      };
      resume(between(node.random, 1, 20), attempt);
    });
}

function fileCalls(node: PostgresNode, write: Write): Readonly<Record<string, unknown>> {
  const { files } = node;
  const found = <Value>(value: Value | undefined): Promise<Value> =>
    value === undefined ? failure('ENOENT') : AgentPromise.resolve(value);
  const done = (): Promise<void> => AgentPromise.resolve();
  const read = (word: Uint32Array): Promise<Uint32Array> => found(word.fill(RECORD_BYTES));
  // A timestamp needs no free space.
  const sync = (): Promise<void> => (node.disk === 'full' ? done() : write(() => undefined));
  const file = { read, chown: done, close: done, utimes: done, sync };
  const control = (): string | undefined =>
    node.data && `${formatControlData(node.data, false)}${node.data.starts}`;
  return {
    constants,
    readFile: (path: string) => found(path.endsWith('/pg_control') ? control() : files.get(path)),
    stat: (path: string) => {
      const ino = inodeOf(node, path);
      return found(ino && { uid: 1, gid: 1, dev: 1, ino, size: 0 });
    },
    access: done,
    realpath: found,
    readlink: () => failure('EINVAL'),
    readdir: (path: string) =>
      found(path === `${DATA}.saved` ? [...node.saved.keys()] : node.list(path)),
    statfs: () => {
      const bavail = node.disk === undefined ? DISK_MEGABYTES / 2 : FREE_MEGABYTES[node.disk];
      return found({ bsize: MEGABYTE, blocks: DISK_MEGABYTES, bavail });
    },
    rm: (path: string) => write(() => files.delete(path)),
    open: (path: string, flags?: string | number) =>
      flags === 'wx'
        ? write(() => {
            files.set(path, '');
            return file;
          })
        : found(file),
  };
}

/** Returns 2 for the directory of the unrelated server, 1 for any other path, and undefined if it is unreadable. */
function inodeOf({ processes, site }: PostgresNode, path: string): number | undefined {
  const pid = /^\/proc\/(\d+)\/cwd$/.exec(path)?.[1];
  if (pid === undefined) return path === OTHER_DATA ? 2 : 1;
  const process = hasSetup(site.design, 'container') ? undefined : processes.get(Number(pid));
  return process && (process.isUnrelated === true ? 2 : 1);
}

/** A connection to the postmaster, which responds with one byte unless it is hung or overloaded. */
function connection(node: PostgresNode, resume: Resume): object {
  const listeners = new Map<string, (value?: unknown) => void>();
  const socket = {
    on: (event: string, listener: () => void) => {
      listeners.set(event, listener);
      return socket;
    },
    write: () => {
      resume(1, () => {
        const { server } = node;
        if (server === undefined) listeners.get('close')?.();
        else if (server.trouble === 'overloaded')
          listeners.get('error')?.(Object.assign(new Error('EAGAIN'), { code: 'EAGAIN' }));
        else if (server.trouble !== 'hung' && server.trouble !== 'growing')
          listeners.get('data')?.(Buffer.from('N'));
      });
    },
    destroy: () => undefined,
  };
  return socket;
}

/** A new session waits in the backlog of an overloaded server, and an old one may be too slow. */
function drawQueryFailure(
  { trouble, node }: Server,
  isNewSession: boolean,
): CallFailure | undefined {
  const isStarved = trouble === 'overloaded' && (isNewSession || node.random.chance(1, 10));
  return trouble === 'hung' || isStarved ? 'hangs' : drawCallFailure(node.host, 'queries');
}

function sessionClass(node: PostgresNode, resume: Resume): unknown {
  return class {
    readonly #server = node.server;
    #isNew = true;
    isIdle = true;

    query(sql: string, timeoutMs: number): Promise<Result<string, SessionError>> {
      return new AgentPromise((resolve) => {
        const server = this.#server;
        const end = (kind: SessionError['kind'], message: string): void => {
          this.close();
          resolve(fail({ kind, message }));
        };
        resume(between(node.random, 1, 30), () => {
          if (server?.isAlive() !== true || server.status !== 'ready')
            end('error', 'the connection was closed');
          else if (server.trouble === 'no-connections') end('error', 'too many clients');
          else {
            const fault = drawQueryFailure(server, this.#isNew);
            this.#isNew = false;
            const answer = fault === undefined || fault === 'after' ? answerSql(server, sql) : '';
            if (fault === undefined) resolve(ok(answer));
            else if (fault === 'hangs')
              resume(timeoutMs, end.bind(undefined, 'timeout', 'no response'));
            else end('error', 'terminating connection due to administrator command');
          }
        });
      });
    }

    close(): void {
      this.isIdle = false;
    }
  };
}
