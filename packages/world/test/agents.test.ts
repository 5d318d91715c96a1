/** Tests the agent models and the ownership check, on both levels of the simulation. */
import t from 'tap';
import { simulatedPair } from './support/pair.js';

const MIGRATABLE = `<primitive id="web" class="ocf" provider="holdfast" type="service">
  <meta_attributes id="w-m"><nvpair id="w-a" name="allow-migrate" value="true"/></meta_attributes></primitive>`;

for (const level of ['packets', 'memberships'] as const) {
  void t.test(`${level}: a split fences the node without the delay after both timeouts`, (t) => {
    const { world, hatwo, runUntil } = simulatedPair({ level });
    const cutAt = world.now();
    const lost: unknown[] = [];
    world.on('powered-off', ({ node, cause, active }) => lost.push({ node, cause, active }));
    world.network.partition([['haone'], ['hatwo']]);
    runUntil('a node is fenced', () => lost.length > 0);
    t.ok(
      world.now() - cutAt > 2000 && world.now() - cutAt < 4000,
      `fenced after ${world.now() - cutAt} ms`,
    );
    world.run(10_000);
    t.same(lost, [{ node: 'haone', cause: 'fence', active: ['web'] }]);
    t.same(hatwo.services.running(), ['web']);
    t.equal(world.violation, undefined);
    t.end();
  });
}

void t.test('a live migration moves the service without starting it', (t) => {
  const { world, haone, hatwo } = simulatedPair({ web: MIGRATABLE, level: 'memberships' });
  const tasks: string[] = [];
  world.on(
    'operation-started',
    ({ node, op }) => op.resource === 'web' && tasks.push(`${op.task} on ${node}`),
  );
  haone.request('standby', {
    kind: 'set-attribute',
    node: haone.name,
    name: 'standby',
    value: 'on',
    lifetime: 'forever',
    user: 'test',
  });
  world.run(5000);
  t.same(tasks, [
    'migrate_to on haone',
    'migrate_from on hatwo',
    'stop on haone',
    'monitor on hatwo',
  ]);
  t.same([haone.services.active(), hatwo.services.running()], [[], ['web']]);
  t.end();
});

void t.test('a recurring monitor reports a crashed service', (t) => {
  const { world, haone } = simulatedPair({ level: 'memberships' });
  world.run(50_000);
  haone.services.crash('web');
  world.run(12_000);
  t.same(haone.services.running(), ['web']);
  t.end();
});

void t.test('a second owner is reported, even while the first is frozen', (t) => {
  const { world, haone, hatwo } = simulatedPair({ level: 'memberships' });
  haone.freeze(500);
  hatwo.services.activate('web', true);
  t.match(world.violation, {
    checker: 'two-owners',
    text: 'web starts on hatwo while it is active on haone',
  });
  t.end();
});
