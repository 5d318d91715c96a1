/** Tests which resources `crm setup remove` takes, and which database it names as the newest. */
import { ok } from '@holdfast/base';
import { parseXml } from '@holdfast/cib';
import type { RemovalContext } from '#src/workloads/common/removal.js';
import { guestRemoval } from '#src/workloads/guest/remove.js';
import { newestDatabase } from '#src/workloads/postgres/remove.js';
import { findRemovableSetup } from '#src/workloads/common/setups.js';
import t from 'tap';
import { cibWith, errorsOf, valueOf } from '../../support/recipe-facts.js';
import { scriptedNode } from '../../support/scripted-node.js';

const primitive = (id: string, type = 'service'): string =>
  `<primitive id="${id}" class="ocf" provider="holdfast" type="${type}"/>`;
const clone = (id: string, child: string, type: string): string =>
  `<clone id="${id}">${primitive(child, type)}</clone>`;
const group = (id: string, more = ''): string =>
  `<group id="${id}">${primitive(`${id}-service`)}${more}</group>`;
const service = (name: string): string =>
  group(name) + clone(`${name}-volumes`, `${name}-volume`, 'volume');
const postgres = (name: string): string =>
  primitive(`${name}-address`, 'address') + clone(`${name}-clone`, name, 'postgres');

const RESOURCES = [
  ...[
    service('shop'),
    service('shop-2'),
    postgres('db'),
    group('app'),
    primitive('cron'),
    group('web', primitive('mail')),
  ],
  ...[
    clone('k-nodes', 'k-node', 'kubernetes'),
    primitive('k-address', 'address'),
    service('k-etcd'),
  ],
  ...[
    clone('q-nodes', 'q-node', 'kubernetes'),
    clone('q-kines', 'q-kine', 'kine'),
    postgres('q-db'),
  ],
].join('');

function removed(name: string, constraints = ''): string {
  const xml = `<cib><configuration><resources>${RESOURCES}</resources><constraints>${constraints}</constraints></configuration></cib>`;
  const setup = findRemovableSetup(valueOf(parseXml(xml)), name);
  return setup.ok ? setup.value.resources.map(({ id }) => id).join(' ') : errorsOf(setup);
}

void t.test('each recipe is recognized by its structure', (t) => {
  t.equal(removed('shop'), 'shop shop-volumes');
  t.equal(removed('db'), 'db-address db-clone');
  t.equal(removed('k'), 'k-address k-nodes k-etcd k-etcd-volumes');
  t.equal(removed('q'), 'q-nodes q-kines q-db-address q-db-clone');
  t.match(removed('q-db'), /is a part of q; .* crm setup remove q$/);
  t.match(removed('db-clone'), /crm setup remove db$/);
  t.match(
    removed('cron'),
    /no setup named cron \(existing setups: k, q, db, shop, shop-2, app, web\)/,
  );
  t.match(removed('web'), /mail was added to web/);
  t.end();
});

void t.test('only a mandatory dependency prevents the removal', (t) => {
  const colocation = (score: string): string =>
    `<rsc_colocation id="app-with-db" rsc="app" with-rsc="db-clone" score="${score}"/>`;
  t.equal(
    removed('db', colocation('INFINITY')),
    'app depends on db; run crm setup remove app first',
  );
  t.equal(removed('app', colocation('INFINITY')), 'app');
  t.equal(removed('db', colocation('-INFINITY')), 'db-address db-clone');
  t.match(
    removed('shop', '<rsc_order id="o" first="shop-service" then="cron"/>'),
    /cron depends on shop; .* constraint o /,
  );
  t.equal(removed('app', '<rsc_order id="o" first="app" then="cron" kind="Optional"/>'), 'app');
  const set =
    '<resource_set id="s"><resource_ref id="app"/><resource_ref id="cron"/></resource_set>';
  t.match(removed('app', `<rsc_order id="o">${set}</rsc_order>`), /cron depends on app/);
  t.end();
});

void t.test('the newest database is named only if it is known', (t) => {
  const rows = [
    ['the last primary', {}, { wasPrimary: true }, 'b'],
    ['a failover after a crash', { wasPrimary: true }, { wasPrimary: true, timeline: 2 }, 'b'],
    ['a replaced database', {}, { wasPrimary: true, timeline: 5, isOutdated: true }, 'a'],
    ['two primaries', { wasPrimary: true }, { wasPrimary: true }, undefined],
    ['an unreadable copy', {}, { timeline: 0 }, undefined],
  ] as const;
  const standby = { isOutdated: false, timeline: 1, wasPrimary: false };
  for (const [why, a, b, expected] of rows)
    t.equal(
      newestDatabase([
        { ...standby, ...a, node: 'a' },
        { ...standby, ...b, node: 'b' },
      ]),
      expected,
      why,
    );
  t.end();
});

void t.test('a guest is copied from its volume, unless that is known to be empty', async (t) => {
  const definition = Buffer.from(
    "<domain type='kvm'><name>till</name><memory>65536</memory><devices/></domain>",
  );
  for (const [probed, copies] of [
    ['empty\n', false],
    ['', true],
    [undefined, true],
  ] as const) {
    const nodes = ['haone', 'hatwo'].map((name) => {
      const node = scriptedNode(name, (words) =>
        words.includes('probe') ? probed : 'free=99999999\n',
      );
      return {
        ...node,
        access: { ...node.access, readFile: () => Promise.resolve(ok(definition)) },
      };
    });
    const context = { nodes, cib: cibWith(), cluster: { nodes: [] }, stamp: 'T' };
    const { actions = [], lastSteps = [] } = valueOf(
      await guestRemoval(context as unknown as RemovalContext, {
        id: 'till',
        agent: { class: 'ocf', provider: 'holdfast', type: 'vm' },
        parameters: { config: '/till.xml', volume: 'till' },
      }),
    );
    t.equal(actions.length, Number(copies));
    t.same(
      lastSteps.map(({ title }) => title),
      [
        ...(copies ? ['give till back to libvirt'] : []),
        'set /till.xml aside',
        'set /till.xml aside',
      ],
    );
  }
});
