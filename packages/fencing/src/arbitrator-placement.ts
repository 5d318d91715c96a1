/** An arbitrator helps only if it survives the failure of any node and does not depend on the cluster. */
import { isLoopbackAddress } from '@holdfast/base/addresses';
import { type Configuration, everyResource } from '@holdfast/cib';

export type ArbitratorPlacement = {
  /** The arbitrator's host, as written in corosync.conf. */
  readonly host: string;
  /** The addresses that `host` resolves to, as far as they are known. */
  readonly addresses: readonly string[];
  /** Each node with all its known addresses. */
  readonly nodes: readonly { readonly name: string; readonly addresses: readonly string[] }[];
};

const FIX = 'run it on a third host that does not depend on this cluster';

/** Returns a warning for each way in which the arbitrator would fail together with a node. */
export function arbitratorPlacementWarnings(
  { host, addresses, nodes }: ArbitratorPlacement,
  configuration?: Configuration,
): readonly string[] {
  const own = new Set([host, ...addresses].map((each) => each.toLowerCase()));
  const isOwn = (name: string): boolean => own.has(name.toLowerCase());
  const node = nodes.find((each) => isOwn(each.name) || each.addresses.some(isOwn));
  const resource = configuration && resourceOfArbitrator(configuration, host, isOwn);
  if (resource !== undefined)
    return [
      `the arbitrator ${host} depends on the resource ${resource}, which will be stopped just when the arbitrator is needed; ${FIX}`,
    ];
  if (node !== undefined)
    return [
      `the arbitrator ${host} runs on node ${node.name}: if that node fails, the arbitrator's vote will also be lost and the other nodes will lose quorum; ${FIX}`,
    ];
  // If all nodes have loopback addresses, this is a test cluster on one machine.
  const isTest = nodes.every((each) => isLoopback(each.addresses[0] ?? ''));
  return !isTest && [...own].some(isLoopback)
    ? [
        `the arbitrator ${host} is a loopback address: each node would query its own arbitrator, so both sides of a split could get a vote; ${FIX}`,
      ]
    : [];
}

function isLoopback(address: string): boolean {
  return address === 'localhost' || isLoopbackAddress(address);
}

/** Returns the ID of the floating address or virtual machine resource that provides the arbitrator, if any. */
function resourceOfArbitrator(
  { resources }: Configuration,
  host: string,
  isOwn: (address: string) => boolean,
): string | undefined {
  const [shortName] = host.toLowerCase().split('.');
  return [...everyResource(resources)].find((each) => {
    if (each.kind !== 'primitive' || each.agent.class === 'stonith') return false;
    const { id, agent, instance } = each;
    if (/^(VirtualDomain|Xen)$/.test(agent.type)) return id.toLowerCase() === shortName;
    if (!/^(IPaddr2?|IPv6addr|address)$/.test(agent.type)) return false;
    return instance.some(({ pairs }) =>
      pairs.some(
        ({ name, value }) =>
          /^(ip|ipv6addr|address)$/.test(name) && isOwn(value.split('/')[0] ?? ''),
      ),
    );
  })?.id;
}
