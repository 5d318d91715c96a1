/**
 * Sends the requests through a real kernel. The test runs in a namespace of its own, as node a. The switch, node b, the
 * router and a guest of a are further namespaces.
 */
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { assert } from '@holdfast/base';
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import { findClientNetwork, type HostInterface, type NetworkReport } from '@holdfast/recovery';
import t, { type Test } from 'tap';
import { queryNetwork, RouteCache } from '#src/services/network-query.js';
import { readNetworkJson } from '#src/services/network-tools.js';

const PEER_MAC = '02:00:00:00:00:02';
const NETWORK = `mkdir -p /run/netns; mount -t tmpfs tmpfs /run/netns
for host in switch b router guest; do ip netns add $host; done
for host in b router; do ip netns exec $host sh -c 'echo 0 > /proc/sys/net/ipv6/conf/default/accept_dad'; done
for vlan in lan wrong; do ip -n switch link add $vlan up type bridge mcast_snooping 0; done
ip link add br0 up type bridge mcast_snooping 0
ip link add eth1 up master br0 type veth peer name pa netns switch
ip link add veth1 up master br0 type veth peer name eth1 netns guest
ip -n b link add eth1 up address ${PEER_MAC} type veth peer name pb netns switch
ip -n router link add eth1 up type veth peer name pr netns switch
ip -n router link add eth2 up type veth peer name pw netns switch
for port in pa pb pr; do ip -n switch link set $port up master lan; done
ip -n switch link set pw up master wrong
ip -n guest link set eth1 up
ip -n guest address add 192.0.2.99/24 dev eth1
ip address add 192.0.2.1/24 dev br0; ip address add fd00::1/64 dev br0 nodad
ip -n b address add 192.0.2.2/24 dev eth1; ip -n b address add fd00::2/64 dev eth1
ip -n router address add 192.0.2.254/24 dev eth1; ip -n router address add fe80::254/64 dev eth1
ip netns exec router sh -c 'cd /proc/sys/net/ipv4; echo 1 > conf/eth2/arp_ignore; echo 0 > conf/all/rp_filter; echo 0 > conf/eth2/rp_filter; echo 1 > icmp_echo_ignore_all'
ip route add 10.5.0.0/16 via 192.0.2.254 table 7
ip route add default via fe80::254 dev br0
ip neighbor replace 192.0.2.254 lladdr 02:00:00:00:00:99 dev br0 nud reachable`;

function sh(script: string): void {
  execFileSync('sh', ['-ec', script]);
}

/** Returns whether b responds, and the gateway that does. */
async function round(
  peerIp: string,
  more: Partial<NetworkReport> = {},
  floating: readonly string[] = [],
): Promise<string> {
  const all = await readNetworkJson<HostInterface>('ip', '-details', 'address', 'show');
  const network = findClientNetwork(all, 'br0', { ip: peerIp, floating });
  assert(network !== undefined, 'the node has an address');
  const peer = {
    ...{ node: 'b', addresses: [peerIp], macs: [PEER_MAC], gateways: [], advertised: [] },
    ...{ unreached: [], gateway: null, hasEcho: false, confirmations: 0, isCutOff: false, ...more },
  };
  const result = await queryNetwork({ network, peers: [peer], floating }, new RouteCache());
  if (result.kind === 'failed') return result.reason;
  const { unreached, gateway, hasEcho } = result.round;
  return unreached.length === 0 ? 'peer' : `${gateway ?? 'nothing'}${hasEcho ? ' echo' : ''}`;
}

async function sendsRequests(t: Test): Promise<void> {
  const [V4, V6] = ['192.0.2.2', 'fd00::2'];
  const both = (): Promise<readonly string[]> => Promise.all([round(V4), round(V6)]);
  sh(NETWORK);
  await eventually('the bridges forward', async () => (await both()).join() === 'peer,peer');

  sh('ip -n switch link set pb master wrong');
  t.same(
    await both(),
    ['192.0.2.254', 'fe80::254'],
    'the gateways respond, although they ignore pings',
  );
  t.equal(await round(V4, {}, ['192.0.2.254']), 'nothing', 'a floating address is no gateway');
  sh('ip -6 route delete default; ip route add default via fe80::254 dev br0 proto ra');
  t.same(
    await Promise.all([round(V6), round(V6, { advertised: ['fe80::254'] })]),
    ['nothing', 'fe80::254'],
    'an advertised router counts if both nodes know it',
  );
  sh('ip route flush table 7');
  t.same(
    await Promise.all([
      round(V4),
      round(V4, { gateways: ['192.0.2.254'] }),
      round(V4, { gateways: ['192.0.2.254'], addresses: [V4, '192.0.2.254'] }),
    ]),
    ['nothing', '192.0.2.254', 'nothing'],
    "the peer's gateway counts, unless it is the peer",
  );

  sh(
    'ip -n switch link set pb master lan; ip -n switch link set pa master wrong; ip route add default via 192.0.2.254',
  );
  t.same(
    await Promise.all([
      round(V4, { gateways: ['192.0.2.99'] }),
      round(V6, { advertised: ['fe80::254'] }),
    ]),
    ['nothing', 'nothing'],
    'neither the neighbor cache nor a local guest counts in the wrong VLAN',
  );
  sh(
    `ip netns exec router sh -c 'cd /proc/sys/net/ipv4; echo 0 > conf/eth2/arp_ignore; echo 1 > ip_forward; echo 1 > conf/eth2/proxy_arp; echo 0 > neigh/eth2/proxy_delay'`,
  );
  t.equal(await round(V4, { macs: [] }), 'peer', 'the router acts as a proxy');
  t.equal(await round(V4), '192.0.2.254', 'a proxy is not the peer');
  sh("ip netns exec router sh -c 'echo 0 > /proc/sys/net/ipv4/icmp_echo_ignore_all'");
  t.equal(await round(V4), '192.0.2.254', 'no echo returns to the wrong VLAN');
  sh(`ip -n switch link set pa master lan; ip -n switch link set pb nomaster
nft 'add table ip f; add chain ip f in { type filter hook input priority 0; policy drop; }'`);
  t.equal(await round(V4), '192.0.2.254 echo', "an echo passes the node's firewall");
}

if (process.argv.includes('--in-namespace'))
  void t.test('peers and gateways are queried', sendsRequests);
else {
  const args = [
    '--net',
    '--mount',
    process.execPath,
    fileURLToPath(import.meta.url),
    '--in-namespace',
  ];
  void t.spawn(
    'unshare',
    args,
    { skip: missing({ root: true, packages: ['iproute2', 'nftables'] }) },
    'in a namespace',
  );
}
