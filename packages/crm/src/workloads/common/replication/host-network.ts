/** Reads a node's interfaces, and finds out whether an address is usable while its cable has no carrier. */
import { isIPv6 } from 'node:net';
import { fail, type IpInterface, ok, type Result } from '@holdfast/base';
import { probeNode, type RecipeNode } from '../../../change/nodes.ts';

export type HostNetwork = {
  readonly interfaces: readonly IpInterface[];
  /** The interfaces that have a default route. */
  readonly defaultNics: readonly string[];
};

const INSPECT = String.raw`require ip
ip -json -details address show | emit interfaces
{ ip -4 route show default; ip -6 route show default; } 2>/dev/null | sed -n 's/.* dev \([^ ]*\).*/default=\1/p'`;

/** The last assignment of a setting of systemd-networkd applies, and the drop-ins are read after the main file. */
const INSPECT_CARRIER = String.raw`index=$(ip -o link show dev "$1" | cut -d : -f 1)
file=$(sed -n 's/^NETWORK_FILE=//p' "/run/systemd/netif/links/$index" 2>/dev/null | tr -d '"')
if [ -n "$file" ]; then
  echo "networkd=$file"
  name=$(basename "$file")
  cat "$file" /usr/lib/systemd/network/"$name".d/*.conf /run/systemd/network/"$name".d/*.conf \
    /etc/systemd/network/"$name".d/*.conf 2>/dev/null | tr -d ' \t' | grep -E '^(ConfigureWithoutCarrier|IgnoreCarrierLoss)='
elif nmcli -g GENERAL.STATE device show "$1" 2>/dev/null | grep -q '(connected)'; then
  echo manager=yes
  NetworkManager --print-config | grep ^ignore-carrier=
fi
cat /proc/sys/net/ipv6/conf/all/accept_dad "/proc/sys/net/ipv6/conf/$1/accept_dad" 2>/dev/null | emit dad
ip -o address show dev "$1" to "$2" | grep -ow nodad | emit flag`;

const ENABLED = /^(yes|y|true|t|on|1)$/i;

export async function inspectHostNetwork(node: RecipeNode): Promise<Result<HostNetwork, string>> {
  const output = await probeNode(node, INSPECT);
  if (!output.ok) return output;
  try {
    const interfaces = JSON.parse(output.value.all('interfaces').join('')) as IpInterface[];
    return ok({ interfaces, defaultNics: output.value.all('default') });
  } catch {
    return fail(`${node.name}: ip -json address show has returned no list; install iproute2`);
  }
}

/**
 * Returns the problem and its fix if the node cannot use its address while the interface has no carrier. A direct cable
 * has none while the other node is off.
 */
export async function findCarrierDependency(
  node: RecipeNode,
  nic: string,
  address: string,
): Promise<string | undefined> {
  const output = await probeNode(node, INSPECT_CARRIER, [nic, address]);
  if (!output.ok) return undefined;
  const { first, all } = output.value;
  const removes = `removes ${address} while ${nic} has no carrier`;
  const isKept =
    ENABLED.test(all('ConfigureWithoutCarrier').at(-1) ?? '') &&
    ENABLED.test(all('IgnoreCarrierLoss').at(-1) ?? 'yes');
  if (first('networkd') !== '' && !isKept)
    return `${node.name}: systemd-networkd ${removes}; set ConfigureWithoutCarrier=yes in ${first('networkd')} (with Netplan, ignore-carrier: true), and run networkctl reload`;
  const isIgnored = all('ignore-carrier')
    .flatMap((value) => value.split(/[,;]/))
    .some((each) => ENABLED.test(each) || ['*', nic].includes(each.replace('interface-name:', '')));
  if (first('manager') !== '' && !isIgnored)
    return `${node.name}: NetworkManager ${removes}; set ignore-carrier=${nic} in the section [main] of NetworkManager.conf, and reload it`;
  return isIPv6(address) && first('flag') === '' && all('dad').some((each) => Number(each) > 0)
    ? `${node.name}: after a boot, ${address} stays tentative until ${nic} has a carrier; disable duplicate address detection for it`
    : undefined;
}
