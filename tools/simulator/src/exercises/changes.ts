/** Exercises for configuration changes that conflict or are large. */
import { between, pick } from '@holdfast/world';
import { OPERATOR_USER } from '../run/operator.ts';
import { type CibEdit, putObject, setResourceValue } from '../steps/cib-edits.ts';
import type { Bench } from './bench.ts';
import { A, B, C, FREE, prefer, put, service } from './elements.ts';
import { controllerOf, expectEqual, isConfigured, submit, verdictOf } from './observations.ts';

/** Independent changes are all applied. Of two that conflict, exactly one is applied, and the other is rejected. */
export function concurrentChanges(bench: Bench): void {
  const { one, other, random } = bench;
  const race = (first: CibEdit, second: CibEdit, isReplacement = false): boolean => {
    const verdicts = submit(
      bench,
      [
        [one, first],
        [pick(random, [one, other]), second],
      ],
      { isReplacement },
    );
    expectEqual(bench, 'the outcome of a conflict', [...verdicts].sort(), ['accepted', 'stale']);
    bench.settle();
    return verdicts[0] === 'accepted';
  };
  const ids = [A, B, C];
  const verdicts = submit(
    bench,
    ids.map((id) => [pick(random, [one, other]), put(service(id))]),
  );
  expectEqual(
    bench,
    'the outcome of independent changes',
    verdicts,
    ids.map(() => 'accepted'),
  );
  bench.settle();
  for (const id of ids) bench.expect(isConfigured(bench, id), `${id} is added`);
  bench.expectOn(A, race(prefer(A, one), prefer(A, other)) ? one : other);
  const isDeleted = race(putObject('resources', B), prefer(B, one));
  expectEqual(bench, `the presence of ${B}`, isConfigured(bench, B), !isDeleted);
  const isAdded = race(put(service(FREE)), putObject('resources', C), true);
  for (const id of [FREE, C])
    expectEqual(bench, `the presence of ${id}`, isConfigured(bench, id), isAdded);
}

/** A rollback undoes every unconfirmed change except what a colleague has built on, and outlasts a full disk. */
export function partialRollback(bench: Bench): void {
  const { one, other, random, world } = bench;
  const notes = bench.collect('note');
  const unconfirmed = { confirmWithinMs: 40_000 };
  bench.configure('add a service', put(service(C)), prefer(C, one));
  bench.commit(
    'add two services',
    [put(service(A)), put(service(B)), prefer(B, one), prefer(C, other)],
    unconfirmed,
  );
  bench.run(between(random, 5000, 15_000));
  bench.commit(
    `delete ${C}`,
    [putObject('constraints', `${C}-place`), putObject('resources', C)],
    unconfirmed,
  );
  const dueAt = world.now() + unconfirmed.confirmWithinMs;
  bench.commit(`refer to ${A}`, [prefer(A, other)], { user: 'colleague' });
  bench.throughout(
    'the later deadline applies',
    () => isConfigured(bench, B),
    dueAt - world.now() - 2000,
  );
  if (random.chance(1, 2)) {
    one.disk.isFull = true;
    bench.run(8000);
    one.disk.heal();
  }
  bench.eventually(`${B} is rolled back`, () => !isConfigured(bench, B), 7000);
  bench.settle();
  bench.expectOn(A, other);
  bench.expectOn(C, one);
  const reports = notes.filter(({ note }) => note.event === 'change-undone');
  bench.expect(
    reports.length > 0 && reports.length <= 3,
    'the rollback is retried only every few seconds',
  );
  bench.expect(
    reports.every(({ note }) => note.text.includes(A)),
    `the log reports that ${A} is kept`,
  );
  const { kind } = bench.request({ kind: 'confirm-changes', user: OPERATOR_USER });
  expectEqual(bench, 'the response to a late confirmation', kind, 'outcome');
}

/** A configuration that exceeds a ring message arrives intact, both as a change and as a snapshot. */
export function largeConfiguration(bench: Bench): void {
  const { one, other, random } = bench;
  const value = Array.from(
    { length: between(random, 100_000, 180_000) },
    (_, index) => index,
  ).join();
  bench.configure('add a service', put(service(A)));
  const { root } = controllerOf(bench).store;
  bench.stop(other);
  bench.commit('add a long comment', [setResourceValue(A, 'meta_attributes', 'comment', value)]);
  bench.startAll();
  const base = `${root.attributes['admin_epoch']}.${root.attributes['epoch']}.0`;
  const answer = bench.request(
    { kind: 'replace-configuration', base, root, user: OPERATOR_USER },
    one,
  );
  expectEqual(bench, 'the verdict on an outdated document', verdictOf(answer), 'stale');
  for (const { name, disk } of bench.members())
    bench.expect(
      JSON.stringify(disk.read().root).includes(value),
      `${name} has stored the comment`,
    );
}
