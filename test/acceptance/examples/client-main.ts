/**
 * A client outside the cluster. `client-main.js write notes|etcd|dqlite ADDRESS [PKI]` writes 1, 2, 3 … and prints
 * each number once it is acknowledged. `read` prints the stored numbers. With the directory PKI, the etcd client uses
 * TLS and presents the client.crt in it.
 */
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { createEtcdKey, readEtcdKeys } from '@holdfast/kine/test/etcd-client.js';

type Client = {
  /** Writes a number, and rejects if the write is not acknowledged. Writes are idempotent. */
  readonly write: (number: number) => Promise<unknown>;
  readonly read: () => Promise<readonly string[]>;
};

const LIMIT_MS = 1000;
const READ_LIMIT_MS = 60_000;
/** A TLS handshake with an emulated machine can take seconds. */
const TLS_LIMIT_MS = 10_000;
const PAUSE_MS = 20;
/** Prefix of the keys in etcd. */
const FOLDER = '/registry/numbers/';

const CLIENTS: Readonly<Record<string, (address: string, pki?: string) => Client>> = {
  notes: (address) => {
    const ask = async (options: RequestInit): Promise<string> => {
      const signal = AbortSignal.timeout(LIMIT_MS);
      const response = await fetch(`http://${address}/`, { ...options, signal });
      if (!response.ok) throw new Error(`HTTP status ${response.status}`);
      return response.text();
    };
    return {
      write: (number) => ask({ method: 'POST', body: String(number) }),
      read: async () => (await ask({})).split('\n').filter((line) => line !== ''),
    };
  },
  etcd: (address, pki) => {
    const read = (file: string): string => readFileSync(`${pki ?? ''}/${file}`, 'utf8');
    const options =
      pki === undefined
        ? {}
        : { tls: { cert: read('client.crt'), key: read('client.key') }, limitMs: TLS_LIMIT_MS };
    return {
      // Each attempt has its own key. With Kine, a key that exists after a timeout may not have been replicated.
      write: (number) =>
        createEtcdKey(address, { key: `${FOLDER}${randomUUID()}`, value: String(number) }, options),
      read: async () =>
        (await readEtcdKeys(address, FOLDER, { ...options, limitMs: READ_LIMIT_MS })).map(
          ({ value }) => value,
        ),
    };
  },
  // dqlite-demo reports errors in the body, and cannot list its keys.
  dqlite: (address) => {
    const request = async (key: number, options: RequestInit = {}): Promise<string> =>
      (await (await fetch(`http://${address}/${key}`, options)).text()).trim();
    return {
      write: async (number) => {
        const signal = AbortSignal.timeout(LIMIT_MS);
        const result = await request(number, { method: 'PUT', body: String(number), signal });
        if (result !== 'done') throw new Error(result);
      },
      read: async () => {
        const values: string[] = [];
        for (let key = 1; (await request(key)) === String(key); key += 1) values.push(String(key));
        return values;
      },
    };
  },
};

const [, , task, kind = '', address = '', pki] = process.argv;
const client = CLIENTS[kind]?.(address, pki);
if (client === undefined) throw new Error(`there is no client for ${kind}`);
if (task === 'read') process.stdout.write(`${(await client.read()).join('\n')}\n`);
else await writeForever(client);

async function writeForever({ write }: Client): Promise<never> {
  let number = 1;
  for (;;) {
    const isTaken = await write(number).then(
      () => true,
      () => false,
    );
    if (isTaken) {
      process.stdout.write(`${number}\n`);
      number += 1;
    }
    await sleep(PAUSE_MS);
  }
}
