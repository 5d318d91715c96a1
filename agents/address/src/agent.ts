/** A service address that is on one node at a time. */
import { isIP, isIPv4 } from 'node:net';
import {
  type Context,
  defineAgent,
  failed,
  notRunning,
  OCF,
  type Outcome,
  success,
} from '@holdfast/agent';
import {
  type AddressSettings,
  monitorAddress,
  startAddress,
  stopAddress,
  validateAddress,
} from './address.ts';
import { canonicalAddress } from './host-addresses.ts';

const PARAMETERS = {
  ip: {
    type: 'string',
    required: true,
    unique: true,
    shortdesc: 'The address, IPv4 or IPv6',
    longdesc:
      'It must not be an address of a node: a ring address, or one from DHCP or SLAAC, is refused and never removed.',
  },
  nic: {
    type: 'string',
    pattern: '^[^/\\s]{1,15}$',
    shortdesc: 'The interface that gets it',
    longdesc:
      'By default, the one that is in the network of the address. The same address on another interface is not part of the resource.',
  },
  cidr_netmask: {
    type: 'integer',
    minimum: 1,
    maximum: 128,
    unit: 'bits',
    shortdesc: 'Length of the network part',
    longdesc:
      'Only where the node has no other address in that network. By default the address comes alone: it changes no route, and other addresses stay when it goes.',
  },
  conflict_check: {
    type: 'duration',
    default: '200ms',
    reloadable: true,
    shortdesc: 'How long a start asks whether another host has the address',
    longdesc:
      'A start fails when one answers. 0: it is not asked, as in a network whose router answers for all addresses. For IPv6 the kernel asks, which takes a second.',
  },
  announce_interval: {
    type: 'duration',
    default: '60s',
    reloadable: true,
    shortdesc: 'How often other hosts are told where the address is',
    longdesc:
      'Also at every start, and when the link was gone. It is done by the monitor, so not more often than that. 0: no more often than that.',
  },
  watch_link: {
    type: 'boolean',
    default: false,
    reloadable: true,
    shortdesc: 'Fail when the interface has no link',
    longdesc: 'The address then moves to another node.',
  },
  use_as_source: {
    type: 'boolean',
    default: false,
    reloadable: true,
    shortdesc: 'Allow an IPv6 address as the source of outgoing connections',
    longdesc:
      'By default it is marked as deprecated, so that connections of the node do not break when the address moves.',
  },
} as const;

type Asked = Context<typeof PARAMETERS>;

export const agent = defineAgent({
  name: 'address',
  provider: 'holdfast',
  version: '1.0.0',
  shortdesc: 'A service address',
  longdesc:
    'Adds an IP address to an interface of the node where it is started. Before that it asks whether another host has it; after that it tells all others, again when the network was cut.',
  parameters: PARAMETERS,
  actions: {
    start: { timeout: '20s', run: (context) => withAddress(context, startAddress) },
    stop: {
      timeout: '20s',
      ignoresInvalidParameters: true,
      run: (context) => withAddress(context, stopAddress),
    },
    monitor: {
      timeout: '20s',
      interval: '10s',
      run: (context) => withAddress(context, monitorAddress),
    },
    // The next monitor goes by the new values.
    'reload-agent': { timeout: '5s', run: () => success },
    'validate-all': {
      timeout: '5s',
      run: (context) => withAddress(context, validateAddress),
    },
  },
});

function withAddress(
  context: Asked,
  act: (context: Asked, settings: AddressSettings) => Promise<Outcome>,
): Promise<Outcome> | Outcome {
  const { nic, cidr_netmask: prefix, ...rest } = context.parameters;
  const ip = rest.ip.includes('%') ? rest.ip : canonicalAddress(rest.ip);
  const fault = findAddressFault(ip);
  if (fault !== undefined) {
    // Such an address was never added, and a failed stop would get the node fenced.
    if (context.task === 'stop') return success;
    return context.isProbe ? notRunning(fault) : failed(fault, OCF.notConfigured);
  }
  if (context.task !== 'stop' && context.task !== 'monitor' && isIPv4(ip) && (prefix ?? 0) > 32)
    return failed(`cidr_netmask=${prefix ?? ''}: an IPv4 address has 32 bits`, OCF.notConfigured);
  return act(context, {
    ip,
    nic,
    prefix,
    isSource: rest.use_as_source,
    conflictMs: rest.conflict_check,
    announceEveryMs: rest.announce_interval,
    watchesLink: rest.watch_link,
  });
}

/** Unspecified, localhost, multicast and broadcast addresses. */
const RESERVED =
  /^(?:0\.|127\.0\.0\.1$|2(?:2[4-9]|3\d)\.|255\.255\.255\.255$|::1?$|ff[0-9a-f]{2}:)/;

function findAddressFault(ip: string): string | undefined {
  const [, address = '', prefix = ''] = /^(.*)\/(\d+)$/.exec(ip) ?? [];
  if (isIP(address) !== 0)
    return `ip=${ip} includes a prefix length; set ip=${address} cidr_netmask=${prefix}`;
  if (isIP(ip) === 0 || ip.includes('%')) return `ip=${ip} is not an IPv4 or IPv6 address`;
  return RESERVED.test(ip)
    ? `ip=${ip} is reserved; choose an unused address of the network`
    : undefined;
}
