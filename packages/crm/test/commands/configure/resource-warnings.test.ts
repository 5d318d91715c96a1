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

void t.test('a commit names the defaults of crmsh that would have made a difference', async (t) => {
  const shell = await shellFor(await fakeDaemon(t), true);
  t.teardown(() => shell.place.shell.client?.close());
  for (const [line, missing] of [
    ['primitive a ocf:test:slow', ['the advised timeouts']],
    ['primitive b ocf:test:slow op stop timeout=5 op monitor interval=5 enabled=false', []],
    ['primitive c Dummy op monitor interval=5', []],
    ['clone as a', []],
    ['clone bs b meta interleave=false', []],
    ['clone cs c', []],
    ['colocation b-with-a inf: bs as', []],
    ['order a-then-b Mandatory: as bs', ['interleave=true']],
    ['location near as 10: haone', []],
    ['order all Mandatory: as bs cs', ['interleave=true']],
  ] as const) {
    shell.said.err = '';
    t.equal(await shell.run(`configure ${line}`), 0);
    t.same(shell.said.err.match(/(?<=crmsh 5, Holdfast does not add )[^)]+/g) ?? [], missing, line);
  }
});
