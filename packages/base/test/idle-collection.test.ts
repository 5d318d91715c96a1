/** Tests when an idle thread collects its garbage. */
import { spawnSync } from 'node:child_process';
import { hasHeapGrown, isCollectionDue, isCompactionDue } from '@holdfast/base/idle-collection';
import t from 'tap';

const MB = 2 ** 20;

void t.test('only a small heap that has grown is collected, and only in an idle thread', (t) => {
  const due = { bytes: 7 * MB, lowestBytes: 6 * MB, utilization: 0.01 };
  t.ok(isCollectionDue(due));
  const main = { bytes: 28 * MB, lowestBytes: 24 * MB, utilization: 0.07 };
  t.ok(isCollectionDue(main), "the daemon's main thread on a slow host");
  t.notOk(isCollectionDue({ ...main, bytes: 26 * MB }), 'little growth for its size');
  t.notOk(isCollectionDue({ ...due, bytes: 6.5 * MB }), 'little growth');
  t.notOk(isCollectionDue({ ...due, bytes: 100 * MB }), 'the pause would be long');
  t.notOk(isCollectionDue({ ...due, utilization: 0.5 }), 'the thread is busy');
  t.end();
});

void t.test(
  "the scheduler's heap is collected when it has grown, even if the thread is busy",
  (t) => {
    t.ok(hasHeapGrown({ bytes: 100 * MB, lowestBytes: 8 * MB, utilization: 0.9 }));
    t.notOk(hasHeapGrown({ bytes: 9 * MB, lowestBytes: 8 * MB, utilization: 0 }));
    t.end();
  },
);

void t.test(
  'a small heap is compacted at first and after it has spread, in an idle thread',
  (t) => {
    const due = {
      bytes: 9 * MB,
      residentBytes: 13 * MB,
      compactedBytes: 10 * MB,
      utilization: 0.01,
    };
    t.ok(isCompactionDue(due));
    t.notOk(isCompactionDue({ ...due, residentBytes: 11 * MB }), 'little growth');
    t.ok(isCompactionDue({ ...due, residentBytes: 11 * MB, compactedBytes: 0 }), 'the first time');
    t.notOk(isCompactionDue({ ...due, bytes: 100 * MB }), 'the pause would be long');
    t.notOk(isCompactionDue({ ...due, utilization: 0.5 }), 'the thread is busy');
    t.end();
  },
);

/** Runs `program` in a new process, so that V8's flags do not affect the tests. */
function runProgram(program: string): { status: number | null; stdout: string } {
  const module = JSON.stringify(import.meta.resolve('@holdfast/base/idle-collection'));
  const imports = `import { collectGarbageWhenIdle, compactHeapWhenIdle, exposeGarbageCollector, reduceMemoryUse } from ${module};`;
  return spawnSync(process.execPath, ['--input-type=module', '-e', imports + program], {
    encoding: 'utf8',
    timeout: 60_000,
  });
}

/** Returns a program that promotes a large array to the old generation, drops it, and waits for its collection. */
function garbageProgram({
  isCollecting,
  waitMs,
}: {
  isCollecting: boolean;
  waitMs: number;
}): string {
  return `
    exposeGarbageCollector();
    const gc = (await import('node:vm')).runInNewContext('gc');
    if (${isCollecting}) collectGarbageWhenIdle(50);
    let array;
    const registry = new FinalizationRegistry(() => {
      console.log('collected');
      process.exit();
    });
    setTimeout(() => {
      registry.register((array = new Array(500_000).fill(0)), '');
      gc({ type: 'minor' });
      gc({ type: 'minor' });
      array = undefined;
    }, 200);
    setTimeout(() => registry, ${waitMs});`;
}

void t.test('garbage in the old generation is collected', (t) => {
  const collecting = runProgram(garbageProgram({ isCollecting: true, waitMs: 5000 }));
  t.match(collecting, { status: 0, stdout: /^collected\n$/ });
  const control = runProgram(garbageProgram({ isCollecting: false, waitMs: 500 }));
  t.match(control, { status: 0, stdout: /^$/ }, 'V8 does not collect it by itself');
  t.end();
});

void t.test('pages that are partly empty are returned', (t) => {
  const program = `
    const { getHeapStatistics } = await import('node:v8');
    const resident = () => getHeapStatistics().total_physical_size;
    exposeGarbageCollector();
    const gc = (await import('node:vm')).runInNewContext('gc');
    globalThis.kept = Array.from({ length: 20_000 }, () => new Array(128).fill(0));
    gc();
    kept = kept.filter((_, index) => index % 2 === 0);
    gc();
    const before = resident();
    compactHeapWhenIdle(50);
    setInterval(() => resident() < 0.75 * before && process.exit(), 200);`;
  t.match(runProgram(program), { status: 0 });
  t.end();
});

void t.test('the cached code of the program is written, and not kept until the exit', (t) => {
  const directory = t.testdir({ 'part.mjs': '' });
  const program = `
    const { readdirSync } = await import('node:fs');
    const { enableCompileCache, getCompileCacheDir } = await import('node:module');
    enableCompileCache(${JSON.stringify(`${directory}/cache`)});
    await import(${JSON.stringify(`${directory}/part.mjs`)});
    const count = () => readdirSync(getCompileCacheDir(), { recursive: true }).length;
    const before = count();
    reduceMemoryUse();
    console.log(count() > before);`;
  t.match(runProgram(program), { status: 0, stdout: /^true\n$/ });
  t.end();
});

void t.test('a process that has not exposed the collector is not affected', (t) => {
  const program = `
    collectGarbageWhenIdle(50);
    setTimeout(() => (globalThis.array = new Array(500_000).fill(0)), 100);
    setTimeout(() => console.log(typeof gc), 400);`;
  t.match(runProgram(program), { status: 0, stdout: /^undefined\n$/ });
  t.end();
});
