import type { NodeEffect, NodeInput } from '@holdfast/node';
import t from 'tap';
import { isRoutineMonitorStep, isVoidAttributeStep } from '#src/node/routine-steps.js';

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

void t.test('an update of attributes is void if its own answer is its only effect', (t) => {
  const answer = (id: string): NodeEffect => ({ kind: 'answer', id }) as NodeEffect;
  const rows = [
    ['update-attributes', [answer('own')], true],
    ['update-attributes', [], false],
    ['update-attributes', [answer('other')], false],
    ['update-attributes', [{ kind: 'multicast' } as NodeEffect], false],
    ['update-attributes', [answer('own'), NOTE], false],
    ['cleanup', [answer('own')], false],
  ] as const;
  for (const [index, [kind, effects, expected]] of rows.entries()) {
    const input = { kind: 'request', id: 'own', request: { kind } } as NodeInput;
    t.equal(isVoidAttributeStep(input, effects), expected, `row ${index}`);
  }
  t.end();
});
