import files from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { setImmediate } from 'node:timers/promises';
import t from 'tap';
import {
  knownPostgresWriteFault,
  notePostgresFlush,
  probePostgresWrites,
} from '#src/data/write-probe.js';
import type { PostgresWorld } from '#src/world.js';

void t.test('a disk is hung only if the server flushes nothing either', async (t) => {
  let now = 0;
  let release = (): void => undefined;
  const blocked = new Promise<void>((resolve) => (release = resolve));
  const done = (): Promise<void> => Promise.resolve();
  const file = { utimes: done, sync: () => blocked, close: done };
  const opened = t.capture(files, 'open', () => Promise.resolve(file));
  const examined = t.capture(files, 'stat', () => Promise.resolve({ dev: 1 }));
  syncBuiltinESMExports();
  // Later test files share this process.
  t.teardown(() => {
    opened.restore();
    examined.restore();
    syncBuiltinESMExports();
  });
  const world = {
    settings: { data: '/data' },
    monotonicNow: () => now,
    now: () => 0,
  } as PostgresWorld;
  const monitors: Promise<void>[] = [];
  const faultAt = (seconds: number, location: bigint): string | undefined => {
    now = seconds * 1000;
    monitors.push(probePostgresWrites(world));
    notePostgresFlush(world, location);
    return knownPostgresWriteFault(world)?.kind;
  };
  t.strictSame(
    [faultAt(0, 1n), faultAt(40, 2n), faultAt(59, 2n), faultAt(60, 2n), faultAt(70, 2n)],
    [undefined, undefined, undefined, 'slow', 'hung'],
  );
  await setImmediate();
  t.equal(opened().length, 1, 'only one thread is blocked');
  release();
  await Promise.all(monitors);
  t.equal(opened().length, 0, 'pg_wal is on the same device');
  t.equal(knownPostgresWriteFault(world), undefined);
});
