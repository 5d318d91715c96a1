/** Finds the parts of a guest that cannot follow it to another host. */
import type { XmlElement } from '@holdfast/cib';
import type { GuestProblem } from './commands.ts';
import { type GuestDisk, type GuestDomain, isWritableDisk, readDisk } from './domain.ts';
import { elementsAt, hasElement, valueAt, valuesAt } from './elements.ts';
import { guestLayoutOf } from './layout.ts';

/** Applies to each value at `path` that matches. */
type Rule = readonly [path: string, pattern: RegExp, describe: (value: string) => string];

const LOCAL = 'is passed through from the host and cannot follow the guest';

export const SINGLE_HOST_ADDRESS = /^(?!127\.|(0\.0\.0\.0|::[01]?|localhost)$)/;

const RULES: readonly Rule[] = [
  // VirtualDomain splits a name at spaces, and virsh reads a number as the ID of a running guest.
  [
    'name',
    /^\+?\d+$|^-|[\s&<>*?[\\'"]/,
    (name) =>
      `VirtualDomain cannot manage a guest named "${name}"; with virsh domrename, choose a name of letters, digits and hyphens that begins with a letter`,
  ],
  [
    '@type',
    /^(?!(kvm|qemu)$)/,
    (type) => `the domain has the type ${type}; only kvm and qemu are supported`,
  ],
  [
    'devices/hostdev@type',
    /./,
    (type) =>
      `a ${type.toUpperCase()} device (<hostdev>) ${LOCAL}; remove it, or attach it over the network`,
  ],
  [
    'devices/interface@type',
    /^(hostdev|vdpa|vhostuser)$/,
    (type) => `a network interface of type ${type} ${LOCAL}; use a bridge`,
  ],
  ...['devices/graphics@listen', 'devices/graphics/listen@address'].map((path): Rule => [
    path,
    SINGLE_HOST_ADDRESS,
    (address) =>
      `the display listens on ${address}, which only one host has; use 127.0.0.1 or 0.0.0.0`,
  ]),
  ['devices/input@type', /^(passthrough|evdev)$/, () => `an input device ${LOCAL}; remove it`],
  ['devices/smartcard@mode', /^host/, () => `a smart card ${LOCAL}; remove it`],
  [
    'devices/tpm/backend@type',
    /^(?!emulator$)/,
    () =>
      `the TPM ${LOCAL}; suspend disk encryption in the guest, then use <backend type='emulator'>`,
  ],
  [
    'devices/tpm/backend/source@path',
    /./,
    (path) =>
      `the TPM state in ${path} would not be replicated; move it to libvirt's default directory, and remove <source>`,
  ],
  [
    'devices/filesystem/target@dir',
    /./,
    (name) =>
      `the shared directory ${name} (<filesystem>) would not be replicated; move its files to a disk of the guest or to a file server`,
  ],
  [
    'devices/memory@model',
    /^(nvdimm|virtio-pmem)$/,
    (model) => `persistent memory (${model}) would not be replicated; use a disk`,
  ],
  [
    'devices/shmem@name',
    /./,
    (name) =>
      `the memory region ${name} is shared with the host and cannot follow the guest; remove <shmem>`,
  ],
  [
    'os/nvram@type',
    /^(?!file$)/,
    (type) => `UEFI variables on ${type} storage would not be replicated; store them in a file`,
  ],
  [
    'os/loader@readonly',
    /^no$/,
    () => 'the writable firmware would not be replicated; use a read-only <loader> with <nvram>',
  ],
  [
    'launchSecurity@type',
    /./,
    (type) =>
      `confidential computing (${type}) binds the guest to its host; remove <launchSecurity>`,
  ],
  [
    'qemu:commandline/qemu:arg@value',
    /^--?(drive|blockdev|hd[a-d]|pflash|virtfs|fsdev|tpmdev|snapshot)$|vfio-|usb-host/,
    (word) =>
      `the QEMU argument ${word} uses storage or a device of the host; remove it from <qemu:commandline>`,
  ],
];

export function guestRefusals({ xml, uuid }: GuestDomain): GuestProblem[] {
  const messages = [
    ...(uuid === undefined
      ? [
          'the definition has no <uuid>, so the identity of the guest would change at each start; add one',
        ]
      : []),
    ...RULES.flatMap(([path, pattern, describe]) =>
      valuesAt(xml, path)
        .filter((value) => pattern.test(value))
        .map(describe),
    ),
    ...elementsAt(xml, 'devices/*').flatMap((device) => deviceRefusal(device) ?? []),
  ];
  return [...new Set(messages)].map((message) => ({ code: 'guest-unsupported', message }));
}

/** Returns the reasons why libvirt would refuse a live migration. The guest can still be stopped and started. */
export function guestMigrationBlockers({ xml }: GuestDomain): string[] {
  const needsHostClock =
    elementsAt(xml, 'cpu/feature').some(
      (each) =>
        valueAt(each, '@name') === 'invtsc' &&
        !/disable|forbid/.test(valueAt(each, '@policy') ?? ''),
    ) && valueAt(xml, 'clock/timer@frequency') === undefined;
  const blockers = [
    [valueAt(xml, 'cpu@migratable') === 'off', "the CPU has migratable='off'"],
    [needsHostClock, 'the CPU has the feature invtsc without a fixed TSC frequency'],
    [valueAt(xml, 'features/hyperv@mode') === 'passthrough', "<hyperv> has mode='passthrough'"],
    [
      valuesAt(xml, 'devices/video/model/acceleration@accel3d').includes('yes'),
      'the display uses 3D acceleration',
    ],
    [valuesAt(xml, 'devices/disk/target@bus').includes('nvme'), 'a disk uses the NVMe bus'],
  ] as const;
  return blockers.flatMap(([applies, reason]) => (applies ? reason : []));
}

/** Checks a change to a replicated definition. The caller must check that a grown disk fits on the volume. */
export function guestChangeRefusals(before: GuestDomain, after: GuestDomain): GuestProblem[] {
  const messages = [
    ...(['name', 'uuid'] as const)
      .filter((key) => before[key] !== after[key])
      .map((key) => `<${key}> cannot be changed; keep ${before[key] ?? 'it empty'}`),
    ...before.disks.flatMap((disk) => changedDiskRefusal(disk, before, after) ?? []),
    ...after.disks
      .filter(
        (disk) =>
          !before.disks.some(
            (old) => after.disks.find((each) => isSameStorage(old, each)) === disk,
          ),
      )
      .map(
        ({ target }) =>
          `disk ${target} has no place on the replicated volume; to add a disk, remove the guest from the cluster and set it up again`,
      ),
  ];
  return [
    ...guestRefusals(after),
    ...messages.map((message) => ({ code: 'guest-change', message })),
  ];
}

function deviceRefusal(device: XmlElement): string | undefined {
  if (isWritableDisk(device)) return diskRefusal(device);
  return valueAt(device, '@type') === 'dev'
    ? `the port ${valueAt(device, 'source@path') ?? device.name} ${LOCAL}; remove it, or use a device server with type='tcp'`
    : undefined;
}

function diskRefusal(disk: XmlElement): string | undefined {
  const { target, type, slice } = readDisk(disk);
  const device = valueAt(disk, '@device');
  if (device === 'lun') return `disk ${target} (device='lun') ${LOCAL}; use device='disk'`;
  if (device === 'floppy') return `floppy disk ${target} is writable; eject it, or add <readonly/>`;
  if (!['file', 'block', 'volume'].includes(type))
    return `disk ${target} has the type ${type} and cannot be copied; convert it to a file with qemu-img convert`;
  if (hasElement(disk, 'encryption') || hasElement(disk, 'source/encryption'))
    return `disk ${target} is encrypted by QEMU, and its copy would not be; encrypt it inside the guest instead`;
  if (hasElement(disk, 'transient'))
    return `disk ${target} keeps its changes in a local file; remove <transient/>`;
  return hasElement(disk, 'shareable') && slice === undefined
    ? `disk ${target} is shareable, and other guests would not see its copy; remove <shareable/> if no other guest uses it`
    : undefined;
}

function changedDiskRefusal(
  old: GuestDisk,
  before: GuestDomain,
  after: GuestDomain,
): string | undefined {
  const slice = after.disks.find((each) => isSameStorage(old, each))?.slice;
  if (slice === undefined || old.slice === undefined)
    return `the data of disk ${old.target} would become unreachable; keep its <source> and its format`;
  const growthBytes = slice.sizeBytes - old.slice.sizeBytes;
  const isLast = guestLayoutOf(before).disks.at(-1)?.target === old.target;
  return growthBytes === 0 || (isLast && growthBytes > 0)
    ? undefined
    : `disk ${old.target} must keep its size of ${old.slice.sizeBytes} bytes; only the last disk on the volume can grow`;
}

function isSameStorage(a: GuestDisk, b: GuestDisk): boolean {
  return (
    a.path === b.path && a.format === b.format && a.slice?.offsetBytes === b.slice?.offsetBytes
  );
}
