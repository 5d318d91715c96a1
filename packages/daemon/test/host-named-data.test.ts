/** Tests that a rehearsal notices a service that has a directory for each node on its volume. */
import type { Cluster } from '@holdfast/status';
import t, { type Test } from 'tap';
import { requireSameData, searchHostNamedPaths } from '#src/rehearsal/host-named-data.js';

/** Resolves with the reported steps after a move from haone to hatwo. */
async function afterMove(directory: string, local = ''): Promise<readonly string[]> {
  const meta = new Map([['local-files', local]]);
  const fs = { xmlId: 'fs', variant: 'primitive', children: [], meta, active: [{ name: 'hatwo' }] };
  const cluster = { resources: [fs] } as unknown as Cluster;
  const mounts = [{ resource: 'fs', directory, device: '', guard: 'none' as never }];
  const steps: string[] = [];
  await requireSameData(
    {
      hostNamedPaths: (node, others) => searchHostNamedPaths(cluster, mounts, node, others),
      report: (step) => Promise.resolve(void steps.push(step)),
    },
    'haone',
    'hatwo',
  );
  return steps;
}

function volume(t: Test, ...names: string[]): string {
  return t.testdir({ mnesia: Object.fromEntries(names.map((name) => [name, {}])) });
}

void t.test('a directory for each node fails it, unless they are declared local', async (t) => {
  const directory = volume(t, 'rabbit@haone', 'rabbit@hatwo');
  await t.rejects(afterMove(directory), /used \S+\/rabbit@hatwo on hatwo instead of \S+@haone;/);
  t.same(await afterMove(directory, `${directory}/mnesia`), []);
});

void t.test('PID files, logs and a file that only mentions a node do not', async (t) => {
  const names = ['haone.pid', 'hatwo.pid', 'log.haone', 'log.hatwo', 'hatwo-notes', 'haone-plans'];
  t.same(await afterMove(volume(t, ...names)), []);
});

void t.test('a search that fails is reported', async (t) => {
  t.match(await afterMove(`${volume(t)}/missing`), [/^not examined: whether data on hatwo/]);
});
