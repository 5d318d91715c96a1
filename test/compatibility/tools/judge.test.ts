/** Tests that the comparison detects silent differences, and that its exceptions are documented. */
import { readFileSync } from 'node:fs';
import t from 'tap';
import { caseOf } from './calls.ts';
import { compareOutcomes, verdictOf } from './judge.ts';
import { KNOWN_DIFFERENCES, knownDifference } from './known.ts';
import { runHoldfast } from './programs.ts';

void t.test('a different effect and an unreported mistake are silent differences', (t) => {
  const words = '-r shop --meta -p priority -v 5'.split(' ');
  const given = { ...caseOf(1), program: 'crm_resource', words, environment: {} };
  const done = runHoldfast(given, 0);
  t.equal(verdictOf(compareOutcomes(given, done, done)), 'same effect');
  for (const comparison of [
    compareOutcomes(given, { ...done, cib: given.cib, stderr: 'warning' }, done),
    compareOutcomes(given, done, { ...done, cib: given.cib, code: 64 }),
  ])
    t.equal(verdictOf(comparison) ?? knownDifference(comparison), undefined);
  t.end();
});

void t.test('only the refusal of a move to an unpromoted instance is a known difference', (t) => {
  const state = (node: string, task: string) =>
    `<node_state id="${node}" uname="${node}"><lrm_rsc_op operation_key="db_${task}_0"/></node_state>`;
  const cib = `<nvpair name="promotable"/>${state('left', 'promote')}${state('right', 'start')}`;
  const side = (code: number) => ({ code, cib, nowMs: 0, stdout: '', stderr: '', changes: [] });
  const differenceOf = (node: string) =>
    knownDifference({
      ...caseOf(1),
      program: 'crm_resource',
      words: ['-r', 'db', '--move', '-N', node],
      cib,
      ours: side(0),
      theirs: side(108),
    });
  t.equal(differenceOf('right'), 'listed: moving a cloned resource by its own name');
  t.equal(differenceOf('left'), undefined);
  t.end();
});

void t.test('the manual lists every known difference', (t) => {
  const page = readFileSync(
    new URL('../../../../docs/reference/compatibility.md', import.meta.url),
    'utf8',
  );
  t.same(
    Object.keys(KNOWN_DIFFERENCES).filter((subject) => !page.includes(`| ${subject} `)),
    [],
  );
  t.end();
});
