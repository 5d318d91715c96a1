/** Reads a libvirt domain definition. */
import { fail, ok, type Result } from '@holdfast/base';
import { parseXml, type XmlElement } from '@holdfast/cib';
import { elementsAt, hasElement, valueAt, valuesAt } from './elements.ts';

export type GuestDisk = {
  /** The name in the guest, such as `vda`. */
  readonly target: string;
  readonly type: string;
  readonly path: string | undefined;
  readonly pool?: { readonly name: string; readonly volume: string };
  readonly format: string;
  readonly slice: { readonly offsetBytes: number; readonly sizeBytes: number } | undefined;
};

/** `source` is a libvirt network if the type is `network`, and otherwise an interface of the host. */
export type GuestInterface = {
  readonly type: 'bridge' | 'direct' | 'network';
  readonly source: string;
};

export type GuestDomain = {
  readonly name: string;
  readonly uuid: string | undefined;
  /** `kvm`, or `qemu` for emulation. */
  readonly type: string;
  readonly memoryBytes: number;
  /** The disks to which the guest can write. */
  readonly disks: readonly GuestDisk[];
  readonly interfaces: readonly GuestInterface[];
  /** The media and boot files, which the guest only reads. */
  readonly files: readonly string[];
  /** The file with the UEFI variables. */
  readonly nvram: string | undefined;
  readonly tpmDirectory: string | undefined;
  readonly xml: XmlElement;
};

const BOOT_FILES = [
  'os/kernel',
  'os/initrd',
  'os/dtb',
  'os/shim',
  'os/acpi/table',
  'devices/interface/rom@file',
  'sysinfo/entry@file',
];
const INTERFACE_SOURCES = [
  ['bridge', 'source@bridge'],
  ['direct', 'source@dev'],
  ['network', 'source@network'],
] as const;

export function parseGuestDomain(text: string): Result<GuestDomain, string> {
  const parsed = parseXml(text);
  if (!parsed.ok) return fail(`line ${parsed.fault.line}: ${parsed.fault.what}`);
  const xml = parsed.value;
  if (xml.name !== 'domain') return fail(`the root element is <${xml.name}>, but must be <domain>`);
  const name = valueAt(xml, 'name') ?? '';
  if (!/^[^/\n]+$/.test(name)) return fail('the domain needs a <name> without a slash');
  const uuid = valueAt(xml, 'uuid')
    ?.toLowerCase()
    .replaceAll('-', '')
    .replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
  if (uuid !== undefined && !/^[\da-f-]{36}$/.test(uuid))
    return fail(`<uuid> must have 32 hexadecimal digits, but is ${uuid}`);
  const memoryBytes = memoryOf(xml);
  if (!(memoryBytes > 0))
    return fail("the domain needs a size, such as <memory unit='GiB'>4</memory>");
  return ok({
    ...{ name, uuid, memoryBytes, xml },
    type: valueAt(xml, '@type') ?? '',
    disks: elementsAt(xml, 'devices/disk').filter(isWritableDisk).map(readDisk),
    interfaces: elementsAt(xml, 'devices/interface').flatMap(readInterface),
    files: filesOf(xml),
    nvram: nvramOf(xml, name),
    tpmDirectory: tpmDirectoryOf(xml, uuid),
  });
}

export function isWritableDisk(disk: XmlElement): boolean {
  const device = valueAt(disk, '@device');
  if (
    device === 'floppy' &&
    valueAt(disk, 'source@file', 'source@dev', 'source@volume') === undefined
  )
    return false;
  return disk.name === 'disk' && device !== 'cdrom' && !hasElement(disk, 'readonly');
}

export function readDisk(disk: XmlElement): GuestDisk {
  const [name, volume] = [valueAt(disk, 'source@pool'), valueAt(disk, 'source@volume')];
  const [slice] = elementsAt(disk, 'source/slices/slice');
  return {
    target: valueAt(disk, 'target@dev') ?? '',
    type: valueAt(disk, '@type') ?? 'file',
    path: valueAt(disk, 'source@file', 'source@dev'),
    ...(name !== undefined && volume !== undefined && { pool: { name, volume } }),
    format: valueAt(disk, 'driver@type') ?? 'raw',
    slice: slice && {
      offsetBytes: Number(valueAt(slice, '@offset')),
      sizeBytes: Number(valueAt(slice, '@size')),
    },
  };
}

function readInterface(element: XmlElement): readonly GuestInterface[] {
  return INTERFACE_SOURCES.filter(([type]) => type === valueAt(element, '@type')).flatMap(
    ([type, path]) => valuesAt(element, path).map((source) => ({ type, source })),
  );
}

function memoryOf(xml: XmlElement): number {
  const total = valueAt(xml, 'memory');
  if (total !== undefined) return Number(total) * unitBytes(valueAt(xml, 'memory@unit'));
  return elementsAt(xml, 'cpu/numa/cell').reduce(
    (sum, cell) => sum + Number(valueAt(cell, '@memory')) * unitBytes(valueAt(cell, '@unit')),
    0,
  );
}

function unitBytes(unit = 'KiB'): number {
  if (/^b(ytes?)?$/i.test(unit)) return 1;
  const [, prefix, suffix] = /^([kmgtpe])(ib|b)?$/.exec(unit.toLowerCase()) ?? [];
  return prefix === undefined
    ? NaN
    : (suffix === 'b' ? 1000 : 1024) ** ('kmgtpe'.indexOf(prefix) + 1);
}

function filesOf(xml: XmlElement): readonly string[] {
  const media = elementsAt(xml, 'devices/disk')
    .filter((disk) => !isWritableDisk(disk) && valueAt(disk, 'source@startupPolicy') !== 'optional')
    .flatMap((disk) => readDisk(disk).path ?? []);
  return [...new Set([...media, ...BOOT_FILES.flatMap((path) => valuesAt(xml, path))])];
}

/** If the definition names no file, libvirt chooses one at the start. */
function nvramOf(xml: XmlElement, name: string): string | undefined {
  const loader = valueAt(xml, 'os/loader@type');
  const isUefi = loader === undefined ? valueAt(xml, 'os@firmware') === 'efi' : loader === 'pflash';
  const hasVariables = isUefi && valueAt(xml, 'os/loader@stateless') !== 'yes';
  const suffix = valueAt(xml, 'os/nvram@format', 'os/loader@format') === 'qcow2' ? 'qcow2' : 'fd';
  return (
    valueAt(xml, 'os/nvram', 'os/nvram/source@file') ??
    (hasVariables ? `/var/lib/libvirt/qemu/nvram/${name}_VARS.${suffix}` : undefined)
  );
}

function tpmDirectoryOf(xml: XmlElement, uuid: string | undefined): string | undefined {
  const isEmulated = valuesAt(xml, 'devices/tpm/backend@type').includes('emulator');
  return isEmulated && uuid !== undefined ? `/var/lib/libvirt/swtpm/${uuid}` : undefined;
}
