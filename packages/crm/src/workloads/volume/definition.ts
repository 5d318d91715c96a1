/** Reads the resource file that a recipe has written, and finds out which nodes have a copy of the volume. */
import { fail, ok, type Result } from '@holdfast/base';
import { readDrbdResources, readDrbdStatus, HAS_METADATA } from '@holdfast/drbd';
import { type NodePair, onBothNodes, probeNode, type RecipeNode } from '../../change/nodes.ts';
import type { Planned } from '../common/application.ts';
import type { ConfiguredPrimitive, HostContext } from '../common/preparation.ts';
import { drbdHostOf } from './copies.ts';
import type { DiskFacts } from './disk.ts';
import { resourceFile } from './drbd.ts';

type HostSection = {
  readonly text: string;
  readonly disk: string;
  readonly address: string;
  readonly port: number;
};

/** A section of the file that `formatDrbdResource` writes. */
const HOST_SECTION =
  /^\s*on (\S+) \{[^{}]*?\bdisk "([^"]+)";\s*address (?:ipv6 \[)?([^\s\]]+)\]?:(\d+);/gm;

const FIND_METADATA = `device=$1
[ -b "$device" ] && size=$(blockdev --getsize64 "$device") && ${HAS_METADATA} && echo metadata=yes`;

/** A missing file is empty. */
export function readResourceFiles(
  nodes: NodePair,
  name: string,
): Promise<Result<readonly [string, string], string>> {
  return onBothNodes(nodes, async ({ access }) => {
    const file = await access.readFile(resourceFile(name));
    return file.ok ? ok(file.value?.toString('utf8') ?? '') : file;
  });
}

export function hostSection(file: string, node: string): HostSection {
  const [text = '', , disk = '', address = '', port] =
    [...file.matchAll(HOST_SECTION)].find(
      ([, host]) => host?.toLowerCase() === node.toLowerCase(),
    ) ?? [];
  return { text, disk, address, port: Number(port) };
}

export function isRecipeFile(nodes: NodePair, file: string): boolean {
  return nodes.every(({ name }) => hostSection(file, name).disk !== '');
}

/** Returns the file with this disk in the section of its node. */
export function withDisk(file: string, { node, stablePath }: DiskFacts): string {
  const { text, disk } = hostSection(file, node);
  return file.replace(text, () => text.replace(`"${disk}"`, () => `"${stablePath}"`));
}

export function hasDrbdMetadata({ signatures }: DiskFacts): boolean {
  return signatures.some(({ type }) => type === 'drbd');
}

export async function findVolumeHolders(
  { nodes }: HostContext,
  { parameters: { drbd_resource: name = '' } }: ConfiguredPrimitive,
): Planned<readonly string[]> {
  const files = await readResourceFiles(nodes, name);
  if (!files.ok) return fail([files.fault]);
  const found = await onBothNodes(nodes, (node) => hasVolumeCopy(node, name, files.value));
  return found.ok
    ? ok(nodes.filter((_, index) => found.value[index]).map((node) => node.name))
    : fail([found.fault]);
}

/** `files` name the disk if the node has lost its own definition. */
export async function hasVolumeCopy(
  node: RecipeNode,
  name: string,
  files: readonly string[],
): Promise<Result<boolean, string>> {
  const host = drbdHostOf(node.access);
  const defined = await readDrbdResources(host, name);
  const [resource] = defined.ok ? defined.value : [];
  const status = resource && (await readDrbdStatus(host, resource));
  // The metadata of an attached disk is not at its end if the disk has been enlarged.
  if (status?.ok === true && status.value?.volumes.some(({ disk }) => disk !== 'Diskless'))
    return ok(true);
  const disk = resource?.volumes[0]?.disk ?? hostSection(files.join('\n'), node.name).disk;
  if (disk === '')
    return fail(
      `${node.name}: DRBD does not know ${name}; install drbdadm, and restore ${resourceFile(name)} from a backup`,
    );
  const output = await probeNode(node, FIND_METADATA, [disk]);
  return output.ok ? ok(output.value.first('metadata') !== '') : output;
}
