/** Determines which interface and which cables of a host carry a network. */
import { addressBits, addressOfBits } from './addresses.ts';
import {
  type Attachment,
  type ClientPlace,
  type IpInterface,
  lowerInterfaces,
} from './network/cables.ts';

/** Returns the attachment of one of the host's own addresses, or undefined if no interface has it. */
export function ownAttachment(all: readonly IpInterface[], ip: string): Attachment | undefined {
  const bits = addressBits(ip);
  const found = addressesOf(all).find((each) => each.bits === bits);
  return found && attachmentOf(all, found.holder, found);
}

/** Returns undefined if the host has no such interface or subnet. */
export function clientAttachment(
  all: readonly IpInterface[],
  { ip, nic }: ClientPlace,
): Attachment | undefined {
  const bits = ip === undefined ? '' : addressBits(ip);
  const isActive = (address: OwnAddress): number => Number(address.bits === bits);
  // The floating address itself may have another prefix length than its subnet.
  const [found] = addressesOf(all)
    .filter((each) => each.bits.length === bits.length && bits.startsWith(each.prefix))
    .filter(({ holder }) => nic === undefined || holder.ifname === nic)
    .toSorted((a, b) => isActive(a) - isActive(b) || b.prefix.length - a.prefix.length);
  const holder = found?.holder ?? all.find(({ ifname }) => ifname === nic);
  return holder && attachmentOf(all, holder, found);
}

type OwnAddress = { readonly holder: IpInterface; readonly bits: string; readonly prefix: string };

function addressesOf(all: readonly IpInterface[]): readonly OwnAddress[] {
  return all.flatMap((holder) =>
    (holder.addr_info ?? []).flatMap(({ local, prefixlen }) => {
      if (local === undefined) return [];
      const bits = addressBits(local);
      return { holder, bits, prefix: bits.slice(0, prefixlen) };
    }),
  );
}

function attachmentOf(
  all: readonly IpInterface[],
  holder: IpInterface,
  address: OwnAddress | undefined,
): Attachment {
  const stack = new Set([holder]);
  for (const upper of stack) for (const lower of lowerInterfaces(all, upper)) stack.add(lower);
  const isBondPort = ({ linkinfo }: IpInterface): boolean =>
    /^(bond|team)$/.test(linkinfo?.info_slave_kind ?? '');
  return {
    nic: holder.ifname,
    ...(address && {
      subnet: `${addressOfBits(address.prefix.padEnd(address.bits.length, '0'))}/${address.prefix.length}`,
    }),
    ports: [...stack]
      .filter((each) => lowerInterfaces(all, each).length === 0)
      .map(({ ifname }) => ifname),
    isBonded: [...stack].filter(isBondPort).length > 1,
  };
}
