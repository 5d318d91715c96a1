/** Tests the client and the manual's examples against two real daemons. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { eventually } from '@holdfast/base/test/eventually.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import t from 'tap';
import { clearMoves, createClient, moveResource, watchCluster } from '#src/index.js';

const pathOf = (file: string) => fileURLToPath(new URL(`../../../${file}`, import.meta.url));
const user = 'test';

void t.test('a program follows and changes a cluster', async (t) => {
  const cluster = clusterFor(t);
  const [one, two] = [cluster.node('haone'), cluster.node('hatwo')];
  const env = { ...process.env, HOLDFAST_ROOT: one.root };
  const client = createClient({ root: one.root });
  t.teardown(() => {
    client.close();
  });
  const events: string[] = [];
  const watching = (async () => {
    for await (const event of watchCluster(client)) events.push(JSON.stringify(event));
  })();
  const next = async (pattern: RegExp) => {
    await eventually(`an event matches ${pattern}`, () =>
      events.some((each) => pattern.test(each)),
    );
    events.splice(0, events.findIndex((each) => pattern.test(each)) + 1);
  };

  await next(/disconnected.*unreachable/);
  await cluster.start({ tokenMs: 3000 });
  await next(/"members":\["haone","hatwo"\],"quorate":true/);
  const script =
    'property stonith-enabled=false\nprimitive web ocf:holdfast:dummy\nlocation home web 10: haone\n';
  t.match(await one.crm('--force configure', script), { code: 0 });
  await next(/"web".*haone/);

  const move = (resource: string, node: string) => moveResource(client, { resource, node, user });
  t.match(await move('wbe', 'hatwo'), { fault: { code: 'invalid', message: /wbe/ } });
  t.match(await move('web', '--force'), { fault: { code: 'invalid', message: /--force/ } });
  t.match(await move('web', 'haone'), { ok: true }, 'already there');
  t.match((await one.crm('configure show')).out, /cli-prefer-web .*haone/);
  t.match(await clearMoves(client, { resource: 'web', user }), { ok: true });
  let reads = 0;
  const overtaken: typeof client = {
    ...client,
    call: async (...call) => {
      if (call[0] === 'cib.query' && ++reads === 2) await one.crm('--wait node standby haone');
      return client.call(...call);
    },
  };
  t.match(await moveResource(overtaken, { resource: 'web', node: 'haone', user }), { ok: true });
  t.notMatch((await one.crm('configure show')).out, 'cli-ban', 'a concurrent move bans no node');
  await one.crm('--wait node online haone');
  events.length = 0;
  const example = pathOf('examples/client/watch-and-move.mjs');
  t.match(await runProgram([process.execPath, example, 'web', 'hatwo'], { env }), {
    code: 0,
    out: /"web".*hatwo/,
  });
  await next(/"web".*hatwo/);
  t.match(await clearMoves(client, { resource: 'web', user }), { ok: true });
  await next(/"web".*haone/);

  const reader = createClient({ socket: one.socket.replace('.sock', '-read.sock') });
  t.match(await moveResource(reader, { resource: 'web', node: 'hatwo', user }), {
    fault: { code: 'forbidden' },
  });
  reader.close();

  const page = readFileSync(pathOf('docs/operate/automation.md'), 'utf8');
  const python = /```python\n(.*?)```/s.exec(page)?.[1] ?? '';
  t.match(await runProgram(['python3', '-c', python], { env }), { out: "['haone', 'hatwo']" });

  await one.stop('SIGTERM');
  await next(/disconnected/);
  await two.crm('--wait resource stop web');
  t.match(await two.crm('--force configure delete web'), { code: 0 });
  one.start();
  await next(/"connected"/);
  await next(/resource-deleted.*web/);
  await two.stop('SIGKILL');
  await next(/"members":\["haone"\]/);
  t.match(await client.call('fence.confirm', { node: 'hatwo', user }), { ok: true });
  await next(/fencing.*hatwo.*done/);
  client.close();
  await watching;
});
