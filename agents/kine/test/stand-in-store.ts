/** Key storage for the Kine stand-in: PostgreSQL, through a pool of `psql` processes, or memory. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { EtcdKeyValue } from './etcd-messages.js';

/** Each method rejects if the database operation fails. */
export type KeyStore = {
  /** Returns the keys from `first` (inclusive) to `end` (exclusive). */
  readonly read: (first: string, end: string) => Promise<readonly EtcdKeyValue[]>;
  /** Creates a key. Returns false if the key already exists. The signal cancels the statement. */
  readonly create: (pair: EtcdKeyValue, signal: AbortSignal) => Promise<boolean>;
};

export function memoryStore(): KeyStore {
  const pairs = new Map<string, string>();
  return {
    read: (first, end) =>
      Promise.resolve(
        [...pairs]
          .filter(([key]) => key >= first && key < end)
          .map(([key, value]) => ({ key, value })),
      ),
    create: ({ key, value }) => {
      if (pairs.has(key)) return Promise.resolve(false);
      pairs.set(key, value);
      return Promise.resolve(true);
    },
  };
}

const TABLE = 'create table if not exists kine (name text collate "C" primary key, value text)';

const CONNECT_ATTEMPTS = 300;
const CONNECT_PAUSE_MS = 1000;
const IDLE_SESSIONS_MAX = 2;

type Query = (sql: string, signal?: AbortSignal) => Promise<readonly string[]>;

/** Opens a connection for each simultaneous query. Beyond `size` connections, a query waits. */
function sessionPool(endpoint: string, size: number): Query {
  let idle: SqlSession[] = [];
  let busy = 0;
  const waiting: (() => void)[] = [];
  return async (sql, signal) => {
    while (busy >= size) await new Promise<void>((resolve) => waiting.push(resolve));
    busy += 1;
    idle = idle.filter(({ hasEnded }) => !hasEnded);
    const session = idle.pop() ?? new SqlSession(endpoint);
    const cancel = (): void => {
      session.cancel();
    };
    signal?.addEventListener('abort', cancel);
    try {
      signal?.throwIfAborted();
      return await session.ask(sql);
    } finally {
      signal?.removeEventListener('abort', cancel);
      if (idle.length < IDLE_SESSIONS_MAX) idle.push(session);
      else session.close();
      busy -= 1;
      waiting.shift()?.();
    }
  };
}

/** Tries to create the database, and ignores any error: usually the database exists. */
async function createDatabase(endpoint: string): Promise<void> {
  const [, server = '', name = '', query = ''] =
    /^(\w+:\/\/[^/]*)\/(\w+)(.*)$/.exec(endpoint) ?? [];
  if (name === '') return;
  const session = new SqlSession(`${server}/postgres${query}`);
  await session.ask(`create database "${name}"`).catch(() => undefined);
  session.close();
}

/** Waits for a connection to the database. Rejects if none is made, or if the table cannot be created. */
export async function postgresStore(endpoint: string, poolSize: number): Promise<KeyStore> {
  const ask = sessionPool(endpoint, poolSize);
  await createDatabase(endpoint);
  for (let attempt = 1; attempt < CONNECT_ATTEMPTS; attempt += 1) {
    if ((await ask('select 1').catch(() => undefined)) !== undefined) break;
    await sleep(CONNECT_PAUSE_MS);
  }
  await ask(TABLE);
  return {
    read: async (first, end) => {
      const range = `name >= ${literal(first)} and name < ${literal(end)}`;
      const lines = await ask(`select name, value from kine where ${range} order by name`);
      return lines.map((line) => {
        const [key = '', value = ''] = line.split('\t');
        return { key, value };
      });
    },
    create: async ({ key, value }, signal) => {
      const row = `(${literal(key)}, ${literal(value)})`;
      const made = await ask(
        `insert into kine values ${row} on conflict do nothing returning 1`,
        signal,
      );
      return made.length > 0;
    },
  };
}

/** Encodes text as a hexadecimal SQL expression, so that it cannot be interpreted as SQL. */
function literal(text: string): string {
  return `convert_from('\\x${Buffer.from(text).toString('hex')}', 'UTF8')`;
}

/** Marker printed after each result, followed by the SQLSTATE code (00000 means success). */
const END = 'end of answer';

type Waiting = {
  readonly lines: string[];
  readonly resolve: (lines: readonly string[]) => void;
  readonly reject: (cause: Error) => void;
};

class SqlSession {
  hasEnded = false;
  readonly #psql: ChildProcessWithoutNullStreams;
  readonly #waiting: Waiting[] = [];

  constructor(endpoint: string) {
    const words = ['--no-psqlrc', '--quiet', '--tuples-only', '--no-align', '--field-separator=\t'];
    // Force line buffering; otherwise psql would hold back its results.
    this.#psql = spawn('stdbuf', ['--output=L', 'psql', '--no-password', ...words, endpoint]);
    createInterface({ input: this.#psql.stdout }).on('line', (line) => {
      this.#take(line);
    });
    this.#psql.stdin.on('error', () => undefined);
    this.#psql.stderr.pipe(process.stderr);
    this.#psql.on('error', () => {
      this.#end();
    });
    this.#psql.on('close', () => {
      this.#end();
    });
  }

  ask(sql: string): Promise<readonly string[]> {
    return new Promise((resolve, reject) => {
      if (this.hasEnded) {
        reject(new Error('the database does not answer'));
        return;
      }
      this.#waiting.push({ lines: [], resolve, reject });
      this.#psql.stdin.write(`${sql};\n\\echo ${END} :SQLSTATE\n`);
    });
  }

  /** Sends a cancel request to the server, after which `psql` exits. */
  cancel(): void {
    this.#psql.kill('SIGINT');
    this.close();
  }

  close(): void {
    this.hasEnded = true;
    this.#psql.stdin.end();
  }

  #take(line: string): void {
    if (!line.startsWith(END)) {
      this.#waiting[0]?.lines.push(line);
      return;
    }
    const code = line.slice(END.length + 1);
    const asked = this.#waiting.shift();
    if (code === '00000') asked?.resolve(asked.lines);
    else asked?.reject(new Error(`the database refuses with ${code}`));
  }

  #end(): void {
    this.hasEnded = true;
    for (const { reject } of this.#waiting.splice(0))
      reject(new Error('the connection to the database is lost'));
  }
}
