/** Prepares a node for a volume of the recipes. DRBD copies the data itself. */
import { fail, ok, type Result } from '@holdfast/base';
import { LIST_ADDRESSES, type NodePair, onBothNodes, probeNode } from '../../change/nodes.ts';
import type { RecipeStep } from '../common/plan.ts';
import { type PortFindings, testPort } from '../common/port-test.ts';
import { protectStep } from './data/steps.ts';
import { inspectDisk } from './disk.ts';
import { findVersionErrors, inspectDrbd, resourceFile } from './drbd.ts';
import { configuredLayout, mountPointsOf, type VolumeLayout } from './directories.ts';
import { checkMountPoints } from './mount-point.ts';
import {
  findProgramErrors,
  findUnitErrors,
  inspectProgram,
  programName,
} from '../units/program.ts';
import { releaseUnitSteps } from '../common/units.ts';
import {
  type ConfiguredPrimitive,
  type HostContext,
  joinPreparations,
  type Preparation,
  preparationOf,
} from '../common/preparation.ts';
import { configuredProgram } from '../units/prepare.ts';
import { hasVolumeCopy, hostSection, isRecipeFile, readResourceFiles } from './definition.ts';
import { planVolume, type VolumeFacts } from './replacement.ts';
import { ownerOf } from '../common/setups.ts';

export async function prepareVolume(
  context: HostContext,
  primitive: ConfiguredPrimitive,
): Promise<Preparation> {
  const name = primitive.parameters['drbd_resource'] ?? '';
  const files = await readResourceFiles(context.nodes, name);
  if (!files.ok) return fail([files.fault]);
  if (context.purpose !== 'replace') {
    const host = await hostSteps(context, name, files.value);
    // The rebuild writes the file itself, because the disks may have other paths.
    if (!host.ok || context.purpose === 'rebuild') return host;
    return joinPreparations([host, await checkCopy(context, name, files.value)]);
  }
  return isRecipeFile(context.nodes, files.value[0])
    ? prepareReplacement(context, name, files.value)
    : preparationOf([], [foreignVolumeWarning(primitive)]);
}

export function foreignVolumeWarning({ id }: ConfiguredPrimitive): string {
  return `${id} was not created by crm setup service; prepare its disk as described in docs/operate/volumes.md`;
}

/** Restores the resource file and the mount point, and keeps the host from starting DRBD itself. */
async function hostSteps(
  context: HostContext,
  name: string,
  [content, own]: VolumeFacts['files'],
): Promise<Preparation> {
  const { purpose, nodes, primitives } = context;
  const drbd = await inspectDrbd(nodes[1], name);
  if (!drbd.ok) return fail([drbd.fault]);
  const { node, resources, startsAtBoot } = drbd.value;
  const isMissing = own === '' && content !== '' && !resources.includes(name);
  // The unit may be all that starts a resource outside the cluster.
  const isEnabled =
    startsAtBoot &&
    resources.every((each) =>
      primitives.some(({ parameters }) => parameters['drbd_resource'] === each),
    );
  return preparationOf([
    ...releaseUnitSteps('drbd.service', { node, isEnabled, isActive: false }),
    ...(isMissing && purpose === 'repair'
      ? [{ kind: 'file', node, path: resourceFile(name), content } as const]
      : []),
    ...(await protectionSteps(context, name)),
  ]);
}

/** A repair never writes to a disk. */
async function checkCopy(
  { nodes: [, node] }: HostContext,
  name: string,
  files: VolumeFacts['files'],
): Promise<Preparation> {
  const found = await hasVolumeCopy(node, name, files);
  if (!found.ok) return fail([found.fault]);
  return found.value
    ? preparationOf([])
    : fail([
        `${node.name}: the disk of ${name} is missing or has no copy of the volume; reconnect it, or run crm volume replace-disk ${name} --node ${node.name} --disk DISK`,
      ]);
}

async function prepareReplacement(
  replacement: HostContext,
  name: string,
  files: VolumeFacts['files'],
): Promise<Preparation> {
  const { nodes } = replacement;
  const facts = await inspectVolume(replacement, name, files);
  if (!facts.ok) return fail([facts.fault]);
  const plan = planVolume(facts.value);
  const errors = await checkGroup(replacement, facts.value);
  if (!plan.ok || errors.length > 0) return fail([...(plan.ok ? [] : plan.fault), ...errors]);
  const port = await testVolumePort(nodes, files[0], true);
  if (port.errors.length > 0) return fail(port.errors);
  return ok({
    ...plan.value,
    steps: [...plan.value.steps, ...(await protectionSteps(replacement, name))],
    warnings: [...plan.value.warnings, ...port.warnings],
  });
}

export function testVolumePort(
  nodes: NodePair,
  file: string,
  runsOnFirst: boolean,
): Promise<PortFindings> {
  const [one, other] = [hostSection(file, nodes[0].name), hostSection(file, nodes[1].name)];
  return testPort(nodes, {
    ...{ user: 'DRBD', port: other.port, runsOnFirst, needsOneDirection: true },
    addresses: [one.address, other.address],
  });
}

/** Returns the parameters of the volume's filesystem. A guest has none. */
export function filesystemOf(
  { primitives }: Pick<HostContext, 'primitives'>,
  name: string,
): ConfiguredPrimitive['parameters'] {
  return primitives.find(({ id }) => id === `${name}-filesystem`)?.parameters ?? {};
}

export function layoutIn(
  { primitives }: Pick<HostContext, 'primitives'>,
  name: string,
): VolumeLayout | undefined {
  return configuredLayout(
    name,
    (id) => primitives.find((each) => each.id === id)?.parameters['directory'],
  );
}

/** The volume of etcd is not protected, because only the cluster starts that server. */
async function protectionSteps(
  { purpose, nodes: [, node], cib, primitives }: HostContext,
  name: string,
): Promise<readonly RecipeStep[]> {
  if (ownerOf(cib, name)?.kind === 'kubernetes') return [];
  const script = `[ ! -e "$1" ] || echo exists=yes; lsattr -d "$1/" | cut -d ' ' -f 1 | emit flags`;
  const steps: RecipeStep[] = [];
  for (const directory of mountPointsOf(layoutIn({ primitives }, name))) {
    const output = await probeNode(node, script, [directory]);
    // Some filesystems cannot protect a directory, and a repeated recipe must not try again each time.
    const isDone =
      output.ok &&
      (purpose === 'repair'
        ? output.value.first('exists') !== ''
        : output.value.first('flags').includes('i'));
    if (!isDone) steps.push(protectStep(node.name, directory));
  }
  return steps;
}

async function inspectVolume(
  { nodes: [survivor, node], diskOf }: HostContext,
  name: string,
  files: VolumeFacts['files'],
): Promise<Result<VolumeFacts, string>> {
  const source = await inspectDisk(survivor, hostSection(files[0], survivor.name).disk);
  if (!source.ok) return source;
  const target = await inspectDisk(
    node,
    diskOf(node.name, name) ?? hostSection(files[0], node.name).disk,
  );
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

/** Repeats the recipe's checks of the mount point, the program and its user. */
export async function checkGroup(
  { nodes, primitives }: HostContext,
  { name, target }: Pick<VolumeFacts, 'name' | 'target'>,
): Promise<readonly string[]> {
  const layout = layoutIn({ primitives }, name);
  const service = primitives.find(({ id }) => id === `${name}-service`);
  if (layout === undefined || service === undefined) return [];
  const directory = layout.bound[0] ?? layout.directory;
  const mount = await checkMountPoints(nodes[1], layout, target);
  if (!mount.ok) return [mount.fault];
  const program = configuredProgram(service);
  if (program === undefined) return mount.value;
  const facts = await onBothNodes(nodes, (node) => inspectProgram(node, program));
  if (!facts.ok) return [facts.fault];
  return [
    ...mount.value,
    ...findProgramErrors(program, facts.value, programName(program).startsWith(`${directory}/`)),
    ...findUnitErrors(facts.value[1], directory),
  ];
}
