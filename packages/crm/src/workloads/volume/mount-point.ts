/** Checks that the cluster can take over a mount point, and that the host does not mount the disk itself. */
import { ok, type Result } from '@holdfast/base';
import { probeNode, type ProbeOutput, type RecipeNode } from '../../change/nodes.ts';
import { mountPointsOf, type VolumeLayout } from './directories.ts';
import type { DiskFacts } from './disk.ts';

type MountOptions = { readonly allowsFiles?: boolean };

const INSPECT = `real=$(readlink -m -- "$1")
echo "real=$real"
if [ -d "$1" ]; then ls -A -- "$1" | head -n 4 | emit entry; elif [ -e "$1" ] || [ -L "$1" ]; then echo other=yes; fi
if mountpoint -q -- "$1"; then echo mounted=yes; fi
for table in fstab crypttab; do grep -v '^[[:space:]]*#' "/etc/$table" 2>/dev/null | emit "$table"; done
if has systemd-escape; then
  for suffix in mount automount; do
    unit=$(systemd-escape --path --suffix="$suffix" "$real")
    [ "$(systemctl is-enabled -- "$unit" 2>/dev/null)" != enabled ] || printf 'unit=%s\\n' "$unit"
  done
  for unit in $(systemctl list-unit-files --type=mount --state=enabled --no-legend 2>/dev/null | cut -d ' ' -f 1); do
    printf 'mounts=%s %s\\n' "$unit" "$(systemctl show --property=What --value -- "$unit")"
  done
fi`;

const ENTRIES_SHOWN = 3;

export async function checkMountPoint(
  node: RecipeNode,
  directory: string,
  disk: DiskFacts,
  options: MountOptions = {},
): Promise<Result<readonly string[], string>> {
  const output = await probeNode(node, INSPECT, [directory]);
  return output.ok ? ok(findMountErrors(output.value, directory, disk, options)) : output;
}

/** A volume whose directories are bind mounts has a mount point of its own, which must be empty. */
export async function checkMountPoints(
  node: RecipeNode,
  layout: VolumeLayout,
  disk: DiskFacts,
  options: MountOptions = {},
): Promise<Result<readonly string[], string>> {
  const errors: string[] = [];
  for (const directory of mountPointsOf(layout)) {
    const isOwn = layout.bound.length > 0 && directory === layout.directory;
    const found = await checkMountPoint(node, directory, disk, isOwn ? {} : options);
    if (!found.ok) return found;
    errors.push(...found.value);
  }
  return ok([...new Set(errors)]);
}

export function findMountErrors(
  output: ProbeOutput,
  directory: string,
  disk: DiskFacts,
  { allowsFiles = false }: MountOptions = {},
): readonly string[] {
  const { first, all } = output;
  const names = diskNames(disk);
  const fstab = all('fstab').filter((line) => {
    const [source = '', target = '', , options = ''] = splitFields(line);
    const path = target.replace(/(.)\/+$/, '$1');
    const isOurs = names.includes(source) || path === directory || path === first('real');
    return isOurs && (!options.split(',').includes('noauto') || options.includes('automount'));
  });
  const crypttab = all('crypttab').filter((line) => names.includes(splitFields(line)[1] ?? ''));
  const bootEntry = (file: string, line: string): string =>
    `${file} uses the disk or the mount point at boot; remove the line "${line.replace(/\s+/g, ' ')}"`;
  return [
    ...findDirectoryErrors(output, directory, allowsFiles),
    ...fstab.map((line) => bootEntry('/etc/fstab', line)),
    ...crypttab.map((line) => bootEntry('/etc/crypttab', line)),
    ...all('unit').map((unit) => `${unit} mounts ${directory} at boot; disable that unit`),
    ...all('mounts')
      .map(splitFields)
      .filter(([, source = '']) => names.includes(source))
      .map(([unit = '']) => `${unit} mounts ${disk.path} at boot; disable that unit`),
  ].map((error) => `${disk.node}: ${error}`);
}

function findDirectoryErrors(
  { first, all }: ProbeOutput,
  directory: string,
  allowsFiles: boolean,
): readonly string[] {
  if (first('other') !== '') return [`${directory} is not a directory; choose another mount point`];
  if (first('mounted') !== '')
    return [`a filesystem is mounted on ${directory}; unmount it or choose another mount point`];
  const entries = all('entry');
  if (entries.length === 0 || allowsFiles) return [];
  const list = [
    ...entries.slice(0, ENTRIES_SHOWN),
    ...(entries.length > ENTRIES_SHOWN ? ['…'] : []),
  ];
  return [
    `${directory} contains files (${list.join(', ')}) that the mount would hide; move them away`,
  ];
}

/** Returns every name by which /etc/fstab may refer to the disk or to one of its partitions. */
function diskNames({ aliases, signatures, partitionNames }: DiskFacts): readonly string[] {
  const tags = aliases.flatMap((alias) => {
    const [, tag, value = ''] = /^\/dev\/disk\/by-(partuuid|partlabel)\/(.*)/.exec(alias) ?? [];
    return tag === undefined ? [] : [`${tag.toUpperCase()}=${value}`];
  });
  const content = signatures.flatMap(({ uuid, label }) => [`UUID=${uuid}`, `LABEL=${label}`]);
  return [...aliases, ...tags, ...content, ...partitionNames];
}

function splitFields(line: string): readonly string[] {
  return line.split(/\s+/).map((field) => field.replaceAll('\\040', ' ').replaceAll('"', ''));
}
