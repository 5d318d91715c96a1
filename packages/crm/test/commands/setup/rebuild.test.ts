/** Tests when a rebuild creates an empty volume, and when it keeps or refuses a disk. */
import { formatSteps } from '../../support/plan-text.js';
import type { DiskFacts } from '#src/workloads/volume/disk.js';
import { formatDrbdResource } from '#src/workloads/volume/drbd.js';
import { planRebuiltVolume, type RebuiltNode } from '#src/workloads/volume/rebuild.js';
import { setCibClusterProperty } from '@holdfast/cib';
import t from 'tap';
import { errorsOf, MIB, serviceNode, valueOf } from '../../support/recipe-facts.js';
import { fixture } from '../../support/recipe-run.js';

type Changes = Partial<Omit<RebuiltNode, 'disk'>> & { readonly disk?: Partial<DiskFacts> };

const HOSTS = ['haone', 'hatwo'].map((name) => ({ ...serviceNode(name), disk: '/dev/sdb' }));
const FILE = formatDrbdResource(
  { name: 'shop', minor: 3, port: 7788, hosts: HOSTS },
  serviceNode('haone').drbd,
);
const METADATA = { signatures: [{ type: 'drbd', label: '', uuid: '' }], scan: 'data' } as const;
const COPY: Changes = { state: 'copy', disk: METADATA };

function plan(haone: Changes, hatwo: Changes) {
  const node = (name: string, { disk: changes = {}, ...rest }: Changes): RebuiltNode => {
    const { disk, drbd, address } = serviceNode(name, { disk: changes });
    return { disk, drbd, addresses: [address], state: 'none', strays: [], ...rest };
  };
  return planRebuiltVolume({
    name: 'shop',
    nodes: [node('haone', haone), node('hatwo', hatwo)],
    files: [FILE, FILE],
    filesystem: { directory: '/srv/shop', mkfs: 'mkfs.ext4 /dev/drbd3' },
  });
}

const textOf = (haone: Changes, hatwo: Changes): string =>
  formatSteps(valueOf(plan(haone, hatwo)).steps);

void t.test('two blank disks get an empty filesystem', (t) => {
  const { steps, losses } = valueOf(plan({}, {}));
  t.match(steps.at(-1), { kind: 'synchronize', device: '/dev/drbd3', isBlank: true, mkfs: /ext4/ });
  t.match(
    steps.flatMap((step) => (step.kind === 'commands' ? (step.impact ?? []) : [])),
    [/^ERASE .* on haone/, /^ERASE .* on hatwo/],
  );
  t.same(losses, []);
  t.end();
});

void t.test('a copy on either node is never erased, promoted or formatted', (t) => {
  t.match(textOf(COPY, {}), 'hatwo: erase');
  t.notMatch(textOf(COPY, {}), /haone:|mkfs|primary/);
  t.notMatch(textOf({}, COPY), /hatwo:|mkfs|primary/);
  t.notMatch(textOf({ state: 'unfinished', disk: METADATA }, COPY), /mkfs|primary/);
  t.same(valueOf(plan(COPY, COPY)).steps, []);
  t.match(errorsOf(plan(COPY, { disk: { sizeBytes: 800 * MIB } })), 'use a disk of at least');
  t.end();
});

void t.test('other content needs confirmation, and a possible copy elsewhere is refused', (t) => {
  const disk = { signatures: [{ type: 'ext4', label: 'old', uuid: '' }] };
  t.match(valueOf(plan({ disk }, {})).losses, [{ token: 'haone:ext4:old' }]);
  t.match(errorsOf(plan({}, { strays: ['/dev/sdc'] })), 'hatwo: /dev/sdc has DRBD');
  t.match(errorsOf(plan({ disk: { uses: ['is mounted on /'] } }, {})), 'is mounted on /');
  t.end();
});

void t.test('without a current copy, an inconsistent one is erased with consent', (t) => {
  const partial: Changes = { state: 'inconsistent', disk: METADATA };
  const { steps, losses, warnings } = valueOf(plan({}, partial));
  t.match(steps.at(-1), { kind: 'synchronize', isBlank: false, mkfs: /ext4/ });
  t.matchOnly(losses, [{ token: /^hatwo:drbd:/, description: /destroyed/ }]);
  t.match(warnings, [/hatwo: .* is inconsistent/]);
  t.equal(valueOf(plan(partial, partial)).losses.length, 2);
  t.match(errorsOf(plan({}, { ...partial, strays: ['/dev/sdc'] })), '/dev/sdc has DRBD');
  t.match(valueOf(plan(partial, COPY)), { steps: [], losses: [], advice: [/found on hatwo/] });
  t.end();
});

void t.test('without a current copy, an outdated one is used with consent', (t) => {
  const old: Changes = { state: 'outdated', disk: METADATA };
  t.matchOnly(valueOf(plan(old, {})).losses, [{ token: /^haone:outdated:/, description: /kept/ }]);
  t.match(textOf(old, {}), /haone: verify.*set-gi.*hatwo: erase/s);
  t.notMatch(textOf(old, {}), /haone: erase|mkfs/);
  t.match(errorsOf(plan({ ...old, disk: { uses: ['is held by drbd3'] } }, {})), 'release it');
  t.match(valueOf(plan(old, COPY)), { steps: [], losses: [] });
  t.end();
});

void t.test('an interrupted rebuild completes its own disks', (t) => {
  const own: Changes = { state: 'unfinished', disk: { ...METADATA, uses: ['is held by drbd3'] } };
  t.matchOnly(
    valueOf(plan(own, own)).steps.map(({ kind }) => kind),
    ['synchronize'],
  );
  t.match(valueOf(plan(own, {})).steps.at(-1), { isBlank: false });
  t.end();
});

void t.test('a disk with another path is written to both files', (t) => {
  const { steps } = valueOf(plan({}, { disk: { stablePath: '/dev/disk/by-id/new' } }));
  const content = /on haone[^}]*"\/dev\/sdb".*on hatwo[^}]*by-id\/new/s;
  t.match(steps, [
    { node: 'haone', content },
    { node: 'hatwo', content },
  ]);
  t.end();
});

void t.test('only a restored cluster in maintenance mode is rebuilt', async (t) => {
  for (const [property, promoted, error] of [
    ['maintenance-mode', '', 'nothing to rebuild'],
    ['restored-from-backup', '', 'run crm maintenance on'],
    ['restored-from-backup', 'haone', 'db is in use'],
  ] as const) {
    const { shell, daemon, files, setState } = await fixture(t);
    setState({ promoted });
    daemon.cib = setCibClusterProperty(daemon.cib, property, 'true');
    t.equal(await shell.run('setup rebuild --yes'), 1);
    t.match(shell.said.err, error);
    t.equal(files.size, 0);
  }
});
