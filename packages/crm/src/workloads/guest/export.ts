/** Turns the content of a volume into the image files and the definition of a plain libvirt guest. */
import { posix } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import { type GuestDomain, guestLayoutOf, guestStateCommand, localGuestXml } from '@holdfast/guest';
import { formatVolumeBytes } from '../volume/text.ts';
import { probeNode, type RecipeNode, runScript } from '../../change/nodes.ts';
import { IMAGE_DIRECTORY } from './image-directory.ts';
import { writeDefinition } from './definition.ts';
import { copyAndVerify, EXPORT, type Transfer } from './transfer.ts';
import type { GuestImage } from './images.ts';

export type GuestExport = {
  readonly domain: GuestDomain;
  readonly images: readonly GuestImage[];
  /** The file for `virsh define`. */
  readonly definition: string;
};

/** `stem` starts the names of the files, and must be unique. */
export async function planExport(
  node: RecipeNode,
  domain: GuestDomain,
  stem: string,
  directory = IMAGE_DIRECTORY,
): Promise<Result<GuestExport, string>> {
  const output = await probeNode(
    node,
    'require qemu-img; [ ! -d "$1" ] || df -B1 --output=avail -- "$1" | sed 1d | emit free',
    [directory],
  );
  if (!output.ok) return output;
  const free = output.value.first('free');
  if (free === '' || !posix.isAbsolute(directory))
    return fail(
      `${node.name}: ${directory} is not the absolute path of a directory; name one with --to`,
    );
  const { disks, totalBytes } = guestLayoutOf(domain);
  if (Number(free) < totalBytes)
    return fail(
      `${node.name}: the disks of ${domain.name} need up to ${formatVolumeBytes(totalBytes)}, but ${directory} has ${formatVolumeBytes(Number(free))} free; name another directory with --to`,
    );
  const prefix = posix.join(directory, stem);
  const images = disks.map(({ target, sizeBytes }) => ({
    target,
    sizeBytes,
    format: 'qcow2',
    path: `${prefix}-${target}.qcow2`,
  }));
  return ok({ domain, images, definition: `${prefix}.xml` });
}

/** The volume must be promoted. A failure leaves no images behind. */
export async function exportImages(
  transfer: Transfer,
  { domain, images, definition }: GuestExport,
): Promise<Result<unknown, string>> {
  for (const image of images) {
    const copied = await copyAndVerify(transfer, image, EXPORT);
    if (copied.ok) continue;
    await runScript(transfer.node, 'rm -f -- "$@"', { args: images.map(({ path }) => path) });
    return copied;
  }
  return writeDefinition([transfer.node], definition, localGuestXml(domain, images));
}

/** Copies the UEFI variables and the TPM state from the volume, because the guest may have last run on the other node. */
export function exportState(
  { node, volume }: Transfer,
  domain: GuestDomain,
): Promise<Result<unknown, string>> {
  return runScript(node, '"$@"', { args: guestStateCommand('restore', volume.device, domain) });
}

/** Returns true if the volume holds no guest, as after a rebuild. Returns false if the node cannot read it. */
export async function isVolumeEmpty(node: RecipeNode, domain: GuestDomain): Promise<boolean> {
  const args = guestStateCommand('probe', domain.disks[0]?.path ?? '', domain);
  const output = await runScript(node, '"$@"', { args });
  return output.ok && output.value.trim() === 'empty';
}
