/** Tests which exits are reported, and when the processes of a script are searched for. */
import { milliseconds, OCF } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import t from 'tap';
import { DeclaredProcesses, EXITED_START_TIME } from '#src/exits/declared-processes.js';
import { ResourceWatches } from '#src/exits/resource-watches.js';
import type { ProcessQuery } from '#src/exits/script-search.js';
import { agentResultWithoutRun } from '#src/results.js';
import { operation } from './support.ts';

type Ending = { readonly rc?: number; readonly pids?: readonly number[]; readonly start?: string };

type Driven = {
  readonly reports: string[];
  readonly queries: ProcessQuery[];
  readonly watchedPids: () => readonly number[];
  readonly mayBeRunning: () => boolean;
  readonly exit: (pid: number) => void;
  /** Begins an operation, and returns a function that ends it. With `pids`, the agent is a plugin. */
  readonly begin: (task: string) => (ending?: Ending) => void;
};

function driven(reportPauseMs?: number): Driven {
  const listeners = new Map<number, () => void>();
  const reports: string[] = [];
  const queries: ProcessQuery[] = [];
  const ignore = (): void => undefined;
  const watches = new ResourceWatches({
    exits: {
      watch: ({ pid }, onExit) => {
        listeners.set(pid, onExit);
        return () => listeners.delete(pid);
      },
      close: ignore,
    },
    search: { find: (query) => queries.push(query), forget: ignore, close: ignore },
    onExit: (resource) => reports.push(resource),
    reportPauseMs,
  });
  return {
    reports,
    queries,
    watchedPids: () => [...listeners.keys()],
    mayBeRunning: () => watches.mayBeRunning(operation('ocf:test:web', 'start').resource),
    exit: (pid) => {
      listeners.get(pid)?.();
      listeners.delete(pid);
    },
    begin: (task) => {
      const intervalMs = milliseconds(task === 'monitor' ? 10_000 : 0);
      watches.begin(task, operation('ocf:test:web', task, { intervalMs }));
      return ({ rc = OCF.ok, pids, start = '1' } = {}) => {
        const declared = pids?.map((pid) => ({ pid, startTime: start }));
        if (declared !== undefined) watches.declare(task, declared, 'plugin');
        watches.end(task, agentResultWithoutRun(rc, 'done', ''));
      };
    },
  };
}

void t.test('a resource may be running from its start until its stop has ended', (t) => {
  const { begin, mayBeRunning } = driven();
  const states = [mayBeRunning()];
  for (const task of ['start', 'stop']) {
    const end = begin(task);
    states.push(mayBeRunning());
    end({ pids: [] });
    states.push(mayBeRunning());
  }
  t.same(states, [false, true, true, true, false]);
  t.end();
});

void t.test('an exit during an operation is reported only if it still matters afterward', (t) => {
  const table: readonly (readonly [why: string, task: string, Ending, reports: number])[] = [
    ['the monitor saw the process before it exited', 'monitor', { pids: [10] }, 1],
    ['the monitor saw the successor', 'monitor', { pids: [11] }, 0],
    ['the monitor found the resource stopped', 'monitor', { pids: [], rc: OCF.notRunning }, 0],
    ['the monitor has failed', 'monitor', { pids: [10], rc: 1 }, 0],
    ['a notification does not check the resource', 'notify', { pids: [] }, 1],
    ['a stop ends the process', 'stop', { pids: [10] }, 0],
  ];
  for (const [why, task, ending, count] of table) {
    const { begin, exit, reports } = driven();
    begin('monitor')({ pids: [10] });
    const end = begin(task);
    exit(10);
    t.same(reports, [], why);
    end(ending);
    t.equal(reports.length, count, why);
  }
  t.end();
});

void t.test('a monitor replaces the declared processes, and a promotion adds to them', (t) => {
  const { begin, watchedPids, queries } = driven();
  begin('start')({ pids: [10] });
  begin('promote')({ pids: [11] });
  t.same(watchedPids(), [10, 11]);
  begin('monitor')({ pids: [11, 12] });
  t.same(watchedPids(), [11, 12]);
  begin('stop')({ pids: [] });
  t.same([watchedPids(), queries], [[], []]);
  t.end();
});

void t.test('a dead process that every monitor declares is reported only once', (t) => {
  const { begin, exit, watchedPids, reports } = driven();
  begin('monitor')({ pids: [10] });
  exit(10);
  begin('monitor')({ pids: [10], start: EXITED_START_TIME });
  t.same([watchedPids(), reports], [[], ['web']]);
  begin('monitor')({ pids: [10], start: '2' });
  t.same(watchedPids(), [10], 'a new process with the same PID is watched');
  t.end();
});

void t.test('exits in quick succession are combined into one report a second', async (t) => {
  const { begin, exit, reports } = driven();
  begin('monitor')({ pids: [10, 11, 12] });
  const startedAt = performance.now();
  for (const pid of [10, 11, 12]) exit(pid);
  t.equal(reports.length, 1);
  await eventually('the second report', () => reports.length > 1);
  t.ok(performance.now() - startedAt > 900);
  t.equal(reports.length, 2);
});

void t.test('an undisturbed script is searched for once', (t) => {
  const { begin, queries, watchedPids } = driven();
  begin('monitor')({ rc: OCF.notRunning });
  begin('notify')();
  t.equal(queries.length, 0);
  begin('start')();
  begin('monitor')();
  begin('monitor')();
  t.match(queries, { length: 1, 0: { periods: [{ mark: 'start' }] } });
  begin('stop')();
  queries[0]?.onFound([{ pid: 10, startTime: '1' }]);
  t.same(watchedPids(), [], 'a result that arrives after the stop is ignored');
  t.end();
});

void t.test('short-lived helpers of a script cause a limited number of monitors', async (t) => {
  const { begin, exit, queries, reports, watchedPids } = driven(0);
  begin('start')();
  for (let round = 0; round < 20 && queries.length > round; round += 1) {
    const pid = 2 ** 23 + round;
    queries[round]?.onFound([
      { pid: 10, startTime: '1' },
      { pid, startTime: '1' },
    ]);
    exit(pid);
    await eventually('the exit is reported', () => reports.length > round);
    begin('monitor')();
  }
  t.equal(reports.length, 6);
  t.same(watchedPids(), [10], 'the main process is still watched');
});

void t.test('invalid PIDs and excess processes are not declared', (t) => {
  const declared = new DeclaredProcesses();
  for (const pid of [0, -1, 1.5, Number.NaN]) declared.add(pid);
  t.same(declared.all, []);
  for (let pid = 1; pid <= 100; pid += 1) declared.add(2 ** 23 + pid);
  t.match(declared.all, { length: 64, 0: { startTime: EXITED_START_TIME } });
  t.end();
});
