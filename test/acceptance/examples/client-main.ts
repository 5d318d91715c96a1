/**
 * A client outside the cluster. `client-main.js write notes|etcd ADDRESS` writes 1, 2, 3 … and prints each number
 * once it is acknowledged. `read` prints the stored numbers.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { createEtcdKey, readEtcdKeys } from '@holdfast/kine/test/etcd-client.js';

type Client = {
  /** Writes a number, and rejects if the write is not acknowledged. Writes are idempotent. */
  readonly write: (number: number) => Promise<unknown>;
  readonly read: () => Promise<readonly string[]>;
};

const LIMIT_MS = 1000;
const PAUSE_MS = 20;
/** Prefix of the keys in etcd. */
const FOLDER = '/registry/numbers/';

const CLIENTS: Readonly<Record<string, (address: string) => Client>> = {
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
  etcd: (address) => ({
    // If the response to the first attempt was lost, the key already exists, which counts as success.
    write: (number) => createEtcdKey(address, { key: `${FOLDER}${number}`, value: 'x' }),
    read: async () =>
      (await readEtcdKeys(address, FOLDER)).map(({ key }) => key.slice(FOLDER.length)),
  }),
};

const [, , task, kind = '', address = ''] = process.argv;
const client = CLIENTS[kind]?.(address);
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
