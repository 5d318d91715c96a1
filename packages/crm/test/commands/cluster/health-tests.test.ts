/** Tests that `crm cluster health` repeats the preflight tests once, and never passes on an earlier result. */
import { fail, ok } from '@holdfast/base';
import t, { type Test } from 'tap';
import type { NodeHealthFacts } from '#src/commands/cluster/health/facts.js';
import type { ShellIo } from '#src/core/shell.js';
import { shellFor } from '../../support/crm.js';
import { type FakeDaemon, fakeDaemon } from '../../support/fake-daemon.js';
import { CONF } from '../../support/recipe-cluster.js';

type Checked = { readonly code: number; readonly out: string; readonly rounds: number };

/** The other node has this node's facts, except for `examined`. */
async function checkHealth(
  t: Test,
  examined: readonly string[] | undefined,
  preflight?: FakeDaemon['preflight'],
): Promise<Checked> {
  const daemon = await fakeDaemon(t);
  daemon.findings = [];
  let stdout = Buffer.alloc(0);
  const connect: ShellIo['connect'] = (host) =>
    Promise.resolve(
      ok({
        target: { host, port: 22, user: 'root' },
        run: () => Promise.resolve(ok({ code: 0, stdout, stderr: '' })),
        readFile: () => Promise.resolve(ok(undefined)),
        writeFile: () => Promise.resolve(ok(undefined)),
        end: () => undefined,
      }),
    );
  const shell = await shellFor(daemon, false, '/nonexistent', {
    connect,
    resolves: () => Promise.resolve(false),
    host: () => Promise.resolve({ hostname: 'haone', addresses: [], resolved: new Map() }),
  });
  for (const directory of ['holdfast', 'corosync'])
    shell.files.set(`/nonexistent/etc/${directory}/corosync.conf`, CONF);
  await shell.run('cluster health --local --json');
  const { nodes } = JSON.parse(shell.said.out) as { readonly nodes: readonly NodeHealthFacts[] };
  t.same(nodes[0]?.examined, ['haone', 'hatwo'], 'a node reports the members that it has tested');
  stdout = Buffer.from(JSON.stringify({ nodes: [{ ...nodes[0], examined }] }));
  Object.assign(daemon, { preflight });
  daemon.asked.length = 0;
  shell.said.out = '';
  const code = await shell.run('cluster health');
  const rounds = daemon.asked.filter(({ method }) => method === 'resource.preflight').length;
  return { code, out: shell.said.out, rounds };
}

void t.test('the tests that the other node has just run are not repeated', async (t) => {
  t.match(await checkHealth(t, ['haone', 'hatwo']), { code: 0, rounds: 0 });
});

void t.test('the tests run unless the other node has tested every member', async (t) => {
  for (const examined of [undefined, [], ['haone'], ['hatwo']])
    t.match(await checkHealth(t, examined), { code: 0, rounds: 1 }, String(examined));
});

void t.test('a member whose tests could not be repeated fails the check', async (t) => {
  const unansweredBy = (node: string): FakeDaemon['preflight'] =>
    ok({ records: [], unanswered: [{ node, reason: 'no response' }] });
  t.match(await checkHealth(t, [], unansweredBy('hatwo')), {
    code: 1,
    out: /hatwo: the preflight tests could not be repeated: no response/,
  });
  t.match(await checkHealth(t, [], fail({ code: 'failed', message: 'an error' })), {
    code: 1,
    out: /could not be repeated: an error/,
  });
  const absent = await checkHealth(t, [], unansweredBy('hathree'));
  t.notMatch(absent.out, 'repeated', 'an absent node has its own finding');
});
