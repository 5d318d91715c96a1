/** Golden clusters of three nodes, in crmsh syntax. */
import { AGAIN, type Cluster, type Step, UNFENCED, up } from './cluster.ts';

const THREE = ['node 1: haone', 'node 2: hatwo', 'node 3: hathree'];
const BEGIN_THREE: Step = { name: 'begin', events: up('haone', 'hatwo', 'hathree') };

export const LARGER: readonly Cluster[] = [
  {
    name: 'cluster-filesystem',
    lines: [
      ...THREE,
      'primitive fence-all stonith:fence_ipmilan params pcmk_host_map="haone:1;hatwo:2;hathree:3" op monitor interval=60s',
      'primitive dlm ocf:pacemaker:controld op monitor interval=60s timeout=60s',
      'primitive lvm LVM-activate params vgname=shared vg_access_mode=lvmlockd op monitor interval=30s',
      'primitive gfs Filesystem params device=/dev/shared/data directory=/srv/shared fstype=gfs2 op monitor interval=20s on-fail=fence',
      'group storage dlm lvm gfs',
      'clone storage-all storage meta interleave=true',
      'primitive mail Dummy op monitor interval=10s',
      'colocation mail-with-storage inf: mail storage-all',
      'order storage-then-mail Mandatory: storage-all mail',
    ],
    steps: [
      BEGIN_THREE,
      AGAIN,
      { name: 'filesystem-fails', events: ['-i', 'gfs_monitor_20000@haone=1'] },
      { name: 'after-the-fence' },
      { name: 'returns', events: up('haone', 'hatwo', 'hathree') },
    ],
  },
  {
    name: 'machines-that-migrate',
    lines: [
      ...THREE,
      UNFENCED,
      'primitive vm1 VirtualDomain params config=/etc/libvirt/vm1.xml meta allow-migrate=true op monitor interval=10s',
      'primitive vm2 VirtualDomain params config=/etc/libvirt/vm2.xml meta allow-migrate=true priority=5 op monitor interval=10s',
      'primitive net Dummy op monitor interval=20s',
      'clone net-all net meta interleave=true',
      'order net-then-vm1 Mandatory: net-all vm1',
      'colocation apart -100: vm1 vm2',
      'location vm1-likes-haone vm1 100: haone',
    ],
    steps: [
      BEGIN_THREE,
      AGAIN,
      { name: 'haone-standby', lines: ['node 1: haone attributes standby=on'] },
      { name: 'haone-online', lines: ['node 1: haone attributes standby=off'] },
      {
        name: 'migration-fails',
        failing: ['vm1_migrate_to_0@hatwo=1', 'vm1_migrate_to_0@hathree=1'],
      },
      { name: 'after-the-failure' },
    ],
  },
  {
    name: 'balanced-by-use',
    lines: [
      'node 1: haone utilization cpu=4 memory=8192',
      'node 2: hatwo utilization cpu=8 memory=4096',
      'node 3: hathree utilization cpu=2 memory=2048',
      UNFENCED,
      'property placement-strategy=balanced',
      ...[1, 2, 3, 4, 5].map(
        (n) =>
          `primitive job${n} Dummy utilization cpu=${n} memory=1024 meta priority=${n} op monitor interval=10s`,
      ),
    ],
    steps: [BEGIN_THREE, AGAIN, { name: 'hatwo-leaves', events: ['-d', 'hatwo'] }],
  },
  {
    name: 'replicated-database',
    lines: [
      'node 1: haone attributes master-pg=1000',
      'node 2: hatwo attributes master-pg=100',
      'node 3: hathree attributes master-pg=-1',
      UNFENCED,
      'primitive pg ocf:heartbeat:pgsqlms op monitor interval=15s role=Promoted op monitor interval=16s role=Unpromoted',
      'clone pg-all pg meta promotable=true notify=true',
      'primitive write-ip IPaddr2 params ip=192.0.2.30 op monitor interval=10s',
      'primitive read-ip IPaddr2 params ip=192.0.2.31 op monitor interval=10s',
      'colocation write-with-promoted inf: write-ip pg-all:Promoted',
      'colocation read-with-unpromoted 100: read-ip pg-all:Unpromoted',
      'order promote-then-write Mandatory: pg-all:promote write-ip:start symmetrical=false',
      'order demote-then-write Mandatory: pg-all:demote write-ip:stop symmetrical=false',
    ],
    steps: [
      BEGIN_THREE,
      { name: 'promoted' },
      { name: 'promoted-dies', events: ['-i', 'pg_monitor_15000@haone=9'] },
      {
        name: 'other-is-better',
        lines: ['node 1: haone attributes master-pg=10', 'node 2: hatwo attributes master-pg=1000'],
      },
      { name: 'hatwo-leaves', events: ['-d', 'hatwo'] },
    ],
  },
  {
    name: 'spread-by-rules',
    lines: [
      'node 1: haone attributes rack=a ssd=yes',
      'node 2: hatwo attributes rack=b',
      'node 3: hathree attributes rack=b ssd=yes',
      UNFENCED,
      'property symmetric-cluster=false',
      'primitive cache Dummy op monitor interval=10s',
      'primitive store Dummy op monitor interval=10s',
      'primitive log Dummy op monitor interval=10s',
      'location cache-on-ssd cache rule 100: ssd eq yes',
      'location store-in-rack store rule 50: rack eq b and defined ssd rule 10: rack eq b',
      'location log-anywhere log rule 1: defined #uname',
      'colocation log-apart -inf: log store',
    ],
    steps: [
      BEGIN_THREE,
      AGAIN,
      { name: 'hathree-leaves', events: ['-d', 'hathree'] },
      {
        name: 'cache-stopped',
        meta: ['cache target-role=Stopped'],
      },
    ],
  },
  {
    name: 'one-of-many',
    lines: [
      ...THREE,
      UNFENCED,
      'primitive worker Dummy op monitor interval=10s',
      'clone workers worker meta clone-max=4 clone-node-max=2 globally-unique=true',
      'primitive agent Dummy op monitor interval=10s',
      'clone agents agent meta ordered=true clone-min=2',
      'order agents-then-workers Mandatory: agents workers',
    ],
    steps: [
      BEGIN_THREE,
      AGAIN,
      { name: 'hathree-leaves', events: ['-d', 'hathree'] },
      {
        name: 'fewer-workers',
        meta: ['workers clone-max=2', 'workers clone-node-max=1'],
      },
    ],
  },
];
