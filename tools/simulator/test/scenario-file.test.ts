import t from 'tap';
import { drawScenario } from '#src/draw/scenario.js';
import { outcomeOf } from '#src/outcome.js';
import { formatScenario, parseScenario } from '#src/scenario/file.js';
import { SMALL_SCENARIO } from './support/small-scenario.ts';

function errorOf(text: string): string {
  const read = parseScenario(text);
  return read.ok ? 'accepted' : read.fault;
}

void t.test('a scenario has the same history after it is written and read', (t) => {
  const drawn = drawScenario({ seed: 3, level: 'memberships', nodeCount: 2, ticks: 10 });
  const read = parseScenario(formatScenario(drawn));
  t.ok(drawn.steps.length > 0);
  t.equal(read.ok ? outcomeOf(read.value).hash : read.fault, outcomeOf(drawn).hash);
  t.end();
});

void t.test('the reader accepts the scenarios that seeds produce', (t) => {
  const seeds = Array.from({ length: 100 }, (_, seed) => seed);
  const errors = seeds.map((seed) => errorOf(formatScenario(drawScenario({ seed }))));
  t.same([...new Set(errors)], ['accepted']);
  t.end();
});

void t.test('an invalid step is refused with its place, its value and the alternatives', (t) => {
  const rows = [
    [{ kind: 'device', value: 'lieing' }, 'steps/0/value is "lieing", but must be one of good,'],
    [{ kind: 'degrade', value: '10%' }, 'value is "10%", but must be an integer from 0 to 1000'],
    [{ kind: 'reload' }, 'steps/0/value is missing'],
    [{ kind: 'move', target: 'db' }, 'steps/0/target is "db", but must be one of db-clone'],
    [{ kind: 'fail-element', target: 'switch-1' }, 'target is "switch-1", but must be one of'],
    [{ kind: 'panic', node: 'hafive' }, 'node is "hafive", but must be one of haone, hatwo, @dc'],
    [{ kind: 'split' }, 'steps/0/groups is missing'],
    [{ kind: 'split', groups: [['haone'], ['haone']] }, 'contains "haone" twice'],
    [{ kind: 'restart-arbitrator' }, 'does not apply to this cluster'],
    [{ kind: 'panic', atMs: 40_000 }, 'atMs is 40000, but the faults end at 35000'],
    [{ kind: 'panic', forms: 1 }, 'unknown field "forms"; the fields are atMs,'],
  ] as const;
  for (const [step, message] of rows)
    t.match(errorOf(JSON.stringify({ ...SMALL_SCENARIO, steps: [{ atMs: 0, ...step }] })), message);
  t.end();
});

void t.test('an invalid cluster is refused with its place, its value and the correction', (t) => {
  const db = { id: 'db', kind: 'service', monitorS: 10 };
  const rows = [
    [{ resources: [db, db] }, 'resources/1/id is "db", which resource 0 already has'],
    [{ resources: [{ ...db, id: 'extra' }] }, 'id is "extra", which is reserved'],
    [{ resources: [{ ...db, after: 'db' }] }, 'after is "db", but must be the ID of an earlier'],
    [{ resources: [{ ...db, prefers: 'hafour' }] }, 'prefers is "hafour", but must be one of'],
    [{ fencing: 'watchdog' }, 'add cluster/watchdogMs'],
    [{ properties: { 'no-quorum-polcy': 'stop' } }, 'did you mean no-quorum-policy?'],
    [{ resourceDefaults: { 'failure-timeout': 'soon' } }, 'is "soon", but must be a duration'],
    [{ quorum: { wait_for_al: '1' } }, 'which the daemon refuses'],
    [{ quorum: { wait_for_all: 'maybe' } }, 'cluster/quorum is {"wait_for_all":"maybe"}'],
  ] as const;
  for (const [change, message] of rows) {
    const cluster = { ...SMALL_SCENARIO.cluster, ...change };
    t.match(errorOf(JSON.stringify({ ...SMALL_SCENARIO, cluster })), message);
  }
  t.match(errorOf('{\n"seed": 1,\n}'), 'line 3: the file is not valid JSON');
  t.end();
});
