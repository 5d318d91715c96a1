/** Plans the preparation of a replacement node for a volume of `crm setup service`. DRBD copies the data itself. */
import { fail, ok, type Result } from '@holdfast/base';
import { formatVolumeBytes } from './text.ts';
import { LIST_ADDRESSES, onBothNodes, probeNode } from '../../change/nodes.ts';
import type { RecipeStep } from '../common/plan.ts';
import { testPort } from '../common/port-test.ts';
import { protectStep } from './data/steps.ts';
import { loadDrbdStep } from './device.ts';
import { removeMetadataCommands } from './disk-metadata.ts';
import {
  diskSteps,
  findDiskErrors,
  findDiskLosses,
  findWarningsOfDisk,
  markedDisk,
  usableBytes,
} from './disk-plan.ts';
import { type DiskFacts, inspectDisk } from './disk.ts';
import {
  type DrbdFacts,
  findDrbdErrors,
  findVersionErrors,
  inspectDrbd,
  resourceFile,
} from './drbd.ts';
import { checkMountPoint } from './mount-point.ts';
import {
  findProgramErrors,
  findUnitErrors,
  inspectProgram,
  parseServiceProgram,
  programName,
} from '../units/program.ts';
import { releaseUnitSteps } from '../common/units.ts';
import type { ConfiguredPrimitive, Preparation, Replacement } from '../common/preparation.ts';

export type VolumeFacts = {
  readonly name: string;
  /** The resource file of the surviving node, and that of the new one. A missing file is empty. */
  readonly files: readonly [string, string];
  readonly source: DiskFacts;
  readonly target: DiskFacts;
  readonly drbd: DrbdFacts;
  /** The size of the DRBD device, or 0 if it is unknown. */
  readonly volumeBytes: number;
  /** The addresses of the new node. */
  readonly addresses: readonly string[];
};

const BLOCK_BYTES = 4096;

/** A section of the file that `formatDrbdResource` writes. */
const HOST_SECTION =
  /^\s*on (\S+) \{[^{}]*?\bdisk "([^"]+)";\s*address (?:ipv6 \[)?([^\s\]]+)\]?:(\d+);/gm;

export async function prepareVolume(
  replacement: Replacement,
  { id, parameters }: ConfiguredPrimitive,
): Promise<Preparation> {
  const { nodes } = replacement;
  const name = parameters['drbd_resource'] ?? '';
  const files = await onBothNodes(nodes, async ({ access }) => {
    const file = await access.readFile(resourceFile(name));
    return file.ok ? ok(file.value?.toString('utf8') ?? '') : file;
  });
  if (!files.ok) return fail([files.fault]);
  if (nodes.some((node) => hostSection(files.value[0], node.name).disk === '')) {
    const warning = `${id} was not created by crm setup service; prepare its disk as described in docs/operate/volumes.md`;
    return ok({ steps: [], losses: [], warnings: [warning] });
  }
  const facts = await inspectVolume(replacement, name, files.value);
  if (!facts.ok) return fail([facts.fault]);
  const plan = planVolume(facts.value);
  const errors = await checkGroup(replacement, facts.value);
  if (!plan.ok || errors.length > 0) return fail([...(plan.ok ? [] : plan.fault), ...errors]);
  const section = (index: 0 | 1): ReturnType<typeof hostSection> =>
    hostSection(files.value[0], nodes[index].name);
  const port = await testPort(nodes, {
    user: 'DRBD',
    port: section(1).port,
    runsOnFirst: true,
    needsOneDirection: true,
    addresses: [section(0).address, section(1).address],
  });
  if (port.errors.length > 0) return fail(port.errors);
  return ok({
    ...plan.value,
    steps: [...plan.value.steps, ...(await protectionSteps(replacement, name))],
    warnings: [...plan.value.warnings, ...port.warnings],
  });
}

function mountPointOf(
  { primitives }: Pick<Replacement, 'primitives'>,
  name: string,
): string | undefined {
  return primitives.find(({ id }) => id === `${name}-filesystem`)?.parameters['directory'];
}

/** The volume of etcd is not protected, because only the cluster starts that server. */
async function protectionSteps(
  { nodes: [, node], primitives }: Replacement,
  name: string,
): Promise<readonly RecipeStep[]> {
  const directory = mountPointOf({ primitives }, name);
  const isEtcd = primitives.some(
    ({ id, agent }) => agent.type === 'kubernetes' && id.replace(/-node$/, '-etcd') === name,
  );
  if (directory === undefined || isEtcd) return [];
  const output = await probeNode(node, `lsattr -d "$1/" | cut -d ' ' -f 1 | emit flags`, [
    directory,
  ]);
  return output.ok && output.value.first('flags').includes('i')
    ? []
    : [protectStep(node.name, directory)];
}

function hostSection(
  file: string,
  node: string,
): { text: string; disk: string; address: string; port: number } {
  const [text = '', , disk = '', address = '', port] =
    [...file.matchAll(HOST_SECTION)].find(
      ([, host]) => host?.toLowerCase() === node.toLowerCase(),
    ) ?? [];
  return { text, disk, address, port: Number(port) };
}

async function inspectVolume(
  { nodes: [survivor, node], disks }: Replacement,
  name: string,
  files: VolumeFacts['files'],
): Promise<Result<VolumeFacts, string>> {
  const source = await inspectDisk(survivor, hostSection(files[0], survivor.name).disk);
  if (!source.ok) return source;
  const target = await inspectDisk(node, disks.get(name) ?? hostSection(files[0], node.name).disk);
  if (!target.ok) return fail(`${target.fault}, and name the new one with --disk ${name}=DISK`);
  const drbd = await inspectDrbd(node, name);
  if (!drbd.ok) return drbd;
  const peer = await inspectDrbd(survivor, name);
  if (!peer.ok) return peer;
  const [mismatch] = findVersionErrors([peer.value, drbd.value]);
  if (mismatch !== undefined) return fail(mismatch);
  const size = await probeNode(
    survivor,
    'blockdev --getsize64 "$(drbdadm sh-dev "$1")" | emit size',
    [name],
  );
  if (!size.ok) return size;
  const host = await probeNode(node, LIST_ADDRESSES);
  if (!host.ok) return host;
  return ok({
    ...{ name, files, source: source.value, target: target.value, drbd: drbd.value },
    volumeBytes: Number(size.value.first('size')),
    addresses: host.value.all('address'),
  });
}

/** The surviving node's disk is never written. */
export function planVolume(facts: VolumeFacts): Preparation {
  const { name, files, source, target, drbd } = facts;
  const errors = findVolumeErrors(facts);
  if (errors.length > 0) return fail(errors);
  const { node } = target;
  const { text, disk } = hostSection(files[0], node);
  const content = files[0].replace(text, () =>
    text.replace(`"${disk}"`, () => `"${target.stablePath}"`),
  );
  const writes = [source, target].flatMap((each, index): readonly RecipeStep[] =>
    files[index] === content
      ? []
      : [{ kind: 'file', node: each.node, path: resourceFile(name), content }],
  );
  const steps = [
    ...releaseUnitSteps('drbd.service', { node, isEnabled: drbd.startsAtBoot, isActive: false }),
    ...writes,
  ];
  // Existing metadata may record newer data than the survivor has, which only DRBD can tell.
  if (target.signatures.some(({ type }) => type === 'drbd')) {
    const warning = `${node}: ${target.path} already has DRBD metadata and is kept; if it belongs to another volume, erase it with ${removeMetadataCommands(markedDisk(target)).join(' && ')} and run this command again`;
    return ok({ steps, losses: [], warnings: [warning] });
  }
  const pair = { source, target, keepsData: true };
  return ok({
    steps: [...steps, loadDrbdStep(node, name), ...diskSteps(pair, name, [target])],
    losses: findDiskLosses(pair),
    warnings: findWarningsOfDisk(target),
  });
}

function findVolumeErrors({
  name,
  files,
  source,
  target,
  drbd,
  volumeBytes,
  addresses,
}: VolumeFacts): readonly string[] {
  const { node, aliases } = target;
  const { address } = hostSection(files[0], node);
  // A restored backup already defines this resource. DRBD lists the disks of both hosts, which may have one path.
  const ownCount = [node, source.node].filter((each) =>
    aliases.includes(hostSection(files[1], each).disk),
  ).length;
  const own = drbd.disks
    .flatMap((each, index) => (aliases.includes(each) ? [index] : []))
    .slice(0, ownCount);
  const others = {
    ...drbd,
    hasResourceFile: false,
    resources: drbd.resources.filter((each) => each !== name),
    disks: drbd.disks.filter((_, index) => !own.includes(index)),
  };
  return [
    ...findDrbdErrors(others, target, name),
    ...findReplacementErrors({ source, target, volumeBytes }),
    ...(addresses.includes(address)
      ? []
      : [
          `${node} does not have the address ${address}; on ${source.node}, replace it in ${resourceFile(name)} and run drbdadm adjust ${name}`,
        ]),
  ];
}

/** Returns the reasons why `target` cannot take a copy of the running volume on `source`. */
export function findReplacementErrors({
  source,
  target,
  volumeBytes,
}: Pick<VolumeFacts, 'source' | 'target' | 'volumeBytes'>): readonly string[] {
  const { node, path, sizeBytes } = target;
  const errors = findDiskErrors({ source: { ...source, uses: [] }, target, keepsData: false });
  const missing =
    volumeBytes > 0 ? volumeBytes - volumeCapacityBytes(sizeBytes) : source.sizeBytes - sizeBytes;
  if (sizeBytes >= source.sizeBytes || missing <= 0) return errors;
  return [
    ...errors,
    `${node}: ${path} has only ${formatVolumeBytes(sizeBytes)}, which is ${formatVolumeBytes(missing)} too little; use a disk of at least ${formatVolumeBytes(sizeBytes + missing)}`,
  ];
}

/** Returns the exact size of a volume that fills the disk. An aligned size needs no margin for alignment. */
export function volumeCapacityBytes(diskBytes: number): number {
  return usableBytes(diskBytes - (diskBytes % BLOCK_BYTES)) + 2 * BLOCK_BYTES;
}

/** Repeats the recipe's checks of the mount point, the program and its user. */
async function checkGroup(
  { nodes, primitives }: Replacement,
  { name, target }: VolumeFacts,
): Promise<readonly string[]> {
  const directory = mountPointOf({ primitives }, name);
  const service = primitives.find(({ id }) => id === `${name}-service`);
  if (directory === undefined || service === undefined) return [];
  const mount = await checkMountPoint(nodes[1], directory, target);
  if (!mount.ok) return [mount.fault];
  if (service.agent.class === 'ocf' && service.agent.type !== 'service') return mount.value;
  const { command = service.agent.type.replace(/(\.service)?$/, '.service'), user = 'root' } =
    service.parameters;
  const program = parseServiceProgram(command, user);
  const facts = await onBothNodes(nodes, (node) => inspectProgram(node, program));
  if (!facts.ok) return [facts.fault];
  return [
    ...mount.value,
    ...findProgramErrors(program, facts.value, programName(program).startsWith(`${directory}/`)),
    ...findUnitErrors(facts.value[1], directory),
  ];
}
