/** Rewrites a definition for a replicated volume, and back for local disks. */
import { resourceFileName } from '@holdfast/base';
import {
  changeChild,
  firstChild,
  formatXml,
  newXmlElement,
  withAttributes,
  withChildren,
  type XmlElement,
} from '@holdfast/cib';
import { type GuestDomain, isWritableDisk, readDisk } from './domain.ts';
import { valueAt } from './elements.ts';
import type { GuestLayout } from './layout.ts';

type LocalDisk = {
  readonly target: string;
  readonly path: string;
  readonly format: string;
  readonly type?: 'file' | 'block';
};

const STORAGE_ELEMENTS = ['driver', 'source', 'backingStore', 'shareable'];

/**
 * Without the host's cache, a write is replicated before the guest sees it complete. An I/O error pauses the guest,
 * which the monitor detects.
 */
const REPLICATED_DRIVER = { type: 'raw', cache: 'none', error_policy: 'stop' };

export function guestDefinitionPath(id: string): string {
  return `/etc/holdfast/guests/${resourceFileName(id)}.xml`;
}

export function replicatedGuestXml(
  domain: GuestDomain,
  device: string,
  layout: GuestLayout,
): string {
  return rewriteDevices(domain, (element) => {
    // By default, libvirt deletes the TPM state of a transient domain when the domain stops.
    if (element.name === 'tpm' && valueAt(element, 'backend@type') === 'emulator')
      return changeChild(element, 'backend', (each) =>
        withAttributes(each, { persistent_state: 'yes' }),
      );
    const placed = entryFor(element, layout.disks);
    if (placed === undefined) return element;
    const slice = newXmlElement('slice', {
      type: 'storage',
      offset: `${placed.offsetBytes}`,
      size: `${placed.sizeBytes}`,
    });
    return withStorage(element, 'block', REPLICATED_DRIVER, [
      newXmlElement('source', { dev: device }, [newXmlElement('slices', {}, [slice])]),
      // QEMU locks the whole device, so the disks would otherwise exclude each other.
      newXmlElement('shareable'),
    ]);
  });
}

export function localGuestXml(domain: GuestDomain, disks: readonly LocalDisk[]): string {
  return rewriteDevices(domain, (element) => {
    const disk = entryFor(element, disks);
    if (disk === undefined) return element;
    const { path, format, type = 'file' } = disk;
    const source = newXmlElement('source', type === 'file' ? { file: path } : { dev: path });
    return withStorage(element, type, { type: format }, [source]);
  });
}

function entryFor<Entry extends { readonly target: string }>(
  element: XmlElement,
  entries: readonly Entry[],
): Entry | undefined {
  return entries.find(
    ({ target }) => isWritableDisk(element) && readDisk(element).target === target,
  );
}

function rewriteDevices({ xml }: GuestDomain, rewrite: (device: XmlElement) => XmlElement): string {
  return formatXml(
    changeChild(xml, 'devices', (devices) =>
      withChildren(
        devices,
        devices.children.map((each) => (each.kind === 'element' ? rewrite(each) : each)),
      ),
    ),
  );
}

function withStorage(
  disk: XmlElement,
  type: string,
  settings: XmlElement['attributes'],
  storage: readonly XmlElement[],
): XmlElement {
  const driver = firstChild(disk, 'driver') ?? newXmlElement('driver', { name: 'qemu' });
  const attributes = Object.fromEntries(
    Object.entries(driver.attributes).filter(([name]) => name !== 'discard_no_unref'),
  );
  return newXmlElement('disk', { ...disk.attributes, type }, [
    newXmlElement(
      'driver',
      { ...attributes, ...settings },
      childrenExcept(driver, ['metadata_cache']),
    ),
    ...storage,
    ...childrenExcept(disk, STORAGE_ELEMENTS),
  ]);
}

function childrenExcept(
  { children }: XmlElement,
  names: readonly string[],
): XmlElement['children'] {
  return children.filter((each) => each.kind !== 'element' || !names.includes(each.name));
}
