/** Checks that the scheduler sees no failure as older than it is, or as lying in the future. */
import { OCF } from '@holdfast/base';
import type { World } from '@holdfast/world';

/** The controller's tolerance, plus the rounding to whole seconds. */
const MARGIN_MS = 5000;

export function watchFailureAges(world: World): void {
  const firstEnds = new Map<string, number>();
  const recordEnd = (key: string): void => {
    if (!firstEnds.has(key)) firstEnds.set(key, world.now());
  };
  world.on('operation-ended', ({ node, op, rc }) => {
    recordEnd(`${node} ${op.userData} ${rc}`);
  });
  // An operation that the DC gives up on has failed at that time, even if its agent ends later.
  const running = new Map<string, number>();
  world.on('operation-started', ({ node, op }) =>
    running.set(`${node} ${op.userData}`, world.now() + op.timeoutMs),
  );
  world.on('operation-ended', ({ node, op }) => running.delete(`${node} ${op.userData}`));
  world.on('note', ({ note }) => {
    if (note.event !== 'action-lost') return;
    for (const [key, dueAt] of running) if (dueAt <= world.now()) recordEnd(`${key} ${OCF.error}`);
  });
  world.on('decided', ({ node: dc, cib, wallMs }) => {
    for (const { name, history } of cib.status.nodes)
      for (const entry of history.flatMap(({ ops }) => ops)) {
        const { id, transitionKey, rc, lastRcChange, execMs } = entry;
        if (!id.endsWith('_last_failure_0') || lastRcChange === 0) continue;
        const endedAt = firstEnds.get(`${name} ${transitionKey} ${rc}`);
        if (endedAt === undefined) continue;
        const [seenMs, realMs] = [wallMs - 1000 * lastRcChange, world.now() - endedAt + execMs];
        if (seenMs < -MARGIN_MS || seenMs > realMs + MARGIN_MS)
          world.report(
            'failure-age',
            `${id} on ${name} is ${realMs} ms old, but DC ${dc} sees an age of ${seenMs} ms`,
          );
      }
  });
}
