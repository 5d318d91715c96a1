/**
 * Sends one round of ARP requests or IPv6 neighbor solicitations. These bypass the routes, the neighbor
 * cache and the usual firewall rules, and leave only through the clients' interface.
 */
import { errorMessage, monotonicNow, NEIGHBOR_SCRIPT, neighborQueryScript } from '@holdfast/base';
import {
  ALL_REACHED,
  bestGateway,
  type ClientNetwork,
  echoTargets,
  gatewaysOn,
  gatewaysToQuery,
  type HostRoute,
  type NetworkQuery,
  outsideGateways,
  type QueryResult,
  type RoundResult,
  unreachedPeers,
} from '@holdfast/recovery';
import { readNetworkJson, runNetworkTool } from './network-tools.ts';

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
  const unreached = unreachedPeers(query, reached);
  if (unreached.length === 0) return ALL_REACHED;
  const own = gatewaysOn(await routes.read(), network);
  const queried = gatewaysToQuery(own, query);
  const responses = await request(network, queried);
  const outside = outsideGateways(
    query,
    responses,
    responses.size === 0 ? [] : await guestMacs(network),
  );
  const targets = echoTargets(outside).map((each) => each.join());
  const [echoed] = (await request(network, targets, ECHO)).keys();
  return { ...own, unreached, queried, ...bestGateway(outside, echoed) };
}

async function guestMacs({ guestPorts }: ClientNetwork): Promise<readonly string[]> {
  if (guestPorts.length === 0) return [];
  const learned = await readNetworkJson<{ readonly mac: string; readonly ifname: string }>(
    'bridge',
    'fdb',
    'show',
  );
  return learned.filter(({ ifname }) => guestPorts.includes(ifname)).map(({ mac }) => mac);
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
