import type { NodeEffect, NodeInput } from '@holdfast/node';
import t from 'tap';
import { isRoutineMonitorStep } from '#src/node/routine-steps.js';

const run = (intervalMs: number): NodeEffect => ({ kind: 'run', op: { intervalMs } }) as NodeEffect;
const NOTE = { kind: 'note' } as NodeEffect;

void t.test('only the start of a monitor and its unchanged result are routine', (t) => {
  const rows = [
    ['tick', [run(10_000)], true],
    ['exited', [], true],
    ['tick', [], false],
    ['tick', [run(0)], false],
    ['tick', [run(10_000), NOTE], false],
    ['exited', [NOTE], false],
    ['clock', [], false],
  ] as const;
  for (const [index, [kind, effects, expected]] of rows.entries())
    t.equal(isRoutineMonitorStep({ kind } as NodeInput, effects), expected, `row ${index}`);
  t.end();
});
