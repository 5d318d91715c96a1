/**
 * Sends one round of ARP requests or IPv6 neighbor solicitations. These bypass the routes, the neighbor
 * cache and the usual firewall rules, and leave only through the clients' interface.
 */
import { isIPv4 } from 'node:net';
import { errorMessage, monotonicNow, NEIGHBOR_SCRIPT, neighborQueryScript } from '@holdfast/base';
import { isSameAddress } from '@holdfast/base/addresses';
import { type ClientNetwork, type Gateways, gatewaysOn, type HostRoute } from './client-network.ts';
import type { NetworkReport, RoundResult } from './gateway-decision.ts';
import { readNetworkJson, runNetworkTool } from './network-tools.ts';

export type NetworkQuery = {
  readonly network: ClientNetwork;
  readonly peers: readonly NetworkReport[];
  readonly floating: readonly string[];
};

export type QueryResult =
  | { readonly kind: 'done'; readonly round: RoundResult }
  | { readonly kind: 'failed'; readonly reason: string };

const QUERY = neighborQueryScript(200);

/**
 * Sends up to three ICMP echo requests to each IPv4 target, and prints the first target that replies. The packet socket
 * bypasses the node's own firewall, and its filter admits only echo replies, so that client traffic cannot displace them.
 */
const ECHO = `${NEIGHBOR_SCRIPT}
my ($nic, $ip, @targets) = @ARGV;
my %open = map { my ($target, $to) = split /,/; packed($target) => [$target, $to =~ tr/://dr] } @targets;
link_socket(0x800, pack '(SCCL)*', 48,0,0,23, 21,0,3,1, 48,0,0,34, 21,0,1,0, 6,0,0,64, 6,0,0,0);
sub summed {
  my ($data, $at) = @_;
  my $sum = unpack '%32n*', $data;
  substr($data, $at, 2) = pack 'n', 0xffff - $sum % 0xffff;
  $data
}
for my $turn (1 .. 3) {
  my $echo = summed(pack('CCnnn', 8, 0, 0, $$ & 0xffff, $turn), 2);
  for (keys %open) {
    my $header = summed(pack('CCnnnCCn', 0x45, 0, 28, 0, 0x4000, 64, 1, 0) . packed($ip) . $_, 10);
    transmit(pack('H12', $open{$_}[1]) . $own . pack('n', 0x800) . $header . $echo);
  }
  last if receive(0.2, sub {
    my ($target, $id) = unpack 'x26 a4 x8 n', pack 'a42', $_[0];
    $open{$target} && $id == ($$ & 0xffff) && print "$open{$target}[0] \\n"
  });
}`;

const ROUTES_AGE_MS_MAX = 30_000;

/** The routes are read only while a node is silent, and rarely, because a router may have very many. */
export class RouteCache {
  #routes: readonly HostRoute[] = [];
  #readAt = -Infinity;

  async read(): Promise<readonly HostRoute[]> {
    if (monotonicNow() - this.#readAt > ROUTES_AGE_MS_MAX) {
      const routes = await readNetworkJson<HostRoute>('ip', 'route', 'show', 'table', 'all');
      this.#routes = routes.filter(({ gateway, nexthops }) => (gateway ?? nexthops) !== undefined);
      this.#readAt = monotonicNow();
    }
    return this.#routes;
  }
}

export async function queryNetwork(query: NetworkQuery, routes: RouteCache): Promise<QueryResult> {
  try {
    return { kind: 'done', round: await runRound(query, routes) };
  } catch (cause) {
    // The message of a failed program contains its whole command line.
    const { stderr = '' } = cause as { readonly stderr?: string };
    return { kind: 'failed', reason: stderr.trim() || errorMessage(cause).replace(/\n.*/s, '') };
  }
}

/** A node must respond with its own MAC address. Any other is that of a proxy, or of an interface on another network. */
async function runRound(query: NetworkQuery, routes: RouteCache): Promise<RoundResult> {
  const { network, peers } = query;
  const reached = await request(
    network,
    peers.map(({ addresses: [address], macs }) => [address, ...macs].join()),
  );
  const unreached = peers
    .filter(({ addresses: [address = ''] }) => !reached.has(address))
    .map(({ node }) => node);
  if (unreached.length === 0)
    return { unreached, gateways: [], advertised: [], queried: [], gateway: null, hasEcho: false };
  const own = gatewaysOn(await routes.read(), network);
  const queried = gatewaysToQuery(own, query);
  const responses = await request(network, queried);
  const inside = responses.size === 0 ? [] : await clusterMacs(query);
  const outside = [...responses].filter(([, mac]) => !inside.includes(mac)).sort();
  const targets = outside.filter(([ip]) => isIPv4(ip)).map((each) => each.join());
  const [echoed] = (await request(network, targets, ECHO)).keys();
  const gateway = echoed ?? outside[0]?.[0] ?? null;
  return { ...own, unreached, queried, gateway, hasEcho: echoed !== undefined };
}

/**
 * Returns the gateways of all nodes. An address of the cluster is on one side of the fault, and so is a router that has
 * advertised itself to only one node, because a node in the wrong VLAN learns the router of that VLAN.
 */
function gatewaysToQuery(
  own: Gateways,
  { network, peers, floating }: NetworkQuery,
): readonly string[] {
  const inside = [...floating, ...[network, ...peers].flatMap(({ addresses }) => addresses)];
  const all = [
    ...[own, ...peers].flatMap(({ gateways }) => gateways),
    ...own.advertised.filter((each) => peers.some(({ advertised }) => advertised.includes(each))),
  ];
  return [...new Set(all)].filter((each) => !inside.some((ip) => isSameAddress(each, ip))).sort();
}

/** A gateway that runs as a guest of this node responds without crossing the node's switch port. */
async function clusterMacs({ network, peers }: NetworkQuery): Promise<readonly string[]> {
  const learned =
    network.guestPorts.length === 0
      ? []
      : await readNetworkJson<{ readonly mac: string; readonly ifname: string }>(
          'bridge',
          'fdb',
          'show',
        );
  return [
    ...[network, ...peers].flatMap(({ macs }) => macs),
    ...learned.filter(({ ifname }) => network.guestPorts.includes(ifname)).map(({ mac }) => mac),
  ];
}

/** Returns the MAC address of each target that has responded. */
async function request(
  { index, macs: [mac = ''], nic, address }: ClientNetwork,
  targets: readonly string[],
  script = QUERY,
): Promise<ReadonlyMap<string, string>> {
  if (targets.length === 0) return new Map();
  const args = ['-e', script, String(index), mac, nic, address, ...targets];
  const lines = (await runNetworkTool('perl', args)).matchAll(/^(\S+) (\S*)$/gm);
  return new Map(Array.from(lines, ([, target = '', sender = '']) => [target, sender]));
}
