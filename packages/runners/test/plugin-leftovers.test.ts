import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import t from 'tap';
import { groupOf, harness, pidsIn } from './support.ts';

const PLUGIN = fileURLToPath(new URL('./launching-plugin.js', import.meta.url));

void t.test('processes that a plugin started are killed when its process exits', async (t) => {
  const h = harness({ plugins: [PLUGIN] });
  const file = join(h.root, 'pids');
  const result = await h.run(h.op('ocf:test:launching', 'start', { parameters: { file } }));
  t.match(result, { rc: 1, status: 'error' });
  const pids = pidsIn(file);
  t.equal(pids.length, 2, 'the start was tried twice');
  t.same(pids.map(groupOf), [undefined, undefined]);
  await h.close();
});
