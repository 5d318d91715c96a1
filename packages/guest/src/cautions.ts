/** Finds the parts of a guest that work on either host, but depend on something that the cluster does not move. */
import type { XmlElement } from '@holdfast/cib';
import type { GuestDomain } from './domain.ts';
import { elementsAt, valueAt, valuesAt } from './elements.ts';
import { SINGLE_HOST_ADDRESS } from './refusals.ts';

export function guestCautions({ xml }: GuestDomain): string[] {
  return [...new Set(elementsAt(xml, 'devices/*').flatMap((each) => cautionOf(each) ?? []))];
}

function cautionOf(device: XmlElement): string | undefined {
  const type = valueAt(device, '@type') ?? '';
  if (device.name === 'interface')
    return /^(ethernet|server|udp)$/.test(type)
      ? `an interface of type ${type} is reached through its host, so clients lose the guest when it moves; use a bridge`
      : undefined;
  if (device.name === 'pstore')
    return "the guest's crash records (<pstore>) are not replicated; look for them on both nodes";
  const need = needOf(device, type);
  return (
    need && `the guest needs ${need}, which the cluster does not check; provide it on both nodes`
  );
}

function needOf(device: XmlElement, type: string): string | undefined {
  if (device.name === 'lease') return 'a lock manager (<lease>)';
  if (device.name === 'audio')
    return /^(alsa|oss|jack|pulseaudio|pipewire)$/.test(type) ? `the host's ${type}` : undefined;
  const [backend] = elementsAt(device, 'backend');
  if (backend !== undefined) return needOf(backend, valueAt(backend, '@type') ?? '');
  const isClient = type === 'unix' && valueAt(device, 'source@mode') === 'connect';
  if (isClient || type === 'pipe') return valueAt(device, 'source@path');
  return elementsAt(device, 'source')
    .filter((source) => valueAt(source, '@mode') === 'bind')
    .flatMap((source) => valuesAt(source, '@host'))
    .filter((address) => SINGLE_HOST_ADDRESS.test(address))
    .map((address) => `the local address ${address}`)[0];
}
