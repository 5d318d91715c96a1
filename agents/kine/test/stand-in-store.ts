/** Key storage for the Kine stand-in: PostgreSQL, through one long-lived `psql` process, or memory. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { EtcdKeyValue } from './etcd-messages.js';

/** Each method rejects if the database operation fails. */
export type KeyStore = {
  /** Returns the keys from `first` (inclusive) to `end` (exclusive). */
  readonly read: (first: string, end: string) => Promise<readonly EtcdKeyValue[]>;
  /** Creates a key. Returns false if the key already exists. */
  readonly create: (pair: EtcdKeyValue) => Promise<boolean>;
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

export function postgresStore(endpoint: string): KeyStore {
  let session: SqlSession | undefined;
  const ask = async (sql: string): Promise<readonly string[]> => {
    if (session?.hasEnded !== false) {
      session = new SqlSession(endpoint);
      await session.ask(TABLE);
    }
    return session.ask(sql);
  };
  return {
    read: async (first, end) => {
      const range = `name >= ${literal(first)} and name < ${literal(end)}`;
      const lines = await ask(`select name, value from kine where ${range} order by name`);
      return lines.map((line) => {
        const [key = '', value = ''] = line.split('\t');
        return { key, value };
      });
    },
    create: async ({ key, value }) => {
      const row = `(${literal(key)}, ${literal(value)})`;
      const made = await ask(`insert into kine values ${row} on conflict do nothing returning 1`);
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
    this.#psql = spawn('stdbuf', ['--output=L', 'psql', ...words, endpoint]);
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
