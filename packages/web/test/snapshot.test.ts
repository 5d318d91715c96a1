import { ok } from '@holdfast/base';
import type { Client } from '@holdfast/ipc';
import t from 'tap';
import { readSnapshot } from '#src/daemon/snapshot.js';

void t.test('the CIB is read again only if the revision has changed', async (t) => {
  let queries = 0;
  const client: Client = {
    call: (method) => {
      if (method === 'cib.query') queries += 1;
      return Promise.resolve(ok({ xml: '<cib/>' } as never));
    },
    isLost: () => false,
    close: () => undefined,
  };
  const first = await readSnapshot(client, 'a.1', undefined);
  const previous = first.ok ? first.value : undefined;
  await readSnapshot(client, 'a.1', previous);
  t.equal(queries, 1);
  await readSnapshot(client, 'a.2', previous);
  t.equal(queries, 2);
});
