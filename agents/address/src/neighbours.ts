/** Detects duplicate addresses and announces addresses with ARP and IPv6 neighbor advertisements. */
import { isIPv6 } from 'node:net';
import { describeFailedCommand, type Ran, type TimedAgentContext } from '@holdfast/agent';
import { NEIGHBOR_SCRIPT, neighborQueryScript } from '@holdfast/base';
import { findInterface, type HostNetwork } from './host-addresses.ts';

export type ConflictCheck =
  | { readonly kind: 'none' | 'deferred' }
  | { readonly kind: 'conflict'; readonly host: string }
  | { readonly kind: 'unknown'; readonly reason: string };

type NeighbourPlace = {
  readonly ip: string;
  readonly nic: string;
};

const SHARED = `${NEIGHBOR_SCRIPT}
my ($ip, $count, $ms, @local) = @ARGV;
my $target = packed($ip);
`;

/**
 * Perl script that sends ARP probes. If the address is in use, it prints the other host's hardware address and exits
 * with code 3.
 */
const PROBE = `${SHARED}
link_socket();
for (1 .. $count) {
  transmit(arp(1, "\\0" x 4, $target));
  receive($ms / 1000 / $count, sub {
    my $sender = mac_text(substr $_[0], 22, 6);
    return 0 if substr($_[0], 28, 4) ne $target || grep { $_ eq $sender } @local;
    print $sender;
    exit 3;
  });
}`;

const ANNOUNCE = `${SHARED}
my ($place, @frames);
if ($ip =~ /:/) {
  ipv6_socket($target);
  $place = ipv6_place(packed('ff02::1'));
  @frames = (pack('CCnN', 136, 0, 0, 0x20000000) . $target . "\\2\\1" . $own);
} else {
  link_socket();
  @frames = (arp(1, $target, $target), arp(2, $target, $target));
}
for (1 .. $count) {
  transmit($_, $place) for @frames;
  select(undef, undef, undef, $ms / 1000 / $count) if $_ < $count;
}`;

const QUERY = neighborQueryScript(50);

const PROBES = 2;
const ANNOUNCEMENTS = 3;
const ANNOUNCE_MS = 30;
const CONFLICT = 3;

/** For IPv6, the kernel performs the check. */
export function needsConflictCheck(ip: string, forMs: number): boolean {
  return forMs > 0 && !isIPv6(ip);
}

/** Checks whether another host uses an IPv4 address. */
export async function checkForConflict(
  context: TimedAgentContext,
  network: HostNetwork,
  place: NeighbourPlace,
  forMs: number,
): Promise<ConflictCheck> {
  if (!needsConflictCheck(place.ip, forMs) || !hasNeighbours(network, place))
    return { kind: 'none' };
  // Linux answers ARP requests on every interface, so a reply may come from this node.
  const local = network.interfaces.map(({ hardwareAddress }) => hardwareAddress);
  const ran = await runPerl(context, network, place.nic, [
    PROBE,
    place.ip,
    PROBES,
    forMs,
    ...local,
  ]);
  if (ran.code === CONFLICT)
    return { kind: 'conflict', host: `the host with MAC address ${ran.stdout.trim()}` };
  return ran.code === 0
    ? { kind: 'none' }
    : { kind: 'unknown', reason: describeFailedCommand(ran) };
}

/** Returns true if three requests for the address have been sent, and no other host has responded. */
export async function isUnanswered(
  context: TimedAgentContext,
  network: HostNetwork,
  { ip, nic }: NeighbourPlace,
): Promise<boolean> {
  const own = network.addresses.filter(
    (each) => each.nic === nic && each.ip !== ip && isIPv6(each.ip) && !each.isTentative,
  );
  const source = isIPv6(ip)
    ? (own.find((each) => each.ip.startsWith('fe80:')) ?? own[0])?.ip
    : '0.0.0.0';
  if (source === undefined || !hasNeighbours(network, { ip, nic })) return false;
  const ran = await runPerl(context, network, nic, [QUERY, nic, source, ip]);
  return ran.code === 0 && ran.stdout === '';
}

/**
 * Updates the neighbor caches of the other hosts. Returns an error message, or undefined on success.
 *
 * The announcement is repeated in case a packet is lost. After a deferred check, the next monitor repeats it instead.
 */
export async function announceAddress(
  context: TimedAgentContext,
  network: HostNetwork,
  place: NeighbourPlace,
  check: ConflictCheck,
): Promise<string | undefined> {
  if (!hasNeighbours(network, place)) return undefined;
  const count = check.kind === 'deferred' ? 1 : ANNOUNCEMENTS;
  const ran = await runPerl(context, network, place.nic, [ANNOUNCE, place.ip, count, ANNOUNCE_MS]);
  return ran.code === 0 ? undefined : describeFailedCommand(ran);
}

function hasNeighbours(network: HostNetwork, { nic }: NeighbourPlace): boolean {
  return findInterface(network, nic)?.hasNeighbours ?? true;
}

/** /sys/class/net is not used, because it can show the interfaces of another network namespace. */
function runPerl(
  { run }: TimedAgentContext,
  network: HostNetwork,
  nic: string,
  [script, ...values]: readonly [string, ...(number | string)[]],
): Promise<Ran> {
  const { index = 0, hardwareAddress = '' } = findInterface(network, nic) ?? {};
  return run(['perl', '-e', script, String(index), hardwareAddress, ...values.map(String)]);
}
