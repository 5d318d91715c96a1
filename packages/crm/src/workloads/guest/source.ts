/** Decides which node has the guest that the user means. */
import { fail, ok, type Result } from '@holdfast/base';
import { isActive, type LibvirtGuest } from './libvirt.ts';
import type { GuestAnswers } from './questions.ts';

export type PlacedGuest = LibvirtGuest & { readonly node: string };

export type GuestSource = {
  readonly guest: PlacedGuest;
  /** An unused definition of the same guest on the other node. */
  readonly twin: PlacedGuest | undefined;
};

export function chooseSource(
  guests: readonly PlacedGuest[],
  { domain: wanted, copyFrom: from }: Pick<GuestAnswers, 'domain' | 'copyFrom'>,
): Result<GuestSource, string> {
  const named = guests.filter(
    ({ domain, uuid, node }) => [domain.name, uuid].includes(wanted) && node === (from ?? node),
  );
  const [guest, rival] = named.some(isActive) ? named.filter(isActive) : named;
  if (guest === undefined) {
    const known = guests.map(({ domain, node }) => `${domain.name} on ${node}`).join(', ');
    return fail(
      `there is no guest ${wanted} in qemu:///system on ${from ?? 'either node'}; known guests: ${known || 'none'}`,
    );
  }
  if (rival !== undefined)
    return fail(
      `${wanted} exists on both nodes; name the one with the current disks with --copy-from NODE`,
    );
  const others = guests.filter(({ node }) => node !== guest.node);
  const { name } = guest.domain;
  const namesake = others.find(({ domain, uuid }) => domain.name === name && uuid !== guest.uuid);
  if (namesake !== undefined)
    return fail(
      `${namesake.node}: another guest is also named ${name} (UUID ${namesake.uuid}), so the one of ${guest.node} could not start there; rename it with virsh domrename`,
    );
  const twin = others.find(({ uuid }) => uuid === guest.uuid);
  return twin !== undefined && isActive(twin)
    ? fail(
        `${twin.node}: ${twin.domain.name} is running or saved there, and may have newer data than on ${guest.node}; shut it down, and check which copy is current`,
      )
    : ok({ guest, twin });
}
