/** Tests what is planned for a replacement node. */
import { formatSteps } from '../../support/plan-text.js';
import { parseDisks } from '#src/recipes/hosts.js';
import { planVolume, type VolumeFacts } from '#src/workloads/volume/replacement.js';
import { formatDrbdResource } from '#src/workloads/volume/drbd.js';
import { findSingleResources } from '#src/host/cluster-units.js';
import t from 'tap';
import {
  cibWith,
  errorsOf,
  MIB,
  type NodeChanges,
  serviceNode,
  valueOf,
} from '../../support/recipe-facts.js';

const HOSTS = ['haone', 'hatwo'].map((name) => ({ ...serviceNode(name), disk: '/dev/sdb' }));
const FILE = formatDrbdResource(
  { name: 'shop', minor: 0, port: 7788, hosts: HOSTS },
  serviceNode('haone').drbd,
);

function plan(changes: NodeChanges, more: Partial<VolumeFacts> = {}) {
  const { disk: target, drbd, address } = serviceNode('hatwo', changes);
  const { disk: source } = serviceNode('haone', { disk: { uses: ['is held by drbd0'] } });
  return planVolume({
    name: 'shop',
    files: [FILE, ''],
    source,
    target,
    drbd,
    volumeBytes: 900 * MIB,
    addresses: [address],
    ...more,
  });
}

void t.test("a disk with another path changes the survivor's file, but not its disk", (t) => {
  const { steps, losses } = valueOf(plan({ disk: { stablePath: '/dev/disk/by-id/new' } }));
  t.match(steps, [
    { kind: 'file', node: 'haone', content: /on haone[^}]*"\/dev\/sdb".*on hatwo[^}]*by-id\/new/s },
    { kind: 'file', node: 'hatwo' },
    {
      node: 'hatwo',
      commands: [
        /modprobe drbd/,
        /drbdadm dump shop/,
        /rm -f .*shop.failed/,
        /enable .*volume-verify.timer/,
      ],
    },
    { kind: 'verify-disk', node: 'hatwo' },
    { node: 'hatwo', commands: ['drbdadm create-md --force shop', /drbdmeta/] },
  ]);
  t.same([steps.length, losses], [5, []]);
  t.end();
});

void t.test('existing content needs confirmation, and DRBD metadata is kept', (t) => {
  const withSignature = (type: string) =>
    valueOf(plan({ disk: { signatures: [{ type, label: 'old', uuid: '' }] } }));
  t.match(withSignature('ext4').losses, [{ token: 'hatwo:ext4:old' }]);
  t.notMatch(formatSteps(withSignature('drbd').steps), /wipefs|create-md/);
  t.end();
});

void t.test('an unsuitable disk or address is refused', (t) => {
  t.match(errorsOf(plan({ disk: { sizeBytes: 800 * MIB } })), 'use a disk of at least');
  t.equal(errorsOf(plan({ disk: { sizeBytes: 950 * MIB } })), '');
  t.match(errorsOf(plan({ disk: { uses: ['is mounted on /'] } })), 'is mounted on /');
  t.match(errorsOf(plan({}, { addresses: [] })), 'does not have the address 192.0.2.2');
  const restored = {
    drbd: { disks: ['/dev/sdb', '/dev/sdb'], resources: ['shop'], hasResourceFile: true },
  };
  t.equal(errorsOf(plan(restored, { files: [FILE, FILE] })), '');
  t.match(errorsOf(plan(restored)), 'belongs to an existing DRBD resource');
  t.end();
});

void t.test('--disk needs a volume only if there are several', (t) => {
  const parse = (volumes: readonly string[], ...values: readonly string[]) =>
    parseDisks(values, volumes, ['haone', 'hatwo']);
  t.equal(valueOf(parse(['shop'], '/dev/sdc'))('hatwo', 'shop'), '/dev/sdc');
  t.match(parse(['a', 'b'], '/dev/sdc'), { fault: 'the volumes are: a, b' });
  t.notOk(parse(['a', 'b'], 'a=/dev/sdc', 'b=/dev/sdc').ok);
  const diskOf = valueOf(parse(['a', 'b'], 'haone:a=/dev/sdc', 'hatwo:b=/dev/sdc'));
  t.same([diskOf('haone', 'a'), diskOf('hatwo', 'a')], ['/dev/sdc', undefined]);
  t.match(parse(['a'], 'other:/dev/sdc'), { fault: 'unknown node' });
  t.end();
});

void t.test('clones and unmanaged services keep running on a new node', (t) => {
  const unit = (id: string, inner = '') =>
    `<primitive id="${id}" class="systemd" type="${id}">${inner}</primitive>`;
  const unmanaged =
    '<meta_attributes id="m"><nvpair id="n" name="is-managed" value="false"/></meta_attributes>';
  const cib = cibWith(
    `<group id="g">${unit('nginx')}</group><clone id="c">${unit('ssh')}</clone>${unit('cron', unmanaged)}`,
  );
  t.same(findSingleResources(cib).units, ['nginx']);
  t.end();
});
