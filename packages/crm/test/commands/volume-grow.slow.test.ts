/** Tests `crm volume grow` against the recorded states of DRBD 9. */
import t from 'tap';
import { MIB } from '../support/recipe-facts.js';
import { statusOf, volumeNodes } from '../support/volume-nodes.js';

/** The recorded size of the volume after its disks have grown to 96 MiB. */
const GROWN_KIB = 98_264;

function logicalVolume(freeMib: number): string {
  return `/dev/vg/shop,${4 * MIB},${freeMib * MIB},`;
}

void t.test('each layer grows once, wherever the command is interrupted', async (t) => {
  for (const stepsLeft of [0, 1, 2, 3]) {
    const nodes = Object.assign(await volumeNodes(t, '01-in-sync'), { stepsLeft });
    const { n1, n2, effects, run, enter } = nodes;
    for (const { name, facts } of [n1, n2]) {
      facts['lvm'] = logicalVolume(32);
      effects.set(`${name}: lvextend`, () =>
        Object.assign(facts, { disk: 96 * MIB, lvm: logicalVolume(0) }),
      );
    }
    effects.set('drbdadm resize', () => {
      n1.facts['bytes'] = GROWN_KIB * 1024;
      enter('08-resync-after-resize');
    });
    effects.set('resize2fs', () => {
      n1.facts['blocks'] = GROWN_KIB;
      enter('08-resync-after-resize', '01-in-sync');
    });
    t.match(await run('grow shop --size 93M'), { err: /add --yes/ });
    t.match(await run('grow shop --size 93M --yes'), { code: 1 });
    t.match(await run('grow shop --size 93M --yes'), { code: 0, out: /has 96 MiB[^]*1m6s/ });
    enter('01-in-sync');
    t.match(await run('grow shop --size 93M'), { code: 0, out: /Nothing needs/ });
    t.same(nodes.log, [
      `n1: lvextend --size ${96 * MIB}b /dev/vg/shop`,
      `n2: lvextend --size ${96 * MIB}b /dev/vg/shop`,
      'n1: drbdadm resize shop/0',
      'n1: resize2fs /dev/drbd0',
    ]);
  }
});

void t.test('nothing changes unless every layer can grow on both nodes', async (t) => {
  const large = { disk: 96 * MIB };
  const rows = [
    [large, {}, '', /on n2 has 64 MiB and limits the volume/],
    [{ lvm: logicalVolume(32) }, { lvm: logicalVolume(28) }, '--size 96M', /n2: .* 28 MiB free/],
    [{ lvm: logicalVolume(32) }, {}, '--size 96M', /n2 .* is not a logical volume/],
    [{}, {}, '--size 32M', /cannot shrink/],
    [{}, {}, '--size +1G', /expected the new total size/],
    [{}, {}, '--size 100', /with the unit/],
    [{ ...large, directory: '' }, large, '', /read-only/],
    [{ ...large, missing: 'resize2fs' }, large, '', /not installed: resize2fs/],
  ] as const;
  for (const [first, second, options, err] of rows) {
    const { n1, n2, run, log } = await volumeNodes(t, '01-in-sync');
    Object.assign(n1.facts, first);
    Object.assign(n2.facts, second);
    t.match({ ...(await run(`grow shop --yes ${options}`)), log }, { code: /[1-9]/, err, log: [] });
  }
});

void t.test('a volume grows only while it is in sync', async (t) => {
  const { n1, n2, run, enter, log } = await volumeNodes(t, '01-in-sync');
  for (const { facts } of [n1, n2]) Object.assign(facts, { disk: 128 * MIB, type: '' });
  t.match(await run('grow shop --dry-run'), { code: 0, err: /grow its content yourself/ });
  for (const state of [
    '03-verify-found-differences',
    '05-secondary-disk-failed',
    '08-resync-after-resize',
    '11-split-brain',
  ]) {
    enter(state);
    t.match(await run('grow shop --yes'), { code: 1, err: /only while it is in sync/ }, state);
  }
  t.same(log, []);
});

void t.test('a volume is not changed while both nodes are primary', async (t) => {
  const { n1, n2, run, log } = await volumeNodes(t, '01-in-sync');
  for (const node of [n1, n2])
    node.statuses = [
      statusOf(node.name, '01-in-sync', { role: 'Primary', 'peer-role': 'Primary' }),
    ];
  for (const line of ['grow shop', 'replace-disk shop --node n2 --disk /dev/sdc'])
    t.match(
      { ...(await run(`${line} --yes`)), log },
      { code: 1, err: /primary on both nodes/, log: [] },
      line,
    );
});
