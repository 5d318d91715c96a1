/** Inspects the disk that is to replace another one. The old disk is never accessed, because it may hang. */
import { DIRECT_IO_COMMAND, fail, ok, type Result, shellLine } from '@holdfast/base';
import { fetchCib } from '../../../core/cib/change.ts';
import type { CrmShell } from '../../../core/shell.ts';
import { probeNode, type ProbeOutput } from '../../../change/nodes.ts';
import { findValueConflicts } from '../../common/objects.ts';
import { findReplacementErrors } from '../replacement.ts';
import { type DiskFacts, inspectDisk } from '../disk.ts';
import { checkMountPoint } from '../mount-point.ts';
import { type ConfiguredVolume, type CopyPair, PRINT_VOLUME_BYTES, selectVolume } from './pair.ts';

export type NewDisk = {
  readonly source: DiskFacts;
  readonly target: DiskFacts;
  /** Whether an interrupted replacement has left only metadata on the disk, which DRBD has never used. */
  readonly isPrepared: boolean;
};

/**
 * Takes the minor number, RESOURCE/VOLUME, the configured path and the new one. The kernel's list of backing devices
 * takes precedence over the configured path, which may lead to another disk by now. The second field of DRBD's
 * superblock is the generation of the data, which is 4 in new metadata.
 */
const PROBE = `drbdadm sh-md-idx "$2" | emit metadata
{ drbdadm sh-ll-dev all; drbdadm sh-md-dev all; } | grep ^/ | grep -vxF -- "$3" |
  while read -r disk; do readlink -m -- "$disk"; done | emit taken
[ -b "$4" ] || exit 0
device=$(readlink -f -- "$4")
echo "device=$device"
readlink -m -- "$3" | emit configured
ls "/sys/block/drbd$1/slaves" 2>/dev/null | sed 's|^|attached=/dev/|'
block=$(mktemp) || exit
read_block() { timeout -s KILL 30 ${shellLine(...DIRECT_IO_COMMAND)} read "$device" "$1" 4096 </dev/null >"$block" 2>/dev/null; }
read_block 0 && read_block $((($(blockdev --getsize64 "$device") / 4096 - 1) * 4096)) &&
  od -An -tx1 -j8 -N8 "$block" | tr -d ' ' | emit generation
rm -f "$block"`;

const NEW_GENERATION = '0000000000000004';
/** Limits the check of a mount point to the boot entries of the disk. */
const NO_MOUNT_POINT = '/dev/null/none';

/** Returns undefined if the first copy already uses the disk. `hasDisk` states whether it uses any. */
export async function inspectNewDisk(
  shell: CrmShell,
  pair: CopyPair,
  { volume, minor, disk }: ConfiguredVolume,
  { path, hasDisk }: { readonly path: string; readonly hasDisk: boolean },
): Promise<Result<NewDisk | undefined, readonly string[]>> {
  const [{ node, resource }] = pair;
  const args = [String(minor), `${resource.name}/${volume}`, disk, path];
  const probed = await probeNode(node, PROBE, args);
  if (!probed.ok) return fail([probed.fault]);
  const { first } = probed.value;
  const error = findProbeError(probed.value, resource.name, path);
  if (error !== undefined) return fail([`${node.name}: ${error}`]);
  if (hasDisk && first('device') === (first('attached') || first('configured')))
    return ok(undefined);
  const [target, source] = await Promise.all([
    inspectDisk(node, path),
    inspectSource(pair, volume),
  ]);
  if (!target.ok) return fail([target.fault]);
  if (!source.ok) return fail([source.fault]);
  const errors = [
    ...findReplacementErrors({ ...source.value, target: target.value }),
    ...(await findOtherUses(shell, pair, target.value, probed.value)),
  ];
  if (errors.length > 0) return fail(errors);
  const isPrepared =
    first('device') === first('configured') &&
    first('generation') === NEW_GENERATION &&
    target.value.signatures.map(({ type }) => type).join() === 'drbd';
  return ok({ source: source.value.source, target: target.value, isPrepared });
}

function findProbeError({ first }: ProbeOutput, name: string, path: string): string | undefined {
  if (first('metadata') !== 'internal')
    return `${name} has external metadata, which would declare a blank disk up to date; replace the disk by hand as described in docs/operate/volume-maintenance.md`;
  if (first('device') === '')
    return `${path} is not a block device; run lsblk there, and name the new disk with --disk DISK`;
  return first('generation') === ''
    ? `${path} cannot be read; name a working disk with --disk DISK`
    : undefined;
}

async function inspectSource(
  [, copy]: CopyPair,
  volume: number,
): Promise<Result<{ source: DiskFacts; volumeBytes: number }, string>> {
  const configured = selectVolume(copy, volume);
  if (!configured.ok) return configured;
  const source = await inspectDisk(copy.node, configured.value.disk);
  if (!source.ok) return source;
  const size = await probeNode(copy.node, PRINT_VOLUME_BYTES, [String(configured.value.minor)]);
  if (!size.ok) return size;
  return ok({ source: source.value, volumeBytes: Number(size.value.first('bytes')) });
}

/** Finds users that do not have the disk open at the moment. */
async function findOtherUses(
  shell: CrmShell,
  [{ node }]: CopyPair,
  disk: DiskFacts,
  { all }: ProbeOutput,
): Promise<readonly string[]> {
  const names = [...disk.aliases, ...disk.partitionNames];
  const current = await fetchCib(shell);
  const boot = await checkMountPoint(node, NO_MOUNT_POINT, disk);
  return [
    ...(all('taken').some((path) => names.includes(path))
      ? [`${node.name}: ${disk.path} belongs to another DRBD volume; choose another disk`]
      : []),
    ...(current.ok ? findValueConflicts(current.value.cib, disk.aliases) : [current.fault.message]),
    ...(boot.ok ? boot.value : [boot.fault]),
  ];
}
