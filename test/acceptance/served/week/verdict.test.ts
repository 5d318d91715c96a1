import t from 'tap';
import { tableOf } from './table.ts';
import { bansIn, type Comparison, objectionsTo, type Outcome } from './verdict.ts';

const TARGET: Comparison = {
  service: 'shop',
  isTarget: true,
  controlMs: 0,
  pairMs: 0,
  moves: 0,
  isControlServed: true,
  isPairServed: true,
};
const BYSTANDER: Comparison = { ...TARGET, service: 'wiki', isTarget: false };
const QUIET: Outcome = { cause: 'routine', services: [], lostOrders: [], bans: [], fencings: 0 };

function judge(service: Partial<Comparison>, outcome: Partial<Outcome> = {}): readonly string[] {
  return objectionsTo({ ...QUIET, services: [{ ...TARGET, ...service }], ...outcome });
}

void t.test('the pair may lose 5 s more, and nothing if the control loses nothing', (t) => {
  t.same(judge({}), []);
  t.same(judge({ pairMs: 500 }), ['shop lost 0.5 s, control 0.0 s']);
  t.same(judge({ controlMs: 1000, pairMs: 6000 }), []);
  t.same(judge({ controlMs: 1000, pairMs: 6500 }), ['shop lost 6.5 s, control 1.0 s']);
  t.same(judge({ ...BYSTANDER, pairMs: 500 }), ['wiki lost 0.5 s, control 0.0 s']);
  t.same(judge({ moves: 1 }), ['shop moved 1 times']);
  t.end();
});

void t.test('a shared cause allows one move of the target', (t) => {
  const shared = { cause: 'shared' } as const;
  t.same(judge({ pairMs: 15_000, moves: 1 }, shared), []);
  t.same(judge({ pairMs: 15_500, moves: 1 }, shared), ['shop lost 15.5 s, control 0.0 s']);
  t.same(judge({ pairMs: 500 }, shared), ['shop lost 0.5 s, control 0.0 s']);
  t.same(judge({ moves: 2 }, shared), ['shop moved 2 times']);
  t.same(judge({ ...BYSTANDER, pairMs: 500, moves: 1 }, shared), [
    'wiki lost 0.5 s, control 0.0 s',
    'wiki moved 1 times',
  ]);
  t.end();
});

void t.test('a local fault must end within its limit, although the control stays down', (t) => {
  const down = { controlMs: 60_000, isControlServed: false, moves: 1 };
  const local = { cause: 'local', limitMs: 31_000 } as const;
  t.same(judge({ ...down, pairMs: 31_000 }, local), []);
  t.same(judge({ ...down, pairMs: 31_500 }, local), ['shop lost 31.5 s, limit 31.0 s']);
  t.same(judge({ ...down, isPairServed: false }, local), ['shop is not served again']);
  t.same(judge(down, { cause: 'shared' }), ['shop stays down on the control']);
  t.end();
});

void t.test('lost orders and bans always fail a row, and fencing outside maintenance', (t) => {
  const damage = { lostOrders: ['404 /orders/7'], bans: ['shop on a'], fencings: 1 };
  const always = ['1 orders are lost: 404 /orders/7', 'shop on a stays banned'];
  t.same(judge({}, damage), [...always, 'a node was fenced']);
  t.same(judge({ moves: 2 }, { ...damage, cause: 'maintenance' }), always);
  t.end();
});

void t.test('a ban is a constraint, or a fail count that has reached its threshold', (t) => {
  const xml = `<node name="a"><resource_history id="web" migration-threshold="3" fail-count="2">
    <resource_history id="db" migration-threshold="3" fail-count="3">
    <node name="b"><resource_history id="web" migration-threshold="3">
    <resource_history id="db" migration-threshold="1000000" fail-count="INFINITY">
    <ban id="cli-ban" resource="web" node="b" weight="-1000000"/>`;
  t.same(bansIn(xml), ['db on a', 'db on b', 'web on b']);
  t.end();
});

void t.test('the table shows the worst target and the worst bystander', (t) => {
  const services = [
    { ...TARGET, controlMs: 9000, pairMs: 9000 },
    { ...TARGET, controlMs: 1000, pairMs: 4000, moves: 1 },
    BYSTANDER,
    { ...BYSTANDER, pairMs: 500 },
  ];
  const table = tableOf([
    { number: 2, event: 'broken', hasPassed: false },
    { number: 1, event: 'kill', outcome: { ...QUIET, services }, hasPassed: true },
  ]);
  t.same(table.replace(/ +/g, ' ').split('\n').slice(2), [
    '| 1 | kill | 1.0 s | 4.0 s | | 0.5 s | 1 | passed |',
    '| 2 | broken | | | | | | FAILED |',
    '',
  ]);
  t.end();
});
