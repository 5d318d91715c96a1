/** Plans how a new or empty disk gets a copy of a running volume. */
import { fail, ok } from '@holdfast/base';
import { removeMetadataCommands, usableBytes } from '@holdfast/drbd';
import type { RecipeStep } from '../common/plan.ts';
import type { Preparation } from '../common/preparation.ts';
import { releaseUnitSteps } from '../common/units.ts';
import { hasDrbdMetadata, hostSection, withDisk } from './definition.ts';
import { loadDrbdStep } from './device.ts';
import {
  diskSteps,
  findDiskErrors,
  findDiskLosses,
  findWarningsOfDisk,
  markedDisk,
} from './disk-plan.ts';
import type { DiskFacts } from './disk.ts';
import { type DrbdFacts, findDrbdErrors, resourceFile } from './drbd.ts';
import { formatVolumeBytes } from './text.ts';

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

/** Writes the resource file on each node whose file differs. */
export function fileSteps(
  name: string,
  content: string,
  disks: readonly DiskFacts[],
  files: VolumeFacts['files'],
): readonly RecipeStep[] {
  return disks.flatMap(({ node }, index): readonly RecipeStep[] =>
    files[index] === content ? [] : [{ kind: 'file', node, path: resourceFile(name), content }],
  );
}

/** The surviving node's disk is never written. */
export function planVolume(facts: VolumeFacts): Preparation {
  const { name, files, source, target, drbd } = facts;
  const errors = [...findHostErrors(facts), ...findReplacementErrors(facts)];
  if (errors.length > 0) return fail(errors);
  const { node } = target;
  const writes = fileSteps(name, withDisk(files[0], target), [source, target], files);
  const steps = [
    ...releaseUnitSteps('drbd.service', { node, isEnabled: drbd.startsAtBoot, isActive: false }),
    ...writes,
  ];
  // Existing metadata may record newer data than the survivor has, which only DRBD can tell.
  if (hasDrbdMetadata(target)) {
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

export function findHostErrors({
  name,
  files,
  source,
  target,
  drbd,
  addresses,
}: Omit<VolumeFacts, 'volumeBytes'>): readonly string[] {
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
