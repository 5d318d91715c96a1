/** Schedules every CIB in the case collections and checks that its graph can run to completion. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { epochMs } from '@holdfast/base';
import { GOLDEN, missing, SHARED } from '@holdfast/base/test/needs.js';
import { readCib } from '@holdfast/cib';
import { schedule } from '@holdfast/scheduler';
import { advanceTransition, newTransition } from '@holdfast/transition';

const GIVEN = 'cases/scheduler/xml';
const COLLECTIONS = [
  { kind: 'golden', folder: join(GOLDEN, 'scheduler/xml'), skip: false },
  { kind: 'given', folder: join(SHARED, GIVEN), skip: missing({ shared: [GIVEN] }) },
] as const;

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

for (const { kind, folder, skip } of COLLECTIONS) {
  void t.test(
    `every ${kind} case is scheduled, and its graph runs to completion`,
    { skip },
    (t) => {
      const names = readdirSync(folder).filter((name) => name.endsWith('.xml'));
      t.ok(names.length > 0, 'there are cases');
      const wrong = names.sort().flatMap((name) => {
        const outcome = walk(readFileSync(join(folder, name), 'utf8'));
        return outcome === 'complete' ? [] : [`${name}: ${outcome}`];
      });
      t.same(wrong, []);
      t.end();
    },
  );
}
