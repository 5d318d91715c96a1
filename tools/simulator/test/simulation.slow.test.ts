/** Tests the drawn scenarios, and that a few of them violate no check. */
import { METHOD_NAMES, READING_METHODS } from '@holdfast/ipc';
import t from 'tap';
import { drawScenario } from '#src/draw/scenario.js';
import { styleOfSeed, STYLES } from '#src/draw/styles.js';
import { EXERCISES } from '#src/exercises/exercises.js';
import { outcomeOf } from '#src/outcome.js';
import { FENCING_DESIGNS, MOMENTS, RESOURCE_KINDS } from '#src/scenario/scenario.js';
import { STEP_KINDS } from '#src/steps/kinds.js';

/** The methods that need write access, but send no request to the node's state machine. */
const WITHOUT_REQUEST: Readonly<Record<string, string>> = {
  'alert.test': 'runs an alert agent',
  'cib.refused': 'records in the history that the shell refused a change',
  'cib.verify': 'only checks a change',
  'node.command': 'runs outside the state machines',
  'patch.discard': 'removes a record outside the state machines',
  'patch.plan': 'runs checks on the hosts',
  'patch.status': 'only reads a file',
  'patch.verify': 'only queries the other daemon',
  'rehearsal.follow': 'follows or cancels a rehearsal',
  'rehearsal.plan': 'runs checks on the hosts',
  'rehearsal.start': 'combines configuration changes and drills',
  'resource.files': 'only reads files',
  'resource.preflight': 'runs checks on the hosts',
  'resource.run': 'runs an agent outside the cluster, which waives the guarantee of one owner',
  'session.call': 'calls one of the other methods for a web session',
  'session.check': 'only affects web sessions',
  'session.close': 'only affects web sessions',
  'session.open': 'only affects web sessions',
  'web.reload': 'only affects the web process',
};

void t.test('a simulated operator calls every socket method that changes something', (t) => {
  const called = new Set(Object.values(STEP_KINDS).flatMap(({ methods = [] }) => methods));
  const missing = METHOD_NAMES.filter((name) => !READING_METHODS.has(name) && !called.has(name));
  t.same(missing.toSorted(), Object.keys(WITHOUT_REQUEST), 'add a kind of step for a new method');
  t.end();
});

void t.test('the same seed gives a byte-identical history, and violates no check', (t) => {
  for (const level of ['packets', 'memberships'] as const) {
    const run = (seed: number) =>
      outcomeOf({ seed, level, nodeCount: 2, ticks: 20 }, { isStory: true });
    const [first, again, other] = [run(3), run(3), run(4)];
    t.equal(again.story.join('\n'), first.story.join('\n'), level);
    t.equal(again.hash, first.hash);
    t.not(other.hash, first.hash, 'a different seed gives a different history');
    t.same([first.violation, other.violation], [undefined, undefined]);
  }
  t.end();
});

void t.test('a drawn scenario has the requested node count and duration', (t) => {
  for (const nodeCount of [2, 3, 4, 5])
    t.equal(drawScenario({ seed: 9, nodeCount }).cluster.nodes, nodeCount);
  t.equal(drawScenario({ seed: 9, ticks: 33 }).lengthMs, 33_000);
  t.equal(
    drawScenario({ seed: 9, cuts: 7 }).steps.filter(({ kind }) => kind === 'split').length,
    7,
  );
  t.end();
});

void t.test('the first 130 seeds have every style', (t) => {
  const drawn = Array.from({ length: 130 }, (_, index) => styleOfSeed(index + 1, () => true).style);
  const missing = Object.entries(STYLES).filter(([, style]) => !drawn.includes(style));
  t.same(missing, []);
  t.end();
});

void t.test(
  '1,000 seeds draw every kind of step, exercise, moment, resource, fencing and heuristics',
  (t) => {
    const scenarios = Array.from({ length: 1000 }, (_, index) => drawScenario({ seed: index + 1 }));
    const clusters = scenarios.map(({ cluster }) => cluster);
    const steps = scenarios.flatMap((scenario) => scenario.steps);
    const missing = (all: readonly unknown[], drawn: readonly unknown[]) =>
      all.filter((each) => !drawn.includes(each));
    t.same(
      missing(
        Object.keys(STEP_KINDS),
        steps.map(({ kind }) => kind),
      ),
      [],
    );
    t.same(
      missing(
        Object.keys(EXERCISES),
        scenarios.flatMap(({ exercises = [] }) => exercises),
      ),
      [],
    );
    t.same(
      missing(
        MOMENTS,
        steps.map(({ when }) => when),
      ),
      [],
    );
    t.same(
      missing(
        RESOURCE_KINDS,
        clusters.flatMap(({ resources }) => resources.map(({ kind }) => kind)),
      ),
      [],
    );
    t.same(
      missing(
        FENCING_DESIGNS,
        clusters.map(({ fencing }) => fencing),
      ),
      [],
    );
    t.same(
      missing(
        ['on', 'sync', undefined],
        clusters.map(({ heuristics }) => heuristics),
      ),
      [],
    );
    t.end();
  },
);
