import t from 'tap';
import { fakeDaemon } from '../../support/fake-daemon.ts';
import { shellFor } from '../../support/crm.ts';

void t.test("a commit warns if a stop timeout is below the agent's advice", async (t) => {
  const shell = await shellFor(await fakeDaemon(t), true);
  t.teardown(() => shell.place.shell.client?.close());
  for (const [line, warned] of [
    ['configure primitive a ocf:test:slow', ['a']],
    ['configure primitive b ocf:test:slow op stop timeout=59s', ['b']],
    ['configure primitive c ocf:test:slow op stop timeout=1min', []],
    ['configure op_defaults timeout=30s', ['a']],
    ['configure op_defaults timeout=60s', []],
    ['configure rsc_template base ocf:test:slow op stop timeout=10s', []],
    ['configure primitive d @base', ['d']],
    ['verify', ['b', 'd']],
  ] as const) {
    shell.said.err = '';
    await shell.run(line);
    t.same(shell.said.err.match(/\w+(?=: the .* set op stop timeout=60s)/g) ?? [], warned, line);
  }
});
