/** Golden clusters of two nodes, in crmsh syntax. */
import { AGAIN, type Cluster, type Step, UNFENCED, up } from './cluster.ts';

const PAIR = ['node 1: haone', 'node 2: hatwo'];
const FENCED_PAIR = [
  ...PAIR,
  'primitive fence-haone stonith:fence_apc_snmp params pcmk_host_list=haone pcmk_delay_base=15s op monitor interval=60s',
  'primitive fence-hatwo stonith:fence_apc_snmp params pcmk_host_list=hatwo op monitor interval=60s',
  'location fence-haone-elsewhere fence-haone -inf: haone',
  'location fence-hatwo-elsewhere fence-hatwo -inf: hatwo',
  'property stonith-enabled=true no-quorum-policy=ignore',
  'rsc_defaults resource-stickiness=100',
];

const BEGIN: Step = { name: 'begin', events: up('haone', 'hatwo') };

export const PAIRS: readonly Cluster[] = [
  {
    name: 'web-pair',
    lines: [
      ...FENCED_PAIR,
      'primitive ip IPaddr2 params ip=192.0.2.10 cidr_netmask=24 op monitor interval=10s timeout=20s',
      'primitive site apache params configfile=/etc/apache2/apache2.conf op monitor interval=15s timeout=20s op start interval=0 timeout=40s',
      'group web ip site',
      'location web-likes-haone web 50: haone',
    ],
    steps: [
      BEGIN,
      AGAIN,
      { name: 'site-dies', events: ['-i', 'site_monitor_15000@haone=7'] },
      { name: 'haone-fails', events: ['-f', 'haone'] },
      { name: 'haone-returns', events: up('haone') },
      { name: 'hatwo-standby', lines: ['node 2: hatwo attributes standby=on'] },
      { name: 'hatwo-online', lines: ['node 2: hatwo attributes standby=off'] },
    ],
  },
  {
    name: 'drbd-pair',
    lines: [
      ...FENCED_PAIR.slice(2),
      'node 1: haone attributes master-disk=10000',
      'node 2: hatwo attributes master-disk=1000',
      'primitive disk ocf:linbit:drbd params drbd_resource=r0 op monitor interval=29s role=Promoted op monitor interval=31s role=Unpromoted',
      'clone ms-disk disk meta promotable=true promoted-max=1 clone-max=2 notify=true',
      'primitive fs Filesystem params device=/dev/drbd0 directory=/srv/data fstype=ext4 op monitor interval=20s',
      'primitive db pgsql params pgdata=/srv/data/pg op monitor interval=30s timeout=30s',
      'primitive db-ip IPaddr2 params ip=192.0.2.20 op monitor interval=10s',
      'group database fs db db-ip',
      'colocation database-on-disk inf: database ms-disk:Promoted',
      'order disk-then-database Mandatory: ms-disk:promote database:start',
    ],
    steps: [
      BEGIN,
      { name: 'promoted' },
      {
        name: 'db-fails',
        events: ['-i', 'db_monitor_30000@haone=1'],
        failing: ['db_stop_0@haone=1'],
      },
      { name: 'stop-failed' },
      { name: 'haone-returns', events: up('haone') },
      {
        name: 'moved-by-hand',
        lines: ['location cli-prefer-database database role=Started inf: hatwo'],
      },
      { name: 'hatwo-shuts-down', events: ['-d', 'hatwo'] },
    ],
  },
  {
    name: 'unfenced-pair',
    lines: [
      ...PAIR,
      UNFENCED,
      'property no-quorum-policy=stop',
      'primitive a Dummy op monitor interval=10s meta migration-threshold=2',
      'primitive b Dummy op monitor interval=10s',
      'colocation b-with-a inf: b a',
      'order a-then-b Mandatory: a b',
    ],
    steps: [
      { ...BEGIN, failing: ['a_start_0@haone=1'] },
      { name: 'start-failed' },
      { name: 'monitor-fails', events: ['-i', 'a_monitor_10000@hatwo=7'] },
      { name: 'quorum-lost', events: ['-q', '0', '-d', 'haone'] },
      { name: 'quorum-back', events: ['-q', '1', ...up('haone')] },
    ],
  },
  {
    name: 'two-sites',
    lines: [
      ...PAIR,
      UNFENCED,
      'primitive shop Dummy op monitor interval=10s',
      'primitive ledger Dummy op monitor interval=10s',
      'rsc_ticket shop-here site-a: shop loss-policy=stop',
      'rsc_ticket ledger-here site-a: ledger loss-policy=freeze',
    ],
    steps: [
      BEGIN,
      { name: 'granted', events: ['-g', 'site-a'] },
      { name: 'standby', events: ['-b', 'site-a'] },
      { name: 'active', events: ['-e', 'site-a'] },
      { name: 'revoked', events: ['-r', 'site-a'] },
    ],
  },
  {
    name: 'sets-in-order',
    lines: [
      ...PAIR,
      UNFENCED,
      ...['a', 'b', 'c', 'd', 'e'].map((id) => `primitive ${id} Dummy op monitor interval=10s`),
      'order chain Mandatory: a ( b c ) d',
      'colocation together inf: ( b c ) a',
      'order e-if-both Optional: d e',
    ],
    steps: [
      { ...BEGIN, failing: ['b_start_0@haone=1', 'b_start_0@hatwo=1'] },
      { name: 'one-failed' },
      {
        name: 'a-unmanaged',
        meta: ['a is-managed=false'],
      },
      {
        name: 'maintenance',
        lines: ['property maintenance-mode=true'],
        events: ['-i', 'd_monitor_10000@haone=7'],
      },
      { name: 'over', lines: ['property maintenance-mode=false'] },
    ],
  },
  {
    name: 'levels-of-fencing',
    lines: [
      ...PAIR,
      'primitive board-haone stonith:fence_ipmilan params pcmk_host_list=haone op monitor interval=60s',
      'primitive board-hatwo stonith:fence_ipmilan params pcmk_host_list=hatwo op monitor interval=60s',
      'primitive outlets stonith:fence_apc_snmp params pcmk_host_map="haone:1;hatwo:2" op monitor interval=60s',
      'fencing_topology haone: board-haone outlets hatwo: board-hatwo outlets',
      'property stonith-enabled=true no-quorum-policy=ignore stonith-action=off priority-fencing-delay=10s',
      'primitive main Dummy meta priority=10 op monitor interval=10s on-fail=standby',
      'primitive side Dummy op monitor interval=10s on-fail=block',
    ],
    steps: [
      BEGIN,
      AGAIN,
      { name: 'main-fails', events: ['-i', 'main_monitor_10000@haone=1'] },
      { name: 'side-fails', events: ['-i', 'side_monitor_10000@hatwo=1'] },
      { name: 'hatwo-fails', events: ['-f', 'hatwo'] },
    ],
  },
  {
    name: 'remote-node',
    lines: [
      ...FENCED_PAIR,
      'primitive edge ocf:pacemaker:remote params server=192.0.2.40 reconnect_interval=60s op monitor interval=30s',
      'primitive sensor Dummy op monitor interval=10s',
      'location sensor-at-edge sensor inf: edge',
      'primitive console Dummy op monitor interval=10s',
    ],
    steps: [BEGIN, { name: 'connected' }, { name: 'hatwo-shuts-down', events: ['-d', 'hatwo'] }],
  },
  {
    name: 'containers',
    lines: [
      ...PAIR,
      UNFENCED,
      `xml '<bundle id="front"><podman image="registry.example/front:1" replicas="2"/><network ip-range-start="192.0.2.50" host-interface="eth0" host-netmask="24"><port-mapping id="front-80" port="80"/></network><storage><storage-mapping id="front-www" source-dir="/srv/www" target-dir="/var/www" options="rw"/></storage></bundle>'`,
      'primitive vip IPaddr2 params ip=192.0.2.60 op monitor interval=10s',
      'colocation vip-with-front inf: vip front',
      'order front-then-vip Mandatory: front vip',
    ],
    steps: [BEGIN, AGAIN, { name: 'haone-leaves', events: ['-d', 'haone'] }],
  },
];
