/** Uses a release's `@holdfast/client` with the current daemons. */
import { eventually } from '@holdfast/base/test/eventually.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import type { Test } from 'tap';
import { importFrom } from '../interfaces.ts';
import { crm, startRelease } from '../release-pair.ts';

type Outcome = Promise<{ readonly ok: boolean }>;
/** The released signatures, which must not follow changes to the current library. */
type Library = {
  readonly createClient: (options: object) => { readonly close: () => void };
  readonly moveResource: (client: object, options: object) => Outcome;
  readonly clearMoves: (client: object, options: object) => Outcome;
  readonly watchCluster: (client: object) => AsyncIterable<{
    readonly kind: string;
    readonly resource?: string;
    readonly active?: readonly { readonly node: string }[];
  }>;
};

export async function testClientLibrary(t: Test, old: string): Promise<void> {
  const library = (await importFrom(old, 'client/dist/index.js')) as Library;
  const pair = await startRelease(t, CHECKOUT);
  const client = library.createClient({ root: pair.cluster.node('haone').root });
  t.teardown(() => {
    client.close();
  });
  const move = { resource: 'web', node: 'hatwo', user: 'root' };
  t.strictSame(await library.moveResource(client, move), { ok: true, value: undefined });
  await eventually('the client reports the move', async () => {
    for await (const { resource, active } of library.watchCluster(client))
      if (resource === 'web' && active?.[0]?.node === 'hatwo') return true;
    return false;
  });
  t.strictSame(await library.clearMoves(client, move), { ok: true, value: undefined });
  t.notMatch(await crm(t, pair, CHECKOUT, 'configure show'), /cli-prefer/);
}
