/** An identity is valid only on the node, and during the boot, in which it was stored. */
import t from 'tap';
import { identityFile, processIdentity, resourceIdentity } from '#src/identity.js';
import { type AgentTestHost, createAgentTestHost } from '#src/test-host.js';

function on(
  host: AgentTestHost,
  boot: string,
  namespace = '1',
): AgentTestHost & { resource: string } {
  const none = (): Promise<undefined> => Promise.resolve(undefined);
  const system = { pid: 2, read: () => boot, readLink: () => namespace, list: () => [] };
  return { ...host, resource: 'web', system: { ...system, realPath: none, stat: none } };
}

void t.test('an identity from another boot or node identifies nothing', async (t) => {
  const host = createAgentTestHost();
  const identity = resourceIdentity(on(host, 'a'), 'link');
  await identity.remember({ index: 3 });
  t.strictSame(await identity.recall(), { index: 3 });
  t.equal(await resourceIdentity(on(host, 'b'), 'link').recall(), undefined);
  t.equal(await resourceIdentity(on(host, 'a', '2'), 'link').recall(), undefined);
  await identity.forget();
  t.equal(host.fileTexts.size, 0);
});

void t.test('a file of release 0.3.0 is accepted, and a damaged one is ignored', async (t) => {
  const host = on(createAgentTestHost(), 'a');
  for (const [text, value] of [['{"index":3}', { index: 3 }], ['{"ind'], ['null'], ['']] as const) {
    host.fileTexts.set('/run/old', text);
    t.strictSame(await identityFile(host, '/run/old').recall(), value);
  }
});

void t.test('a reused PID and a zombie are not the remembered process', async (t) => {
  const host = on(createAgentTestHost(), 'a');
  const first = { pid: 7, startTime: '100', isZombie: false };
  host.running.set(7, first);
  await processIdentity(host).remember(7);
  t.same(await processIdentity(host).recall(), first);
  for (const change of [{ startTime: '200' }, { isZombie: true }]) {
    host.running.set(7, { ...first, ...change });
    t.equal(await processIdentity(host).recall(), undefined);
  }
});
