/**
 * Detects duplicate addresses and announces addresses with ARP and IPv6 neighbor advertisements. Node.js has no raw
 * sockets, so this module uses Perl, which is installed on every Debian system and supports raw sockets with a core
 * module.
 */
import { isIPv6 } from 'node:net';
import { describeFailedCommand, type Ran, type TimedAgentContext } from '@holdfast/agent';
import { findInterface, type HostNetwork } from './host-addresses.ts';

export type ConflictCheck =
  | { readonly kind: 'none' | 'deferred' }
  | { readonly kind: 'conflict'; readonly host: string }
  | { readonly kind: 'unknown'; readonly reason: string };

type NeighbourPlace = {
  readonly ip: string;
  readonly nic: string;
};

/**
 * Code shared by both Perl scripts. The numbers are Linux constants for socket families, types and options, and the
 * ARP and ICMPv6 message types. Clients wait for these scripts, so they avoid two delays of about 10 ms: loading the
 * Socket module, and binding a packet socket that is already receiving.
 */
const SHARED = `
my ($ip, $index, $mac, $count, $ms, @local) = @ARGV;
die "only Ethernet interfaces are supported\\n" if length $mac != 17;
sub ipv6 { require Socket; Socket::inet_pton(10, $_[0]) }
my $target = $ip =~ /:/ ? ipv6($ip) : pack 'C4', split /[.]/, $ip;
my $own = pack 'H12', $mac =~ tr/://dr;
sub arp { my ($kind, $sender) = @_; "\\xff" x 6 . $own . pack('nnnCCn', 0x806, 1, 0x800, 6, 4, $kind) . $own . $sender . "\\0" x 6 . $target }
sub link_socket {
  socket(S, 17, 3, 0) && bind(S, pack 'SnlSCCa8', 17, 0x806, $index, 0, 0, 0, '') or die "$!\\n";
}
`;

/**
 * Perl script that sends ARP probes. If the address is in use, it prints the other host's hardware address and exits
 * with code 3.
 */
const PROBE = `${SHARED}
link_socket();
for (1 .. $count) {
  send(S, arp(1, "\\0" x 4), 0) or die "$!\\n";
  my $left = $ms / 1000 / $count;
  while ($left > 0) {
    vec(my $ready = '', fileno(S), 1) = 1;
    (my $found, $left) = select($ready, undef, undef, $left);
    last unless $found > 0 && defined recv(S, my $frame, 1500, 0);
    my ($sender, $its) = (substr($frame, 22, 6), substr($frame, 28, 4));
    $sender = join ':', unpack '(H2)6', $sender;
    next if $its ne $target || grep { $_ eq $sender } @local;
    print $sender;
    exit 3;
  }
}`;

const ANNOUNCE = `${SHARED}
my ($place, @frames);
if ($ip =~ /:/) {
  socket(S, 10, 3, 58) && setsockopt(S, 41, 18, pack 'i', 255) && setsockopt(S, 41, 17, pack 'i', $index)
    && bind(S, pack 'SnNa16L', 10, 0, 0, $target, $index) or die "$!\\n";
  $place = pack 'SnNa16L', 10, 0, 0, ipv6('ff02::1'), $index;
  @frames = (pack('CCnN', 136, 0, 0, 0x20000000) . $target . "\\2\\1" . $own);
} else {
  link_socket();
  @frames = (arp(1, $target), arp(2, $target));
}
for (1 .. $count) {
  for (@frames) { defined($place ? send(S, $_, 0, $place) : send(S, $_, 0)) or die "$!\\n" }
  select(undef, undef, undef, $ms / 1000 / $count) if $_ < $count;
}`;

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
  const ran = await runScript(context, network, place, [PROBE, PROBES, forMs, ...local]);
  if (ran.code === CONFLICT)
    return { kind: 'conflict', host: `the host with MAC address ${ran.stdout.trim()}` };
  return ran.code === 0
    ? { kind: 'none' }
    : { kind: 'unknown', reason: describeFailedCommand(ran) };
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
  const ran = await runScript(context, network, place, [ANNOUNCE, count, ANNOUNCE_MS]);
  return ran.code === 0 ? undefined : describeFailedCommand(ran);
}

function hasNeighbours(network: HostNetwork, { nic }: NeighbourPlace): boolean {
  return findInterface(network, nic)?.hasNeighbours ?? true;
}

/** /sys/class/net is not used, because it can show the interfaces of another network namespace. */
function runScript(
  { run }: TimedAgentContext,
  network: HostNetwork,
  { ip, nic }: NeighbourPlace,
  [script, ...values]: readonly [string, ...(number | string)[]],
): Promise<Ran> {
  const { index = 0, hardwareAddress = '' } = findInterface(network, nic) ?? {};
  return run(['perl', '-e', script, ip, String(index), hardwareAddress, ...values.map(String)]);
}
