/** The maintenance of a volume, on hosts whose DRBD moves between recorded states. */
import type { Test } from 'tap';
import type { InterruptedChange, ScriptedPair } from '../support/interruption.js';
import { MIB } from '../support/recipe-facts.js';
import { statusOf, VOLUME_KIB, volumeNodes, type VolumeNodes } from '../support/volume-nodes.js';

const IN_SYNC = '01-in-sync';
const GROWN_KIB = 98_264;

async function volumePair(
  t: Test,
  state: string,
  prepare: (nodes: VolumeNodes) => void,
): Promise<ScriptedPair> {
  const nodes = await volumeNodes(t, state);
  const { n1, n2, daemon, log, shell } = nodes;
  prepare(nodes);
  return {
    nodes: [n1, n2],
    daemon,
    state: () => [
      log.filter((line) => !line.includes(' verify ')),
      n1.file,
      n2.file,
      n1.facts,
      n2.facts,
    ],
    runCrm: async (words) =>
      (await shell.place.shell.runCommandIn?.(shell.place.shell, words)) ?? 1,
  };
}

function growable({ n1, n2, effects }: VolumeNodes): void {
  const group = (freeMib: number): string => `/dev/vg/shop,${4 * MIB},${freeMib * MIB},`;
  for (const { name, facts } of [n1, n2]) {
    facts['lvm'] = group(32);
    effects.set(`${name}: lvextend`, () => Object.assign(facts, { disk: 96 * MIB, lvm: group(0) }));
  }
  effects.set('drbdadm resize', () => (n1.facts['bytes'] = GROWN_KIB * 1024));
  effects.set('resize2fs', () => (n1.facts['blocks'] = GROWN_KIB));
}

function replaceable({ n2, effects, enter }: VolumeNodes): void {
  effects.set('detach', () => {
    enter('05-secondary-disk-failed');
  });
  effects.set('attach', () => {
    n2.facts['attached'] = '/dev/sdc';
    enter(IN_SYNC);
  });
}

function repairable({ n1, n2, effects, enter }: VolumeNodes): void {
  effects.set('move', () => {
    for (const node of [n1, n2])
      node.statuses = [statusOf(node.name, IN_SYNC, { 'out-of-sync': 1024 })];
  });
  effects.set('invalidate', () => {
    enter(IN_SYNC);
  });
  effects.set(
    ' verify ',
    () => (n2.statuses = [statusOf('n2', IN_SYNC, { read: 2 * VOLUME_KIB })]),
  );
}

export const VOLUME_ROWS: readonly InterruptedChange[] = [
  {
    line: 'volume grow shop --size 93M --yes',
    command: 'crm volume grow shop --size 93M',
    steps: [/n1: extend/, /n2: extend/, /grow the volume/, /grow the filesystem/],
    create: (t) => volumePair(t, IN_SYNC, growable),
  },
  {
    line: 'volume replace-disk shop --node n2 --disk /dev/sdc --yes',
    command: 'crm volume replace-disk shop --node n2 --disk /dev/sdc',
    steps: [/verify/, /detach/, /n2: set the disk/, /n1: set the disk/, /erase/],
    create: (t) => volumePair(t, IN_SYNC, replaceable),
  },
  {
    line: 'volume verify shop --repair-from n1 --yes',
    command: 'crm volume verify shop --repair-from n1',
    steps: [/n1: take over/, /n2: overwrite/],
    create: (t) => volumePair(t, '03-verify-found-differences', repairable),
  },
];
