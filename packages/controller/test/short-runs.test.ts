/** Which sequences of starts and failures make a resource count as failing. */
import { instant, nodeName } from '@holdfast/base';
import type { HistoryEntry } from '@holdfast/cib';
import t from 'tap';
import { countShortRun, failingResources, resetShortRuns } from '#src/short-runs.js';
import type { ControllerState } from '#src/state.js';

/**
 * Returns the failure count at the given time. `events` has the form `start@0 fail@10 …`, in seconds, with a monitor
 * every 10 s.
 */
function failuresAt(events: string, seconds: number): number {
  const state = { runs: new Map() } as ControllerState;
  for (const event of events.split(' ')) {
    const [task = '', at] = event.split('@');
    const monitor = { task: 'monitor', rc: 7, intervalMs: 10_000 };
    const entry = {
      task,
      rc: 0,
      targetRc: 0,
      opStatus: 0,
      intervalMs: 0,
      ...(task === 'fail' && monitor),
    };
    if (task === 'cleanup') resetShortRuns(state, 'web', null);
    else
      countShortRun(
        state,
        { node: nodeName('a'), resource: 'web' },
        entry as HistoryEntry,
        instant(Number(at) * 1000),
      );
  }
  return failingResources(state, instant(seconds * 1000))[0]?.failures ?? 0;
}

const TWICE = 'start@0 fail@10 stop@10 start@10 fail@20 stop@20 start@20';

void t.test('repeated failures soon after a start mark a resource as failing', (t) => {
  const rows: readonly (readonly [why: string, events: string, at: number, failures: number])[] = [
    ['one failure is not a pattern', 'start@0 fail@10 stop@10 start@10', 11, 0],
    ['two short runs are, also between two monitors', TWICE, 25, 2],
    ['it has recovered after several monitors', TWICE, 60, 0],
    ['a long run does not count', 'start@0 fail@3600 stop@3600 start@3600 fail@3610', 3611, 0],
    ['a second monitor reports the same failure', 'start@0 fail@10 fail@11', 12, 0],
    ['a cleanup resets the count', `${TWICE} cleanup`, 25, 0],
    ['so does a stop on request', `${TWICE} stop@22`, 25, 0],
  ];
  for (const [why, events, at, failures] of rows) t.equal(failuresAt(events, at), failures, why);
  t.end();
});
