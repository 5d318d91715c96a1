/**
 * Plans a volume of a restored cluster. If a disk still has a copy, DRBD copies it to the other one. An empty volume is
 * created only if no disk of either node could be a usable copy.
 *
 * The new metadata gets a mark that is derived from the rebuild's seed. A repeated rebuild thus tells its own unfinished
 * work, which it completes, from a copy, which it never promotes or formats.
 */
import { createHash } from 'node:crypto';
import { fail, ok, type Result } from '@holdfast/base';
import {
  type CopyState,
  HAS_METADATA,
  hasMarkCommand,
  parseCopyState,
  readFlagsCommand,
} from '@holdfast/drbd';
import { LIST_ADDRESSES, onBothNodes, probeNode, type RecipeNode } from '../../change/nodes.ts';
import type { RebuildContext } from '../common/workload.ts';
import { NO_PORT_FINDINGS } from '../common/port-test.ts';
import {
  type ConfiguredPrimitive,
  joinPreparations,
  type Preparation,
  preparationOf,
} from '../common/preparation.ts';
import { configuredProgram } from '../units/prepare.ts';
import { inspectProgram } from '../units/program.ts';
import {
  hasDrbdMetadata,
  hostSection,
  isRecipeFile,
  readResourceFiles,
  withDisk,
} from './definition.ts';
import { loadDrbdStep } from './device.ts';
import {
  diskSteps,
  findDiskErrors,
  findDiskLosses,
  findWarningsOfDisk,
  markedDisk,
} from './disk-plan.ts';
import { boundCopies } from './directories.ts';
import { type DiskFacts, inspectDisk } from './disk.ts';
import { type DrbdFacts, findVersionErrors, inspectDrbd } from './drbd.ts';
import { mkfsCommand } from './plan.ts';
import {
  checkGroup,
  filesystemOf,
  foreignVolumeWarning,
  layoutIn,
  testVolumePort,
} from './prepare.ts';
import { fileSteps, findHostErrors, findReplacementErrors } from './replacement.ts';
import { acceptOutdatedCopy, warnOfInconsistentCopy } from './unusable-copies.ts';
import type { SynchronizeStep } from './synchronize.ts';

export type RebuiltNode = {
  readonly disk: DiskFacts;
  readonly drbd: DrbdFacts;
  readonly addresses: readonly string[];
  /** `unfinished` means that this rebuild has created the metadata. */
  readonly state: CopyState | 'unfinished' | 'none';
  /** Other disks that have DRBD's metadata, and belong to no other resource. */
  readonly strays: readonly string[];
};

export type RebuiltVolume = {
  readonly name: string;
  readonly nodes: readonly [RebuiltNode, RebuiltNode];
  readonly files: readonly [string, string];
  /** The mount point and the command that creates the filesystem. A guest has neither. */
  readonly filesystem?:
    | { readonly directory: string; readonly mkfs: string; readonly bound?: readonly string[] }
    | undefined;
};

/** A disk ends where its last partition or logical volume does, so only devices that hold no others count. */
const LIST_METADATA = `parents=$(lsblk -nrpo PKNAME,KNAME | grep -v ' /dev/drbd' | cut -d ' ' -f 1)
for device in $(lsblk -nrpo KNAME | sort -u | grep -v ^/dev/drbd); do
  [ -b "$device" ] && ! echo "$parents" | grep -qxF "$device" || continue
  size=$(blockdev --getsize64 "$device" 2>/dev/null) && ${HAS_METADATA} && echo "metadata=$device"
done`;

export async function rebuildVolume(
  context: RebuildContext,
  primitive: ConfiguredPrimitive,
): Promise<Preparation> {
  const { nodes, holders } = context;
  const name = primitive.parameters['drbd_resource'] ?? '';
  const files = await readResourceFiles(nodes, name);
  if (!files.ok) return fail([files.fault]);
  const file = files.value[0] || files.value[1];
  if (!isRecipeFile(nodes, file)) {
    const warnings = holders.length === nodes.length ? [] : [foreignVolumeWarning(primitive)];
    return ok({ steps: [], losses: [], warnings, isUnprepared: holders.length === 0 });
  }
  const facts = await onBothNodes(nodes, (node) => inspectNode(context, node, name, file));
  if (!facts.ok) return fail([facts.fault]);
  const filesystem = await planFilesystem(context, name, file);
  const plan = planRebuiltVolume({ name, nodes: facts.value, files: files.value, filesystem });
  return joinPreparations([plan, await checkHosts(context, { name, nodes: facts.value }, file)]);
}

async function checkHosts(
  context: RebuildContext,
  { name, nodes: facts }: Pick<RebuiltVolume, 'name' | 'nodes'>,
  file: string,
): Promise<Preparation> {
  const [one, other] = context.nodes;
  // DRBD may be listening already.
  const isNew = facts.every(({ state }) => state === 'none');
  const port = isNew ? await testVolumePort(context.nodes, file, false) : NO_PORT_FINDINGS;
  const errors = [
    ...port.errors,
    ...(await checkGroup({ ...context, nodes: [other, one] }, { name, target: facts[0].disk })),
    ...(await checkGroup(context, { name, target: facts[1].disk })),
  ];
  return errors.length === 0 ? preparationOf([], port.warnings) : fail(errors);
}

async function inspectNode(
  { diskOf, seed, primitives }: RebuildContext,
  node: RecipeNode,
  name: string,
  file: string,
): Promise<Result<RebuiltNode, string>> {
  const configured = hostSection(file, node.name).disk;
  const found = await inspectDisk(node, diskOf(node.name, name) ?? configured);
  if (!found.ok)
    return fail(`${found.fault}, and name the new one with --disk ${node.name}:${name}=DISK`);
  const mark = createHash('sha256').update(`${seed} ${node.name} ${name}`).digest('hex');
  const disk = { ...found.value, mark: mark.slice(0, 16) };
  const drbd = await inspectDrbd(node, name);
  if (!drbd.ok) return drbd;
  const script = `${LIST_ADDRESSES}\n${LIST_METADATA}\nreadlink -m -- "$1" | emit configured
shift; for path; do readlink -m -- "$path"; done | emit named
${readFlagsCommand(markedDisk(disk))} | emit flags
${hasMarkCommand(markedDisk(disk))} && echo marked=yes`;
  const named = primitives.flatMap(
    ({ parameters }) => diskOf(node.name, parameters['drbd_resource'] ?? '') ?? [],
  );
  const output = await probeNode(node, script, [configured, ...named]);
  if (!output.ok) return output;
  const { first, all } = output.value;
  const others = drbd.value.disks.filter((each) => each !== first('configured'));
  const stateWithMetadata = first('marked') === '' ? parseCopyState(first('flags')) : 'unfinished';
  return ok({
    ...{ disk, drbd: drbd.value, addresses: all('address') },
    state: hasDrbdMetadata(disk) ? stateWithMetadata : 'none',
    strays: all('metadata').filter(
      (each) => ![...disk.aliases, ...others, ...all('named')].includes(each),
    ),
  });
}

/** The filesystem belongs to the first user other than root, as after the setup. */
async function planFilesystem(
  context: RebuildContext,
  name: string,
  file: string,
): Promise<RebuiltVolume['filesystem']> {
  const { directory, fstype = 'ext4' } = filesystemOf(context, name);
  if (directory === undefined) return undefined;
  const owners: string[] = [];
  for (const primitive of context.primitives.filter(({ id }) => id.startsWith(`${name}-`))) {
    const program = configuredProgram(primitive);
    const facts = program && (await inspectProgram(context.nodes[0], program));
    if (facts?.ok === true) owners.push(facts.value.owner);
  }
  const owner = owners.find((each) => each !== '' && each !== '0:0') ?? '0:0';
  const { bound = [] } = layoutIn(context, name) ?? {};
  return { directory, bound, mkfs: mkfsCommand(fstype, owner, deviceOf(file)) };
}

function deviceOf(file: string): string {
  return /^\s*device\s+"?(\/dev\/drbd\d+)/m.exec(file)?.[1] ?? '';
}

/**
 * DRBD brings any disk with metadata up to date from a current copy. Without one, an outdated copy takes that role, and
 * an inconsistent one is erased like other content. Both need the user's consent.
 */
export function planRebuiltVolume(volume: RebuiltVolume): Preparation {
  const { name, nodes } = volume;
  if (nodes.some(({ state }) => state === 'copy')) return planDisks(volume);
  const resolve = (node: RebuiltNode): readonly [RebuiltNode, Preparation] => {
    const { state, disk } = node;
    if (state === 'outdated') return [{ ...node, state: 'copy' }, acceptOutdatedCopy(name, disk)];
    return state === 'inconsistent'
      ? [{ ...node, state: 'none' }, warnOfInconsistentCopy(name, disk)]
      : [node, preparationOf([])];
  };
  const [[one, first], [other, second]] = [resolve(nodes[0]), resolve(nodes[1])];
  return joinPreparations([first, second, planDisks({ ...volume, nodes: [one, other] })]);
}

function planDisks(volume: RebuiltVolume): Preparation {
  const { name, nodes, files, filesystem } = volume;
  const errors = findErrors(volume);
  if (errors.length > 0) return fail(errors);
  const disks = nodes.map(({ disk }) => disk);
  const file = disks.reduce(withDisk, files[0] || files[1]);
  const blank = nodes.filter(({ state }) => state === 'none').map(({ disk }) => disk);
  const holders = nodes.filter(({ state }) => state === 'copy').map(({ disk }) => disk.node);
  const pair = { source: nodes[0].disk, target: nodes[1].disk, keepsData: false };
  const bound = filesystem?.bound ?? [];
  const synchronize: SynchronizeStep = {
    ...{ kind: 'synchronize', node: pair.source.node, resource: name, device: deviceOf(file) },
    port: hostSection(file, pair.source.node).port,
    disks: disks.map(markedDisk),
    isBlank: nodes.every(({ state, disk }) => state === 'none' && disk.scan === 'blank'),
    ...(filesystem && { mkfs: filesystem.mkfs }),
    // The empty mount points become the sources of the bind mounts.
    ...(bound.length > 0 && { copies: boundCopies({ bound }) }),
  };
  const place = filesystem?.directory ?? `the volume ${name}`;
  return ok({
    steps: [
      ...fileSteps(name, file, disks, files),
      ...blank.map(({ node }) => loadDrbdStep(node, name)),
      ...diskSteps(pair, name, blank),
      ...(holders.length === 0 ? [synchronize] : []),
    ],
    losses: blank.flatMap((target) => findDiskLosses({ ...pair, target, keepsData: true })),
    warnings: blank.flatMap(findWarningsOfDisk),
    advice: [
      holders.length === 0
        ? `${place} is empty.`
        : `${place} has the data that was found on ${holders.join(' and ')}.`,
    ],
  });
}

function findErrors({ name, nodes, files }: RebuiltVolume): readonly string[] {
  const file = files[0] || files[1];
  const hasCopy = nodes.some(({ state }) => state === 'copy');
  // DRBD itself may hold a disk that has metadata.
  const released = ({ disk, state }: RebuiltNode): DiskFacts =>
    state === 'none' ? disk : { ...disk, uses: [] };
  const errorsOn = (index: 0 | 1): readonly string[] => {
    const [own, other] = [nodes[index], nodes[index === 0 ? 1 : 0]];
    const pair = { source: released(other), target: released(own) };
    const { node } = own.disk;
    return [
      ...findHostErrors({ ...own, ...pair, name, files: [file, files[index]] }),
      ...(other.state === 'copy' && own.state === 'none'
        ? findReplacementErrors({ ...pair, volumeBytes: 0 })
        : []),
      ...(own.state === 'copy' || (hasCopy && isOldCopy(own)) ? [] : own.strays).map(
        (path) =>
          `${node}: ${path} has DRBD's metadata, and may be a copy of ${name}; name it with --disk ${node}:VOLUME=${path}, or erase it with wipefs --all`,
      ),
    ];
  };
  const pair = { source: released(nodes[0]), target: released(nodes[1]), keepsData: false };
  return [
    ...errorsOn(0),
    ...errorsOn(1),
    ...(hasCopy ? [] : findDiskErrors(pair)),
    ...findVersionErrors(nodes.map(({ drbd }) => drbd)),
  ];
}

function isOldCopy({ state }: RebuiltNode): boolean {
  return state === 'outdated' || state === 'inconsistent';
}
