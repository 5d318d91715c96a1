/** Inspects a node's DRBD installation, and writes the definition of a new resource that does not collide with it. */
import { type DistributionFamily, installAdvice, ok, type Result } from '@holdfast/base';
import { installedFolder } from '@holdfast/base/installation';
import {
  checkNextKernelForDrbd,
  describeDrbdModuleProblem,
  DRBD_DIGEST,
  DRBD_HANDLER_DIRECTORY,
  DRBD_TUNING,
  drbdGuardSettings,
  type DrbdSetting,
  formatDrbdEndpoint,
  formatDrbdSetting,
  HIDDEN_DRBD_SECRET,
} from '@holdfast/drbd';
import { drbdHostOf } from './copies.ts';
import {
  LIST_DISTRIBUTION,
  probedFamily,
  probeNode,
  type ProbeOutput,
  type RecipeNode,
} from '../../change/nodes.ts';
import type { DiskFacts } from './disk.ts';

export type DrbdFacts = {
  readonly node: string;
  /** The output of `uname -n`, by which DRBD identifies the host. */
  readonly hostName: string;
  readonly family: DistributionFamily;
  readonly hasTools: boolean;
  /** The major version of the kernel module, or undefined if there is no module. */
  readonly version: number | undefined;
  /** The error from reading the existing configuration, or an empty string. */
  readonly configurationError: string;
  /** Set if the kernel module is the cause of that error. */
  readonly moduleError?: string | undefined;
  /** Set if the newest installed kernel lacks this version of the module. */
  readonly kernelWarning?: string | undefined;
  readonly resources: readonly string[];
  /** The backing and metadata devices of the existing resources, with symbolic links resolved. */
  readonly disks: readonly string[];
  readonly minors: readonly number[];
  /** The TCP ports that are configured for DRBD or in use. */
  readonly ports: readonly number[];
  readonly hasResourceFile: boolean;
  readonly startsAtBoot: boolean;
  /** The path of holdfast-exec, or an empty string if it was not found. */
  readonly launcher: string;
  readonly handlers: readonly string[];
};

export type DrbdDefinition = {
  readonly name: string;
  readonly minor: number;
  readonly port: number;
  readonly hosts: readonly {
    readonly drbd: DrbdFacts;
    readonly disk: string;
    readonly address: string;
  }[];
};

const FIRST_PORT = 7788;

const INSPECT = `uname -n | emit host
${LIST_DISTRIBUTION}
has drbdadm || exit 0
echo tools=yes
{ sed -n 's/^version: //p' /proc/drbd || modinfo --field version drbd; } 2>/dev/null | emit version
if dump=$(drbdadm dump all 2>/dev/null); then
  echo "$dump" | emit dump
  echo "$dump" | sed -n 's/^ *\\(meta-\\)\\{0,1\\}disk  *"\\{0,1\\}\\(\\/[^";[]*\\).*/\\2/p' |
    while read -r disk; do readlink -m -- "$disk"; done | emit disk
else
  drbdadm dump all 2>&1 | grep -v -e '^modinfo' -e 'no resources defined' | emit error
fi
ls /sys/block | sed -n 's/^drbd/minor=/p'
cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | sed -n 's/^ *[0-9]*: [0-9A-F]*:\\(1[EF][0-9A-F]*\\) .*/socket=\\1/p' | sort -u
[ ! -e "$1" ] || echo file=yes
systemctl is-enabled drbd.service 2>/dev/null | emit boot
for path in /usr/lib/holdfast/bin/holdfast-exec "$2"; do [ ! -x "$path" ] || echo "launcher=$path"; done
ls ${DRBD_HANDLER_DIRECTORY} | emit handler`;

export function resourceFile(name: string): string {
  return `/etc/drbd.d/${name}.res`;
}

export async function inspectDrbd(
  node: RecipeNode,
  name: string,
): Promise<Result<DrbdFacts, string>> {
  const launcher = `${installedFolder('libexec')}/holdfast-exec`;
  const output = await probeNode(node, INSPECT, [resourceFile(name), launcher]);
  if (!output.ok) return output;
  const kernelWarning = await checkNextKernelForDrbd(drbdHostOf(node.access));
  return ok({ ...readDrbdFacts(node.name, output.value), kernelWarning });
}

export function readDrbdFacts(node: string, { first, all }: ProbeOutput): DrbdFacts {
  const dump = all('dump').join('\n');
  const matches = (pattern: RegExp): readonly string[] =>
    [...dump.matchAll(pattern)].map(([, value = '']) => value);
  return {
    node,
    hostName: first('host'),
    family: probedFamily({ all }),
    hasTools: first('tools') !== '',
    version: first('version') === '' ? undefined : Number.parseInt(first('version'), 10),
    configurationError: first('error'),
    moduleError: describeDrbdModuleProblem(all('error').join('\n'), all('version')[0]),
    resources: matches(/^resource "?([^\s"]+)/gm),
    disks: all('disk'),
    minors: [...matches(/(?:\bminor |\/dev\/drbd)(\d+)/g), ...all('minor')].map(Number),
    ports: [
      ...matches(/(?::|\bport )(\d+)\s*[;{]/g).map(Number),
      ...all('socket').map((hex) => Number.parseInt(hex, 16)),
    ],
    hasResourceFile: first('file') !== '',
    startsAtBoot: first('boot') === 'enabled',
    launcher: first('launcher'),
    handlers: all('handler'),
  };
}

/** Returns the reasons why the resource cannot be created with this disk on this node. */
export function findDrbdErrors(drbd: DrbdFacts, disk: DiskFacts, name: string): readonly string[] {
  const { node, hostName, version, resources, configurationError } = drbd;
  if (!drbd.hasTools)
    return [`${node}: drbdadm is not installed; ${installAdvice(drbd.family, 'drbd')}`];
  if (drbd.moduleError !== undefined) return [`${node}: ${drbd.moduleError}`];
  if (version === undefined)
    return [
      `${node}: the running kernel has no drbd module; install it, or boot a kernel that does`,
    ];
  const handler = `crm-fence-peer${version >= 9 ? '.9' : ''}.sh`;
  const checks = [
    [
      configurationError !== '',
      `the existing DRBD configuration is invalid: ${configurationError}; correct it first`,
    ],
    [
      hostName.toLowerCase() !== node.toLowerCase(),
      `the host name is ${hostName}, but DRBD's fence handler needs it to equal the node name; run hostnamectl set-hostname ${node}`,
    ],
    [
      resources.includes(name) || drbd.hasResourceFile,
      `the DRBD resource ${name} or the file ${resourceFile(name)} already exists; choose another --name`,
    ],
    [
      drbd.disks.some(
        (path) =>
          [...disk.aliases, ...disk.partitionNames].includes(path) ||
          disk.aliases.includes(path.replace(/-part\d+$/, '')),
      ),
      `${disk.path} belongs to an existing DRBD resource (see drbdadm dump); choose another disk`,
    ],
    [
      drbd.startsAtBoot && resources.length > 0,
      `drbd.service would start the new resource at boot, outside the cluster's control; start ${resources.join(', ')} in another way, and run systemctl disable drbd`,
    ],
    [drbd.launcher === '', "holdfast-exec was not found; install Holdfast's Debian package or RPM"],
    [
      !drbd.handlers.includes(handler),
      `${DRBD_HANDLER_DIRECTORY}/${handler} is missing; install DRBD's Pacemaker scripts`,
    ],
  ] as const;
  return checks.filter(([applies]) => applies).map(([, error]) => `${node}: ${error}`);
}

/** Neither the resource file nor the metadata of one major version works with the other. */
export function findVersionErrors(nodes: readonly DrbdFacts[]): readonly string[] {
  const versions = new Set(nodes.flatMap(({ version }) => version ?? []));
  return versions.size > 1
    ? [
        `the nodes have DRBD ${[...versions].join(' and ')} (${nodes.map(({ node }) => node).join(' and ')}); install the same version on both`,
      ]
    : [];
}

/** Returns the lowest minor number and port that are free on both nodes. */
export function chooseMinorAndPort(
  nodes: readonly DrbdFacts[],
): Pick<DrbdDefinition, 'minor' | 'port'> {
  const firstFree = (from: number, used: readonly number[]): number =>
    Math.min(
      ...[from, ...used.map((each) => each + 1)].filter((n) => n >= from && !used.includes(n)),
    );
  return {
    minor: firstFree(
      0,
      nodes.flatMap(({ minors }) => minors),
    ),
    port: firstFree(
      FIRST_PORT,
      nodes.flatMap(({ ports }) => ports),
    ),
  };
}

/** Returns the resource file for the node described by `local`, with a placeholder for the secret. */
export function formatDrbdResource(definition: DrbdDefinition, local: DrbdFacts): string {
  const { name, minor, port, hosts } = definition;
  const { version = 8, launcher } = local;
  const isNine = version >= 9;
  const { policy, fence, unfence } = drbdGuardSettings(version, launcher);
  const body = [
    'net {',
    '  protocol C;',
    ...(isNine ? [`  ${formatDrbdSetting(policy)}`] : []),
    `  cram-hmac-alg ${DRBD_DIGEST};`,
    `  ${HIDDEN_DRBD_SECRET};`,
    `  verify-alg ${DRBD_DIGEST};`,
    ...tuningLines('net'),
    '}',
    'disk {',
    '  on-io-error detach;',
    ...(isNine ? [] : [`  ${formatDrbdSetting(policy)}`]),
    ...tuningLines('disk'),
    '}',
    ...(isNine ? ['options { auto-promote no; }'] : []),
    'handlers {',
    `  ${formatDrbdSetting(fence)}`,
    `  ${formatDrbdSetting(unfence)}`,
    '}',
    ...hosts.flatMap(({ drbd, disk, address }, index) => [
      `on ${drbd.hostName} {`,
      ...(isNine ? [`  node-id ${index};`] : []),
      `  device /dev/drbd${minor};`,
      `  disk "${disk}";`,
      `  address ${formatDrbdEndpoint(address, port)};`,
      '  meta-disk internal;',
      '}',
    ]),
  ];
  return `resource "${name}" {\n${body.map((line) => `  ${line}\n`).join('')}}\n`;
}

function tuningLines(section: DrbdSetting['section']): readonly string[] {
  return DRBD_TUNING.filter((each) => each.section === section).map(
    (each) => `  ${formatDrbdSetting(each)}`,
  );
}
