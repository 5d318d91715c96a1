/** Runs a resource's monitor early because one of its processes has exited. Only the monitor's result is reported. */
import { type Instant, note, resourceId } from '@holdfast/base';
import type { ExecutorState } from './lane.ts';
import type { ExecutorEffect } from './protocol.ts';
import { endRepeat } from './repeat.ts';

/**
 * Makes the most frequent monitor due. The next tick queues it, so a node that has been frozen still waits. A run in
 * progress may have checked the process before it exited, so the monitor is due again when that run has finished.
 *
 * Maintenance mode and operations that change the resource cancel its monitors, in which case nothing happens.
 */
export function advanceMonitor(
  state: ExecutorState,
  resource: string,
  now: Instant,
): ExecutorEffect[] {
  const lane = state.lanes.get(resourceId(resource));
  const [monitor] = (lane?.recurring ?? [])
    .filter(({ op }) => op.task === 'monitor')
    .sort((a, b) => a.op.intervalMs - b.op.intervalMs);
  if (lane === undefined || monitor === undefined) return [];
  // An agent may report a dead service as an error, for example if worker processes remain.
  monitor.tolerated = 'ended';
  const text = `a process of ${resource} has exited; running the monitor now`;
  const logged = note('info', 'process-exited', text, { resource });
  switch (monitor.phase.kind) {
    case 'queued':
      return [];
    case 'idle':
      if (monitor.phase.dueAt <= now) return [];
      monitor.phase = { kind: 'idle', dueAt: now };
      return [logged];
    case 'running':
      monitor.phase = { kind: 'running', isDueAgain: true };
      return lane.running?.kind === 'repeated'
        ? [logged, ...endRepeat(lane, lane.running)]
        : [logged];
  }
}
