/** Tests when an idle thread collects its garbage. */
import { spawnSync } from 'node:child_process';
import { isCollectionDue } from '@holdfast/base/idle-collection';
import t from 'tap';

const MB = 2 ** 20;

void t.test('only a small heap that has grown is collected, and only in an idle thread', (t) => {
  const due = { bytes: 7 * MB, lowestBytes: 6 * MB, utilization: 0.01 };
  t.ok(isCollectionDue(due));
  t.notOk(isCollectionDue({ ...due, bytes: 6.5 * MB }), 'little growth');
  t.notOk(isCollectionDue({ ...due, bytes: 100 * MB }), 'the pause would be long');
  t.notOk(isCollectionDue({ ...due, utilization: 0.5 }), 'the thread is busy');
  t.end();
});

/** Runs a process that waits until a large array has been collected. */
function runProgram(setup: string): { status: number | null; stdout: string } {
  const module = import.meta.resolve('@holdfast/base/idle-collection');
  const program = `
    import { collectGarbageWhenIdle, exposeGarbageCollector } from ${JSON.stringify(module)};
    ${setup}
    collectGarbageWhenIdle(50);
    let array;
    const registry = new FinalizationRegistry(() => {
      console.log('collected');
      process.exit();
    });
    setTimeout(() => {
      registry.register((array = new Array(500_000).fill(0)), '');
      // Two minor collections move the array to the old generation.
      const minor = globalThis.minor ?? (() => {});
      minor(), minor();
      array = undefined;
    }, 200);
    setTimeout(() => registry, Number(process.argv[1]));`;
  const waitMs = setup === '' ? '500' : '5000';
  return spawnSync(process.execPath, ['--input-type=module', '-e', program, waitMs], {
    encoding: 'utf8',
  });
}

void t.test('garbage in the old generation is collected', (t) => {
  const setup = `exposeGarbageCollector();
    const gc = (await import('node:vm')).runInNewContext('gc');
    globalThis.minor = () => gc({ type: 'minor' });`;
  t.match(runProgram(setup), { status: 0, stdout: /^collected\n$/ });
  t.end();
});

void t.test('a process that has not exposed the collector is not affected', (t) => {
  t.match(runProgram(''), { status: 0, stdout: /^$/ });
  t.end();
});
