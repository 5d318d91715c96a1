/**
 * Regression tests for administrators' clusters that were once scheduled incorrectly. Each expects the result of
 * `crm_simulate` or a better one.
 */
import t from 'tap';
import {
  type Behaviour,
  meta,
  parameters,
  primitive,
  proveAll,
  RUNS,
  say,
  STOPPED,
} from './support/cluster.js';

const database = `<clone id="databases">${meta('databases', { promotable: 'true' })}${primitive('db')}</clone>`;
const service = (id: string): string => `<primitive id="${id}" template="services"/>`;
const remote = `<primitive id="far" class="ocf" provider="pacemaker" type="remote">${parameters('far', { reconnect_interval: '600s' })}</primitive>`;
const FAR_FAILED = ['start 0', 'monitor/60000 1', 'stop 0'];
const byName = (node: string): string =>
  `<rsc_location id="l" rsc="web"><rule id="r" score="100"><expression id="e" attribute="#uname" operation="eq" value="${node}"/></rule></rsc_location>`;

const unfencing = `<primitive id="scsi" class="stonith" type="fence_scsi">${meta('scsi', { provides: 'unfencing' })}</primitive><clone id="locks">${primitive('dlm')}</clone>`;
const OPENED = { '#node-unfenced': '1' };

const libvirt = `<clone id="hosts">${meta('hosts', { interleave: 'true' })}${primitive('libvirtd')}</clone>${primitive('vm', meta('vm', { 'allow-migrate': 'true' }))}`;
const onHosts = `<rsc_colocation id="c" rsc="vm" with-rsc="hosts" score="INFINITY"/><rsc_order id="o" kind="Optional" first="hosts" then="vm"/>`;

const clone = (id: string): string =>
  `<clone id="${id}s">${meta(`${id}s`, { interleave: 'true' })}${primitive(id)}</clone>`;
const guest = (id: string, node: string): string =>
  primitive(id, meta(id, { 'remote-node': node }));
const then = (first: string, next: string): string =>
  `<rsc_order id="o-${next}" first="${first}" then="${next}"/><rsc_colocation id="c-${next}" rsc="${next}" with-rsc="${first}" score="INFINITY"/>`;

const behaviours: readonly Behaviour[] = [
  {
    why: 'the dependents of a promoted instance restart with it when its own dependency is recovered',
    shape: {
      resources: `${clone('lvm')}${database}${primitive('web')}`,
      constraints: `${then('lvms', 'databases')}<rsc_order id="o" first="databases" first-action="promote" then="web" then-action="start"/>`,
      nodes: {
        haone: {
          is: 'online',
          transient: { 'master-db': '10' },
          has: { lvm: ['start 0', 'monitor/10000 7'], db: ['promote 0'], web: RUNS },
        },
      },
    },
    decided: [
      'stop web on haone',
      'demote db on haone after stop web on haone',
      'stop db on haone after demote db on haone, stop web on haone',
      'stop lvm on haone after demote db on haone, stop db on haone, stop web on haone',
      'cancel monitor/10000 of lvm on haone after stop lvm on haone',
      'start lvm on haone after demote db on haone, stop db on haone, stop lvm on haone, stop web on haone',
      'start db on haone after demote db on haone, start lvm on haone, stop db on haone, stop lvm on haone, stop web on haone',
      'promote db on haone after demote db on haone, start db on haone, start lvm on haone, stop db on haone, stop lvm on haone, stop web on haone',
      'start web on haone after promote db on haone, stop web on haone',
    ],
  },
  {
    why: 'what a template stands for starts after a promotion, though only the first action is written',
    shape: {
      resources: `<template id="services" class="ocf" provider="heartbeat" type="Dummy"/>${database}${service('ip')}${service('web')}`,
      constraints: '<rsc_order id="o" first="databases" first-action="promote" then="services"/>',
      nodes: {
        haone: {
          is: 'online',
          transient: { 'master-db': '10' },
          has: { db: RUNS, ip: STOPPED, web: STOPPED },
        },
      },
    },
    decided: [
      'promote db on haone',
      'start ip on haone after promote db on haone',
      'start web on haone after promote db on haone',
    ],
  },
  {
    why: 'a rule on #uname finds a remote node that only its connection names',
    shape: {
      resources: `<primitive id="far" class="ocf" provider="pacemaker" type="remote"/>${primitive('web')}`,
      constraints: byName('far'),
      nodes: {
        haone: { is: 'online', has: { 'far remote pacemaker': RUNS, web: STOPPED } },
        far: { is: 'remote', has: { web: STOPPED } },
      },
    },
    decided: ['start web on far'],
  },
  {
    why: 'a remote node that has been fenced is left alone until its connection is tried again',
    shape: {
      resources: remote,
      nodes: {
        haone: { is: 'online', has: { 'far remote pacemaker': FAR_FAILED } },
        far: { is: 'remote', fenced: true },
      },
    },
    decided: [],
  },
  {
    why: 'a remote node whose connection failed is fenced once',
    shape: {
      resources: remote,
      nodes: {
        haone: { is: 'online', has: { 'far remote pacemaker': FAR_FAILED } },
        far: { is: 'remote' },
      },
    },
    decided: ['fence far'],
  },
  {
    why: 'a changed device opens anew the way of the node it runs on, and of no other',
    shape: {
      resources: unfencing,
      nodes: {
        haone: {
          is: 'online',
          transient: OPENED,
          has: { 'scsi fence_scsi - stonith': ['start 0 changed'], dlm: RUNS },
        },
        hatwo: {
          is: 'online',
          transient: OPENED,
          has: { 'scsi fence_scsi - stonith': STOPPED, dlm: RUNS },
        },
      },
    },
    decided: [
      'stop scsi on haone',
      'stop dlm on haone',
      'fence haone after stop dlm on haone',
      'start scsi on haone after fence haone, stop scsi on haone',
      'start dlm on haone after fence haone, stop dlm on haone',
    ],
  },
  {
    why: 'a group of which one member finds no room is not promoted, and that member stops',
    shape: {
      resources: `<clone id="databases">${meta('databases', { promotable: 'true' })}<group id="both">${primitive('db')}${primitive('agent', '<utilization id="u"><nvpair id="u1" name="cpu" value="3"/></utilization>')}</group></clone>`,
      properties: { 'placement-strategy': 'utilization' },
      nodes: {
        haone: { is: 'online', transient: { 'master-db': '10' }, has: { db: RUNS, agent: RUNS } },
      },
    },
    decided: [
      'stop agent on haone',
      'load_stopped_haone of  on haone is implied after stop agent on haone',
    ],
  },
  {
    why: 'a machine that was started where it was to migrate to is past that migration',
    shape: {
      resources: primitive('vm', meta('vm', { 'allow-migrate': 'true' })),
      nodes: {
        haone: { is: 'online', has: { vm: ['probe 7', 'start 0'] } },
        hatwo: {
          is: 'online',
          has: { vm: ['probe 7', 'start 0', 'migrate_to:hatwo:haone 0', 'stop 0'] },
        },
      },
    },
    decided: [],
  },
  {
    why: 'libvirtd stops only when its machine has migrated away, though the order is optional',
    shape: {
      resources: libvirt,
      constraints: onHosts,
      nodes: {
        haone: { is: 'online', attributes: { standby: 'on' }, has: { libvirtd: RUNS, vm: RUNS } },
        hatwo: { is: 'online', has: { libvirtd: RUNS, vm: STOPPED } },
      },
    },
    decided: [
      'migrate_to vm on haone',
      'migrate_from vm on hatwo after migrate_to vm on haone',
      'stop vm on haone after migrate_from vm on hatwo',
      'stop libvirtd on haone after stop vm on haone',
      'start of vm on hatwo is implied after migrate_from vm on hatwo, stop vm on haone',
    ],
  },
  {
    why: 'libvirtd does not wait for a machine that can leave only when it runs at the other place',
    shape: {
      resources: libvirt,
      constraints: onHosts,
      nodes: {
        haone: { is: 'online', attributes: { standby: 'on' }, has: { libvirtd: RUNS, vm: RUNS } },
        hatwo: { is: 'online', has: { libvirtd: STOPPED, vm: STOPPED } },
      },
    },
    decided: [
      'stop libvirtd on haone',
      'start libvirtd on hatwo after stop libvirtd on haone',
      'migrate_to vm on haone after start libvirtd on hatwo, stop libvirtd on haone',
      'migrate_from vm on hatwo after migrate_to vm on haone',
      'stop vm on haone after migrate_from vm on hatwo',
      'start of vm on hatwo is implied after migrate_from vm on hatwo, start libvirtd on hatwo, stop libvirtd on haone, stop vm on haone',
    ],
  },
  {
    why: 'a managed member of an unmanaged group waits for what its group waits for',
    shape: {
      resources: `${primitive('a')}<group id="site">${meta('site', { 'is-managed': 'false' })}${primitive('vip', meta('vip', { 'is-managed': 'true' }))}</group>`,
      constraints: '<rsc_order id="o" first="a" then="site"/>',
      nodes: { haone: { is: 'online', has: { a: STOPPED, vip: STOPPED } } },
    },
    decided: ['start a on haone', 'start vip on haone after start a on haone'],
  },
  {
    why: 'what follows a bundle is started again when its containers start, wherever they do',
    shape: {
      resources: `<bundle id="b"><podman image="i" replicas="1"/></bundle>${primitive('vip')}`,
      constraints: `<rsc_location id="l" rsc="b" node="hatwo" score="100"/><rsc_order id="o" first="b" then="vip"/>`,
      nodes: {
        haone: { is: 'online', has: { vip: RUNS, 'b-podman-0 podman': STOPPED } },
        hatwo: { is: 'online', has: { vip: STOPPED, 'b-podman-0 podman': STOPPED } },
      },
    },
    decided: [
      'start b-podman-0 on hatwo',
      'monitor b-podman-0 on hatwo after start b-podman-0 on hatwo',
      'stop vip on haone',
      'start vip on haone after start b-podman-0 on hatwo, stop vip on haone',
    ],
  },
  {
    why: 'a failure of a bundle connection is forgotten when the container has another address',
    shape: {
      resources: `<bundle id="b"><podman image="i" replicas="1"/><network control-port="3121"/>${primitive('web')}</bundle>`,
      nodes: {
        haone: {
          is: 'online',
          has: {
            'b-podman-0 podman': RUNS,
            'b-0 remote pacemaker': ['start 0', '!monitor/30000 1'],
          },
        },
      },
    },
    decided: [
      'forget failures of b-0 on haone',
      'stop b-0 on haone',
      'stop b-podman-0 on haone after stop b-0 on haone',
      'start b-podman-0 on haone after stop b-podman-0 on haone',
      'start b-0 on haone after forget failures of b-0 on haone, start b-podman-0 on haone, stop b-0 on haone',
      'monitor b-0 on haone after start b-0 on haone',
      'probe web on b-0 after start b-0 on haone',
      'monitor b-podman-0 on haone after start b-podman-0 on haone',
      'start web on b-0 after probe web on b-0, start b-0 on haone, start b-podman-0 on haone',
    ],
  },
  {
    why: 'a group stays together on one of two guests',
    shape: {
      resources: `${guest('vm1', 'g1')}${guest('vm2', 'g2')}<group id="site">${primitive('fs')}${primitive('web')}</group>`,
      constraints: '<rsc_location id="l" rsc="site" node="g1" score="500"/>',
      nodes: {
        haone: {
          is: 'online',
          has: {
            vm1: RUNS,
            vm2: RUNS,
            'g1 remote pacemaker': RUNS,
            'g2 remote pacemaker': RUNS,
            fs: STOPPED,
            web: STOPPED,
          },
        },
        g1: { is: 'remote', has: { fs: STOPPED, web: STOPPED } },
        g2: { is: 'remote', has: { fs: STOPPED, web: STOPPED } },
      },
    },
    decided: [
      'start fs on g1',
      'start web on g1 after start fs on g1',
      'monitor g1 on haone',
      'monitor g2 on haone',
    ],
  },
];

proveAll(behaviours);

void t.test('a user of a file system stops before it, even if an underlying clone changes', (t) => {
  const decided = say({
    resources: `${clone('dlm')}${clone('clvmd')}${clone('fs')}${primitive('app')}`,
    constraints: `${then('dlms', 'clvmds')}${then('clvmds', 'fss')}${then('fss', 'app')}`,
    nodes: { haone: { is: 'online', has: { dlm: STOPPED, clvmd: RUNS, fs: RUNS, app: RUNS } } },
  });
  t.ok(decided.includes('stop fs on haone after stop app on haone'), decided.join('; '));
  t.end();
});
