import { type GuestDomain, parseGuestDomain } from '#src/index.js';

export const UUID = '243fcf85-017d-4540-a630-c506b7b2194a';

export function parsed(text: string): GuestDomain {
  const domain = parseGuestDomain(text);
  if (!domain.ok) throw new Error(domain.fault);
  return domain.value;
}

export function guest(devices = '', more = '', name = 'till'): GuestDomain {
  return parsed(`<domain type='kvm'><name>${name}</name><uuid>${UUID}</uuid>
    <memory unit='GiB'>4</memory>${more}<devices>${devices}</devices></domain>`);
}
