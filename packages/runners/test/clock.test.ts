import { fileURLToPath } from 'node:url';
import t from 'tap';
import { harness } from './support.ts';

const PLUGIN = fileURLToPath(new URL('./clock-plugin.js', import.meta.url));

void t.test("a wall clock step does not shorten a plugin's sleep", async (t) => {
  const h = harness({ plugins: [PLUGIN] });
  const { reason } = await h.run(h.op('ocf:test:clock', 'monitor'));
  t.ok(Number(reason) >= 595, `the plugin slept ${reason} ms of 600`);
  await h.close();
});
