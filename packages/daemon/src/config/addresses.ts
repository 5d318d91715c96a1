/** Resolves the addresses of each link from the host names and IP addresses in the nodelist (rules T4.1, T6.8). */
import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { fail, type NodeId, ok, type Result } from '@holdfast/base';
import { isLoopbackAddress } from '@holdfast/base/addresses';
import { type ConfNode, type CorosyncConf } from '@holdfast/corosync-conf';
import type { UdpLinkAddresses } from '@holdfast/transport-udp';
import { HOLDFASTD_EXIT, type StartFault } from '../cli/exit.ts';

type Family = 4 | 6;

/** The address families that each `ip_version` allows, in order of preference. */
const FAMILIES: Readonly<Record<CorosyncConf['totem']['ipVersion'], readonly Family[]>> = {
  ipv4: [4],
  ipv6: [6],
  'ipv4-6': [4, 6],
  'ipv6-4': [6, 4],
};

/**
 * Returns the local bind address and the peer addresses of each link. A non-empty entry in `own` overrides the bind
 * address from the file.
 */
export async function resolveLinks(
  conf: CorosyncConf,
  self: ConfNode,
  own: readonly string[],
): Promise<Result<readonly UdpLinkAddresses[], StartFault>> {
  const links: UdpLinkAddresses[] = [];
  for (const { link, port } of conf.totem.links) {
    const found = await resolveLink(conf, link);
    if (!found.ok) return found;
    const written = found.value.get(self.id);
    if (written === undefined) return fail(missing(conf, self, link));
    const given = own[links.length] ?? '';
    const bind = given === '' ? written : given;
    const others = [...found.value].filter(([id]) => id !== self.id);
    const peers = new Map(others.map(([id, address]) => [id, { address, port }]));
    const lost = leadsNowhere(conf, link, new Map([...found.value, [self.id, bind]]));
    if (lost !== undefined) return fail({ code: HOLDFASTD_EXIT.config, sentences: [lost] });
    links.push({ link, bind: { address: bind, port }, peers });
  }
  return ok(links);
}

/**
 * Returns an error if a node's name resolves to a loopback address while other nodes have non-loopback addresses. The
 * other nodes would never be able to reach that node.
 */
function leadsNowhere(
  conf: CorosyncConf,
  link: number,
  addresses: ReadonlyMap<NodeId, string>,
): string | undefined {
  if ([...addresses.values()].every(isLoopbackAddress)) return undefined;
  for (const { id, line, addresses: written } of conf.nodes) {
    const name = written[link] ?? '';
    const address = addresses.get(id) ?? '';
    if (isIP(name) !== 0 || !isLoopbackAddress(address)) continue;
    return `${conf.file}:${line}: nodelist.node.ring${link}_addr "${name}" resolves to the loopback address ${address} on this host; use its IP address, or correct /etc/hosts.`;
  }
  return undefined;
}

/** Returns one address for each node, all of the same family. */
async function resolveLink(
  conf: CorosyncConf,
  link: number,
): Promise<Result<ReadonlyMap<NodeId, string>, StartFault>> {
  const choices = new Map<NodeId, readonly string[]>();
  for (const node of conf.nodes) {
    const name = node.addresses[link];
    if (name === undefined) return fail(missing(conf, node, link));
    const found = await resolveName(name);
    if (!found.ok) {
      const isPassing = found.fault === 'no answer';
      const what = isPassing
        ? 'cannot be resolved: no name service is available yet'
        : 'is not an IP address and does not resolve to one';
      const sentence = `${conf.file}:${node.line}: nodelist.node.ring${link}_addr "${name}" ${what}; use the IP address of ${node.name}.`;
      return fail({ code: HOLDFASTD_EXIT.config, sentences: [sentence], isPassing });
    }
    choices.set(node.id, found.value);
  }
  // Literal IP addresses are used as given; ip_version applies only to host names.
  const areNumbers = conf.nodes.every(({ addresses }) => isIP(addresses[link] ?? '') !== 0);
  for (const family of areNumbers ? ([4, 6] as const) : FAMILIES[conf.totem.ipVersion]) {
    const chosen = [...choices].flatMap(([id, all]) => {
      const ofFamily = all.filter((each) => isIP(each) === family);
      const address = ofFamily.find((each) => !isLoopbackAddress(each)) ?? ofFamily[0];
      return address === undefined ? [] : [[id, address] as const];
    });
    if (chosen.length === choices.size) return ok(new Map(chosen));
  }
  const what = `the addresses of link ${link} have no common IP version that ip_version (${conf.totem.ipVersion}) allows; use the same IP version for all nodes.`;
  return fail({ code: HOLDFASTD_EXIT.config, sentences: [`${conf.file}: ${what}`] });
}

async function resolveName(
  name: string,
): Promise<Result<readonly string[], 'no answer' | 'unknown'>> {
  if (isIP(name) !== 0) return ok([name]);
  try {
    return ok((await lookup(name, { all: true })).map(({ address }) => address));
  } catch (cause) {
    const code = cause instanceof Error && 'code' in cause ? cause.code : undefined;
    return fail(code === 'EAI_AGAIN' || !hasNetwork() ? 'no answer' : 'unknown');
  }
}

/**
 * Returns true if a network interface is configured. Until one is, a failed lookup is inconclusive: a local resolver
 * gets its servers and search domain from the network, so early in boot it reports that names do not exist.
 */
function hasNetwork(): boolean {
  const all = Object.values(networkInterfaces()).flatMap((list) => list ?? []);
  return all.some(({ address, internal }) => !internal && !address.startsWith('fe80:'));
}

function missing({ file }: CorosyncConf, { name, line }: ConfNode, link: number): StartFault {
  const what = `node ${name} has no ring${link}_addr; add its IP address.`;
  return { code: HOLDFASTD_EXIT.config, sentences: [`${file}:${line}: ${what}`] };
}
