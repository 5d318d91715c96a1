/**
 * Two nodes, n1 and n2, that answer the scripts of the volume maintenance commands. DRBD's status comes from the
 * recordings of DRBD 9. Commands that change something are logged, and a test defines their effects.
 */
import { fail, ok, type Result } from '@holdfast/base';
import { parseXml } from '@holdfast/cib';
import { recordedAnswers } from '@holdfast/drbd/test/recordings.js';
import type { RecipeNode } from '#src/change/nodes.js';
import type { ShellIo } from '#src/core/shell.js';
import type { Test } from 'tap';
import { type InProcess, shellFor } from './crm.js';
import { withChangeRecords } from './change-records.js';
import { fakeDaemon, type FakeDaemon } from './fake-daemon.js';
import { cibText, type ClusterState, CONF } from './recipe-cluster.js';
import { MIB, valueOf } from './recipe-facts.js';

/** The size of the recorded volume, whose disks have 64 MiB. */
export const VOLUME_KIB = 65_496;

export type VolumeNode = RecipeNode & {
  /** The next outputs of `drbdsetup status --json`. The last one is repeated. */
  statuses: string[];
  file: string;
  /** The output of every probe. */
  readonly facts: Record<string, string | number>;
};

export type VolumeNodes = {
  readonly shell: InProcess;
  readonly daemon: FakeDaemon;
  readonly n1: VolumeNode;
  readonly n2: VolumeNode;
  /** The changes so far, as `NODE: COMMAND`. */
  readonly log: string[];
  /** Each effect runs when a command that contains its key is logged. */
  readonly effects: Map<string, () => void>;
  /** The number of steps after which the connection is lost once. */
  stepsLeft: number;
  readonly enter: (...states: readonly string[]) => void;
  readonly setCluster: (state: ClusterState) => void;
  readonly run: (line: string) => Promise<{ code: number; out: string; err: string }>;
};

/** Returns a recorded status in which the given JSON fields are replaced. */
export function statusOf(
  node: string,
  state: string,
  fields: Record<string, unknown> = {},
): string {
  const text = recordedAnswers(node, state).get('drbdsetup status --json')?.output ?? '';
  return JSON.stringify(JSON.parse(text), (key, value: unknown) => fields[key] ?? value);
}

function answerQuery(node: VolumeNode, command: string): string {
  if (command === 'uname -n') return node.name;
  if (command.startsWith('drbdadm dump')) return node.file;
  if (command === 'cat /proc/drbd') return `version: ${node.facts['version'] ?? ''}`;
  if (command !== 'drbdsetup status --json') return '';
  return (node.statuses.length > 1 ? node.statuses.shift() : node.statuses[0]) ?? '[]';
}

function createNode(
  name: string,
  change: (lines: string[]) => Result<undefined, string>,
): VolumeNode {
  const answer = ([, , script = '', , ...args]: readonly string[]): Result<string, string> => {
    if (script.endsWith('exec "$@"')) return ok(answerQuery(node, args.join(' ')));
    if (script.includes('emit()'))
      return ok(
        Object.entries(node.facts)
          .map((entry) => entry.join('='))
          .join('\n'),
      );
    if (args.length > 0) return ok('/etc/drbd.d/shop.res\n');
    const lines = script.split('\n').filter((line) => !/^(export|trap|drbdmeta) /.test(line));
    const changed = change(lines.map((line) => `${name}: ${line}`));
    return changed.ok ? ok('') : changed;
  };
  const node: VolumeNode = {
    ...{ name, address: '', isLocal: false, statuses: [] },
    file: recordedAnswers(name).get('drbdadm dump shop')?.output ?? '',
    facts: {
      ...{ version: '9.2.12', metadata: 'internal', algorithm: 'crc32c', bytes: VOLUME_KIB * 1024 },
      ...{ device: '/dev/sdc', link: '/dev/disk/by-id/new', configured: '/dev/dm-0' },
      ...{ size: 64 * MIB, disk: 64 * MIB, sector: 512, scan: 'blank', generation: '00' },
      ...{
        checksum: '1-2-3',
        type: 'ext4',
        directory: '/srv/shop',
        blocks: VOLUME_KIB,
        blocksize: 1024,
      },
    },
    access: {
      run: (words) => {
        const text = answer(words);
        return Promise.resolve(
          text.ok ? ok({ code: 0, stdout: Buffer.from(text.value), stderr: '' }) : text,
        );
      },
      readFile: () => Promise.resolve(ok(Buffer.from(node.file))),
      writeFile: (path, content) => {
        const changed = change([`${name}: write ${path}`]);
        if (changed.ok) node.file = Buffer.from(content).toString();
        return Promise.resolve(changed);
      },
      end: () => undefined,
    },
  };
  return node;
}

function renamed(text: string): string {
  const volume =
    'provider="holdfast" type="volume"><instance_attributes id="i"><nvpair id="r" name="drbd_resource" value="shop"/></instance_attributes></primitive>';
  return text
    .replaceAll('haone', 'n1')
    .replaceAll('hatwo', 'n2')
    .replace('provider="pacemaker" type="Stateful"/>', volume);
}

export async function volumeNodes(
  t: Test,
  state: string,
  io: Partial<ShellIo> = {},
): Promise<VolumeNodes> {
  const change = (lines: readonly string[]): Result<undefined, string> => {
    nodes.stepsLeft -= 1;
    if (nodes.stepsLeft === -1) return fail('the connection was lost');
    nodes.log.push(...lines);
    for (const [key, effect] of nodes.effects)
      if (lines.some((line) => line.includes(key))) effect();
    return ok(undefined);
  };
  const [n1, n2] = [createNode('n1', change), createNode('n2', change)];
  const [one, two] = [withChangeRecords(n1.access), withChangeRecords(n2.access)];
  const connect: ShellIo['connect'] = (host) =>
    Promise.resolve(
      ok({ ...(host.endsWith('1') ? one : two), target: { host, port: 22, user: 'root' } }),
    );
  const daemon = await fakeDaemon(t);
  const shell = await shellFor(daemon, false, '/', { connect, ...io });
  shell.place.shell.runCommandIn = (_, words) =>
    Promise.resolve(change([`crm ${words.join(' ')}`]).ok ? 0 : 1);
  for (const directory of ['holdfast', 'corosync'])
    shell.files.set(`/etc/${directory}/corosync.conf`, renamed(CONF));
  const nodes: VolumeNodes = {
    ...{ shell, daemon, n1, n2, log: [], effects: new Map(), stepsLeft: Infinity },
    enter: (...states) => {
      for (const node of [n1, n2]) node.statuses = states.map((each) => statusOf(node.name, each));
    },
    setCluster: (cluster) => {
      daemon.cib = valueOf(parseXml(renamed(cibText(cluster))));
    },
    run: async (line) => {
      Object.assign(shell.said, { out: '', err: '' });
      return { code: await shell.run(`volume ${line}`), ...shell.said };
    },
  };
  nodes.enter(state);
  nodes.setCluster({});
  return nodes;
}
