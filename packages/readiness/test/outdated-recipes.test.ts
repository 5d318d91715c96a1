/** The configurations are those that `crm setup` of 0.5.0 has written. */
import { recipeUpdates } from '@holdfast/findings';
import { serviceCheckFindings } from '@holdfast/findings/producers';
import { readClusterStatus } from '@holdfast/status';
import t from 'tap';
import { settledCluster } from './support/settled.ts';

const SHOP = [
  'primitive shop-filesystem ocf:holdfast:filesystem params device=/dev/drbd0 directory=/srv/shop op start timeout=60s',
  'primitive shop-service systemd:shop meta service-check=80 op start timeout=120s',
  'group shop shop-filesystem shop-service',
];
const WIKI = [
  'primitive wiki-service ocf:holdfast:service params command=wiki monitor_url="http://localhost:81/" op start timeout=60s',
  'group wiki wiki-service',
  'colocation wiki-with-shop inf: wiki shop',
  'order wiki-after-shop Mandatory: shop:start wiki:start',
];

function statusOf(...lines: readonly string[]) {
  const { cib, now } = settledCluster(['a', 'b'], ['property stonith-enabled=false', ...lines]);
  return readClusterStatus(cib, now);
}

const commandsFor = (...lines: readonly string[]) =>
  recipeUpdates(statusOf(...lines)).flatMap(({ commands }) =>
    commands.map((each) => each.join(' ')),
  );

void t.test('each service gets one finding, whose command makes all changes', (t) => {
  t.same(
    serviceCheckFindings(statusOf(...SHOP, ...WIKI), { records: [], rehearsed: [] })
      .filter(({ code }) => code === 'recipe-outdated')
      .map(({ fix }) => fix),
    ['crm setup update wiki', 'crm setup update shop'],
  );
  t.same(commandsFor(...SHOP, ...WIKI), [
    'configure order wiki-after-shop-filesystem Mandatory: shop-filesystem:start wiki:start',
    'configure set wiki-after-shop.kind Optional',
    'configure set shop-service.start.timeout 300s',
    'configure set wiki-service.start.timeout 300s',
    'resource meta wiki-service set service-check http://localhost:81/',
    'resource param wiki-service delete monitor_url',
  ]);
  t.end();
});

void t.test("a database's address is made to stop after the demotion", (t) => {
  const database = (order: string) => [
    'primitive db ocf:holdfast:postgres params pgdata=/srv/db',
    'clone db-clone db meta promotable=true notify=true',
    'primitive db-address ocf:holdfast:address params ip=192.0.2.9',
    'colocation db-address-with-primary inf: db-address db-clone:Promoted',
    `order ${order} Mandatory: db-clone:promote db-address:start`,
  ];
  const added =
    'order db-address-after-demotion Optional: db-clone:demote db-address:stop symmetrical=false';
  t.same(commandsFor(...database('db-address-after-promotion')), [
    'configure set db-address-after-promotion.symmetrical false',
    `configure ${added}`,
  ]);
  t.same(commandsFor(...database('db-address-after-promotion'), added), []);
  t.same(commandsFor(...database('my-own-order')), []);
  t.end();
});

void t.test("the user's own settings stay", (t) => {
  for (const lines of [
    ['primitive web systemd:web op start timeout=100s', 'group site web'],
    ['primitive a-service systemd:a op start timeout=30s', 'group a a-service'],
    ['primitive a-service systemd:a op start timeout=15min', 'group a a-service'],
    [
      'primitive a-service ocf:holdfast:service params command=a monitor_tcp=80 monitor_command=b',
      'group a a-service',
    ],
    [
      'primitive a-service ocf:holdfast:service params command=a monitor_tcp=80 meta service-check=81',
      'group a a-service',
    ],
    [
      'primitive k-etcd-service ocf:holdfast:service params command=etcd monitor_tcp=80',
      'group k-etcd k-etcd-service',
    ],
  ])
    t.same(commandsFor(...lines), [], lines.join());
  t.end();
});
