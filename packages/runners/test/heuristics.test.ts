/** Tests the heuristics commands of a quorum device: results, timeouts and process cleanup. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { milliseconds } from '@holdfast/base';
import { eventually, eventuallyValue } from '@holdfast/base/test/eventually.js';
import t from 'tap';
import { groupOf, type Harness, harness, pidsIn } from './support.ts';

const sh = (line: string): readonly string[] => ['/bin/sh', '-c', line];

function run(
  { runners }: Harness,
  all: readonly (readonly string[])[],
  timeoutMs = 60_000,
): Promise<string | undefined> {
  const commands = all.map((words, index) => ({ name: `exec_${index}`, words }));
  return new Promise((resolve) => {
    runners.heuristics.run({ commands, timeoutMs: milliseconds(timeoutMs) }, resolve);
  });
}

void t.test(
  'all commands must exit with 0, and the first failure is reported immediately',
  async (t) => {
    const h = harness();
    t.teardown(h.close);
    const meeting = join(h.root, 'met');
    const rows = [
      [[sh(`until [ -e ${meeting} ]; do sleep 0.05; done`), sh(`touch ${meeting}`)], undefined],
      [
        [sh('sleep 600'), sh('echo no route >&2; exit 2')],
        'exec_1 exited with status 2 (no route)',
      ],
      [[sh('kill -TERM $$')], 'exec_0 was terminated by SIGTERM'],
      [[['/no/such']], 'exec_0 cannot be started: /no/such does not exist'],
      [[['/dev/null/x']], 'exec_0 cannot be started: /dev/null/x does not exist'],
      [[['/dev/null']], 'exec_0 cannot be started: /dev/null is not executable'],
    ] as const;
    for (const [commands, failure] of rows) t.equal(await run(h, commands), failure);
    const late = await run(h, [sh('sleep 600')], 100);
    t.equal(late, 'exec_0 did not finish within 100ms');
  },
);

void t.test(
  'a command is killed with its children on timeout, replacement or shutdown',
  async (t) => {
    const h = harness();
    const ends = {
      late: () => undefined,
      replaced: () => run(h, [sh('true')]),
      closed: () => h.runners.close(),
    };
    t.teardown(h.close);
    for (const [name, end] of Object.entries(ends)) {
      const file = join(h.root, name);
      const line = `setsid sleep 600 & echo $$ $! >${file}.new; mv ${file}.new ${file}; wait`;
      const results: unknown[] = [];
      void run(h, [sh(line)], name === 'late' ? 2000 : 60_000).then((each) => results.push(each));
      await eventually(`the command creates ${file}`, () => existsSync(file));
      await end();
      await eventuallyValue(
        'its processes exit',
        () => pidsIn(file).filter((pid) => groupOf(pid) !== undefined),
        (alive) => alive.length === 0,
      );
      t.same(results, name === 'late' ? ['exec_0 did not finish within 2s'] : [], name);
    }
  },
);
