import { migrationObstacles, parseXml, readConfiguration, type XmlElement } from '@holdfast/cib';
import { loadConfiguration } from '@holdfast/crm-language/test/support/configuration-lines.js';
import { readClusterFromXml } from '@holdfast/crm-status';
import { primitivesOf } from '@holdfast/status';
import t from 'tap';
import { adviceWarnings, timedResource } from '#src/core/draft/timeout-warnings.js';
import { valueOf } from '../../support/recipe-facts.js';

const ACTIONS = [
  ...['start', 'promote', 'notify', 'migrate_to'].map((name) => ({ name, timeout: '120s' })),
  { name: 'monitor', timeout: '30s' },
  { name: 'monitor', timeout: '40s', role: 'Master' },
  { name: 'monitor', timeout: '50s', depth: '10' },
];
const AGENT = 'primitive vm ocf:heartbeat:VirtualDomain';
const TIMED = `${AGENT} op start timeout=2min op monitor interval=10 timeout=30`;
const LIVE = 'meta allow-migrate=true';

function load(text: string): XmlElement {
  const empty =
    '<cib><configuration><nodes><node id="1" uname="a"/></nodes><resources/><constraints/></configuration></cib>';
  return loadConfiguration(valueOf(parseXml(empty)), text);
}

function warningsOf(text: string, actions = ACTIONS): readonly string[] {
  const cluster = readClusterFromXml(load(text), 0);
  return cluster.resources
    .flatMap(primitivesOf)
    .slice(0, 1)
    .flatMap((each) => adviceWarnings(timedResource(cluster, each), actions));
}

void t.test('one warning names every short timeout whose expiry interrupts the service', (t) => {
  for (const [text, fix] of [
    [AGENT, 'op start timeout=120s op monitor timeout=30s'],
    [TIMED],
    [`${TIMED}\nrsc_defaults allow-migrate=true`, 'op migrate_to timeout=120s'],
    [`${TIMED}\ngroup g vm ${LIVE}`, 'op migrate_to timeout=120s'],
    [`${AGENT} ${LIVE}\nop_defaults timeout=120s`],
    [`${TIMED} op migrate timeout=120s\ngroup g vm ${LIVE}`],
    [`${TIMED} op monitor interval=60 timeout=30 OCF_CHECK_LEVEL=10`, 'op monitor timeout=50s'],
    [`${TIMED} op monitor interval=5 on-fail=ignore op monitor interval=6 enabled=false`],
    [`${TIMED} op monitor interval=5 failure-threshold=3`],
    [
      `${TIMED} op monitor interval=9 timeout=30 role=Promoted\nclone c vm meta promotable=true notify=true clone-max=2`,
      'op monitor timeout=40s op promote timeout=120s',
    ],
    ['primitive vm systemd:vm'],
  ] as const)
    t.same(
      warningsOf(text).map((each) => each.split('; set ')[1]),
      fix === undefined ? [] : [fix],
      text,
    );
  t.match(warningsOf(`${TIMED}\ngroup g vm ${LIVE}`, ACTIONS.slice(0, 1)), [
    /has no action migrate_to/,
  ]);
  t.end();
});

void t.test('allow-migrate is reported if it cannot take effect', (t) => {
  const tied = (id: string): string =>
    `colocation ${id}-with inf: ${id} disks:Promoted\norder ${id}-after Mandatory: disks:promote ${id}:start`;
  const volume = (agent: string, meta = 'notify=true'): string =>
    `primitive disk ocf:${agent} drbd_resource=r0\nclone disks disk meta promotable=true ${meta}\n${tied('vm')}`;
  const own = 'holdfast:volume params allow_migration=true';
  for (const [text, reason] of [
    [volume('linbit:drbd params'), /one node at a time.*crm setup vm/],
    [volume('holdfast:volume params'), /allow_migration=true/],
    [volume('linbit:drbd params', 'promoted-max=2')],
    [volume(own)],
    [volume(own, ''), /notify true/],
    [`${volume(own)}\n${tied('fs')}`, /also needed by fs/],
    ['group g fs vm', /depends on fs/],
    ['group g vm fs'],
    ['order o Mandatory: fs vm'],
    ['order o Optional: fs vm\ncolocation c inf: vm fs'],
    ['clone all fs\norder o Mandatory: all vm\ncolocation c inf: vm all'],
  ] as const) {
    const cib = load(`${AGENT} ${LIVE}\nprimitive fs ocf:heartbeat:Filesystem\n${text}`);
    t.match(
      migrationObstacles(readConfiguration(cib).configuration).get('vm') ?? '',
      reason ?? /^$/,
      text,
    );
  }
  t.end();
});

void t.test('a clone of an agent that can promote must specify whether it is promotable', (t) => {
  const actions = ['promote', 'demote'].map((name) => ({ name, timeout: '10s' }));
  t.match(warningsOf(`${AGENT}\nclone c vm`, actions), [/^c: .*does not add promotable=true/]);
  for (const line of ['', 'ms c vm', 'clone c vm meta promotable=false'])
    t.same(warningsOf(`${AGENT}\n${line}`, actions), [], line);
  t.same(warningsOf(`${AGENT}\nclone c vm`, []), []);
  t.end();
});
