/** Schedules every CIB in the case collections and checks that its graph can run to completion. */
import t from 'tap';
import { epochMs } from '@holdfast/base';
import { cibsOf, SCHEDULER_COLLECTIONS } from '@holdfast/base/test/scheduler-cases.js';
import { readCib } from '@holdfast/cib';
import { schedule } from '@holdfast/scheduler';
import { advanceTransition, newTransition } from '@holdfast/transition';

function walk(text: string): string {
  const read = readCib(text);
  if (!read.ok) return 'not read';
  const { graph } = schedule({ cib: read.value.cib, now: epochMs(1_700_000_000_000) });
  const state = newTransition(graph);
  const effects = advanceTransition(state, { kind: 'start' });
  for (const effect of effects) {
    if (effect.kind === 'finished') return effect.outcome;
    effects.push(
      ...advanceTransition(state, { kind: 'completed', id: effect.action.id, ok: true }),
    );
  }
  return 'held up';
}

for (const collection of SCHEDULER_COLLECTIONS) {
  void t.test(
    `every ${collection.name} case is scheduled, and its graph runs to completion`,
    { skip: collection.skip },
    (t) => {
      const cibs = cibsOf(collection);
      t.ok(cibs.length > 0, 'there are cases');
      const wrong = cibs.flatMap(({ name, text }) => {
        const outcome = walk(text);
        return outcome === 'complete' ? [] : [`${name}: ${outcome}`];
      });
      t.same(wrong, []);
      t.end();
    },
  );
}
