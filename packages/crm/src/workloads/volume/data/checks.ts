/** Finds the reasons why existing files cannot be taken over, before anything is stopped. */
import { posix } from 'node:path';
import { hostNamedPathSearch, isBelow, listOf, shellLine } from '@holdfast/base';
import { SETUP_DIRECTORY } from '@holdfast/crm-status';
import { formatVolumeBytes } from '../text.ts';
import { onBothNodes, probeNode, type RecipeNode } from '../../../change/nodes.ts';
import {
  hasFiles,
  isMountedOn,
  type NodeData,
  type Original,
  total,
  type VolumeSpace,
} from './inspect.ts';

/** A node needs these directories while it does not have the volume. */
const HOST_DIRECTORIES = [
  ...['/usr/bin', '/usr/sbin', '/usr/lib64', '/usr/lib/holdfast', '/usr/local', '/usr/share'],
  ...['/root/.ssh', '/var/log', '/var/tmp', SETUP_DIRECTORY],
  ...['corosync', 'drbd.d', 'holdfast', 'ssh', 'systemd'].map((name) => `/etc/${name}`),
  ...['corosync', 'dpkg', 'holdfast', 'pacemaker', 'rpm', 'systemd'].map(
    (name) => `/var/lib/${name}`,
  ),
];
/** Each node has its own programs, configuration, logs and temporary files, so a link to them loses no data. */
const LOCAL_TARGET = /^\/(dev|etc|proc|run|sys|tmp|usr|var\/(cache|log|tmp))(\/|$)/;
const PATHS_SHOWN = 3;

/** With its default settings, ext4 leaves at least this share of a disk of 1 GiB or more to ordinary users. */
const EXT4_USABLE_SHARE = 0.88;
const EXT4_BYTES_PER_INODE = 16_384;

export function newVolumeSpace(sizeBytes: number): VolumeSpace {
  return {
    bytes: Math.floor(sizeBytes * EXT4_USABLE_SHARE),
    inodes: Math.floor(sizeBytes / EXT4_BYTES_PER_INODE),
  };
}

/** These checks apply to both nodes, because the directories are renamed on both. */
export function findOriginalErrors(
  { node, originals }: NodeData,
  isActive: boolean,
): readonly string[] {
  const errorsOf = (original: Original): readonly string[] => {
    const { from, content, writer, staysInPlace } = original;
    const mount = original.mounts.find((each) => each !== from || staysInPlace !== true);
    // checkMountPoint reports this case.
    if (isMountedOn(original) && mount === from) return [];
    const inner = originals.find((each) => each !== original && isBelow(from, each.from));
    const checks = [
      [
        content === 'other',
        `${from} is not a directory, so it cannot be copied to the volume; move it into a directory`,
      ],
      [
        HOST_DIRECTORIES.some((each) => isBelow(from, each)),
        `${from} contains files that the node itself needs; choose a directory that only the service uses`,
      ],
      [
        mount !== undefined,
        `a filesystem is mounted on ${mount ?? ''}, so ${from} cannot be copied and renamed; unmount it`,
      ],
      [
        inner !== undefined,
        `${from} contains ${inner?.from ?? ''}, which is copied separately; choose another --mount`,
      ],
      [
        writer !== '' && !isActive,
        `${writer} has files in ${from} open for writing, and the setup would not stop it; stop it first`,
      ],
    ] as const;
    return checks.filter(([applies]) => applies).map(([, error]) => `${node.name}: ${error}`);
  };
  return originals.flatMap(errorsOf);
}

/** A rollback leaves the originals renamed. Another setup would then start the service without its data. */
export function findRenamedErrors({ node, originals }: NodeData): readonly string[] {
  return originals
    .filter((each) => !hasFiles(each) && each.renamedTo !== '')
    .map(({ from, renamedTo, content }) => {
      const unprotect = content === 'empty' ? `${shellLine('chattr', '-i', from)}; ` : '';
      return `${node.name}: ${from} has no files, because an earlier setup moved them to ${renamedTo}; keep that setup's disk, which may have newer data, with --data NODE or with its --with and --name, or restore the older files (${unprotect}${shellLine('mv', '-T', renamedTo, from)}) and add --copy-from ${node.name}`;
    });
}

export function findDestinationErrors(
  source: NodeData,
  directory: string,
  space: VolumeSpace,
): readonly string[] {
  const [bytes, inodes] = [total(source, 'bytes'), total(source, 'inodes')];
  const fix = 'delete files, or use a larger disk';
  return [
    ...(bytes > space.bytes
      ? [
          `the existing files need ${formatVolumeBytes(bytes)}, but the volume has space for about ${formatVolumeBytes(space.bytes)}; ${fix}`,
        ]
      : []),
    ...(inodes > space.inodes
      ? [
          `there are ${inodes} files to copy, but the volume has inodes for about ${space.inodes}; ${fix}`,
        ]
      : []),
    ...source.originals
      .filter(({ isDestinationUsed }) => isDestinationUsed)
      .map(
        ({ from, to }) =>
          `${from} would be copied to ${posix.join(directory, to)}, which already contains files; move away the one that you do not need`,
      ),
  ].map((error) => `${source.node.name}: ${error}`);
}

/** Checks that links and owners mean the same on the peer. In a container, neither depends on the host. */
export async function findPeerErrors(
  { node, originals }: NodeData,
  peer: RecipeNode,
): Promise<readonly string[]> {
  const mounted = originals.filter(isMountedOn);
  const errors: string[] = [];
  for (const original of mounted) {
    const { from, linkTargets } = original;
    const links = linkTargets
      .filter(
        (target) =>
          !LOCAL_TARGET.test(target) && !mounted.some((each) => isBelow(each.from, target)),
      )
      .slice(0, PATHS_SHOWN)
      .map(
        (target) =>
          `${node.name}: a symbolic link in ${from} leads to ${target}, which would not be replicated; replace the link with its target, or remove it until the setup has finished (${shellLine('find', from, '-type', 'l', '-ls')} lists the links)`,
      );
    errors.push(...links, ...(await findOwnerErrors(original, node.name, peer)));
  }
  return errors;
}

/** `accepted` has the paths of `--local`. The name of a host may differ from that of its node. */
export async function findHostNamedErrors(
  [source, peer]: readonly [NodeData, NodeData],
  accepted: readonly string[],
): Promise<readonly string[]> {
  const hosts = await onBothNodes([source.node, peer.node], (node) =>
    probeNode(node, 'uname -n | emit name'),
  );
  if (!hosts.ok) return [hosts.fault];
  const names = [
    source.node.name,
    peer.node.name,
    ...hosts.value.map(({ first }) => first('name')),
  ];
  const directories = source.originals.filter(hasFiles).map(({ from }) => from);
  if (directories.length === 0) return [];
  const script = 'find "$@" | emit path';
  const output = await probeNode(source.node, script, [
    ...directories,
    ...hostNamedPathSearch(names),
  ]);
  if (!output.ok) return [output.fault];
  const paths = output.value
    .all('path')
    .filter((path) => !accepted.some((each) => isBelow(each, path)))
    .toSorted((a, b) => a.length - b.length);
  const [first] = paths;
  if (first === undefined) return [];
  const shown = [
    ...paths.slice(0, PATHS_SHOWN),
    ...(paths.length > PATHS_SHOWN ? [`${paths.length - PATHS_SHOWN} more`] : []),
  ];
  const remedy = first.includes('/rabbit')
    ? 'set NODENAME=rabbit@localhost in /etc/rabbitmq/rabbitmq-env.conf on both nodes, and move the data to that name'
    : 'configure it to use one name on both nodes, and rename or remove these paths';
  return [
    `${source.node.name}: the name of a node is part of ${listOf(shown)}. A service that names its data after the host would start without it on ${peer.node.name}; ${remedy} (see docs/operate/existing-data.md). If the service does not depend on these names, add ${shellLine('--local', paths.length === 1 ? first : posix.dirname(first))}`,
  ];
}

async function findOwnerErrors(
  { from, owners }: Original,
  source: string,
  peer: RecipeNode,
): Promise<readonly string[]> {
  const script = `printf '%s\\n' "$@" | while IFS=: read -r table name _; do
  printf '%s=%s\\n' "$table:$name" "$(getent -- "$table" "$name" | cut -d : -f 3)"
done`;
  const output = await probeNode(peer, script, owners);
  if (!output.ok) return [output.fault];
  return owners.flatMap((owner) => {
    const [table = '', name = '', id = ''] = owner.split(':');
    const other = output.value.first(`${table}:${name}`);
    return other === id
      ? []
      : `files in ${from} belong to the ${table === 'group' ? 'group' : 'user'} ${name}, which has the ID ${id} on ${source} but ${other || 'does not exist'} on ${peer.name}; give it the same ID on both nodes, or change the owner of the files`;
  });
}
