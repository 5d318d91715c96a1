import { nodeName } from '@holdfast/base';
import t from 'tap';
import {
  atStage,
  type FenceIncident,
  isLimiting,
  mergeIncidents,
  withIncident,
} from '#src/fence-limits/incidents.js';
import { parseFenceHistory } from '#src/fencing/fence-history.js';

const DAY_MS = 86_400_000;
const WEB = { cause: 'resource', subject: 'web', node: nodeName('a') } as const;

function onDays(...days: readonly number[]): readonly FenceIncident[] {
  return days
    .map((day, index) => ({ ...WEB, id: `${index}`, life: `${index}`, atMs: day * DAY_MS }))
    .reduce<readonly FenceIncident[]>((known, next) => withIncident(known, next, Infinity), []);
}

void t.test('only incidents within a day reach the limit', (t) => {
  t.notOk(onDays(0, 1.1, 800).some(isLimiting));
  t.ok(onDays(0, 0.9).every(isLimiting));
  t.ok(onDays(9000, 0, 9000.1).some(isLimiting), 'the clocks of two nodes differ');
  t.end();
});

void t.test('a retry of the same operation does not count', (t) => {
  t.same(
    withIncident(onDays(0), { ...WEB, id: 'retry', life: '0', atMs: 500 }, Infinity),
    onDays(0),
  );
  t.end();
});

void t.test('a cleanup wins in either order, and resets the count', (t) => {
  const known = onDays(0, 0.1);
  const lifted = atStage(known, 'lifted');
  t.same(mergeIncidents([...known, ...lifted]), lifted);
  t.same(mergeIncidents([...lifted, ...known]), lifted);
  t.notOk(
    withIncident(lifted, { ...WEB, id: 'next', life: '2', atMs: 9 }, Infinity).some(isLimiting),
  );
  t.end();
});

void t.test(
  'a requested stop is recorded once, and overrides the count of an older member',
  (t) => {
    const next = { ...WEB, id: '0', life: '0', atMs: 0, isRequested: true } as const;
    const known = withIncident([], next, Infinity);
    t.same(withIncident(known, { ...next, id: 'retry' }, Infinity), known);
    t.same(mergeIncidents([...known, ...onDays(0)]), known);
    t.same(parseFenceHistory(JSON.stringify({ incidents: known })).incidents, known);
    t.end();
  },
);

void t.test('damaged incidents are ignored', (t) => {
  const incidents = [null, ...onDays(0).flatMap((each) => [each, { ...each, cause: 'toString' }])];
  t.same(parseFenceHistory(JSON.stringify({ incidents })).incidents, onDays(0));
  t.end();
});
