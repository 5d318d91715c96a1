/** The resource agent for a floating IP address, which is active on one node at a time. */
import { isIP, isIPv4 } from 'node:net';
import {
  type Context,
  defineAgent,
  failed,
  needs,
  notRunning,
  OCF,
  type Outcome,
  success,
} from '@holdfast/agent';
import { ownValue } from '@holdfast/base';
import { canonicalAddress } from '@holdfast/base/addresses';
import {
  type AddressSettings,
  monitorAddress,
  startAddress,
  stopAddress,
  validateAddress,
} from './address.ts';
import { LOAN_ACTIONS } from './loan.ts';
import { inTurn } from './turns.ts';

const PARAMETERS = {
  ip: {
    type: 'string',
    required: true,
    unique: true,
    shortdesc: 'IPv4 or IPv6 address',
    longdesc:
      "Must not be a node's own address. A ring address, or one assigned by DHCP or SLAAC, is rejected and never removed. The network and broadcast addresses of an IPv4 subnet are rejected unless cidr_netmask is 31 or 32.",
  },
  nic: {
    type: 'string',
    pattern: '^[^/\\s]{1,15}$',
    shortdesc: 'Interface to add the address to',
    longdesc:
      'Defaults to the interface in the same subnet as the address. The same address on another interface is not part of the resource.',
  },
  cidr_netmask: {
    type: 'integer',
    minimum: 1,
    maximum: 128,
    unit: 'bits',
    shortdesc: 'Network prefix length',
    longdesc:
      'Needed only if the node has no other address in that subnet. By default the address is added as a host address, so adding it changes no routes and removing it does not affect other addresses.',
  },
  conflict_check: {
    type: 'duration',
    default: '200ms',
    reloadable: true,
    shortdesc: 'How long to check for a duplicate address on start',
    longdesc:
      'The start fails if another host responds. If another node has checked the address in the last two minutes and has just stopped it, as in a planned move, the first monitor performs the check instead and reports a warning. 0 disables the check, for example if the router answers ARP requests for all addresses. For IPv6 the kernel performs the check, which takes a second.',
  },
  announce_interval: {
    type: 'duration',
    default: '60s',
    reloadable: true,
    shortdesc: 'Interval between announcements of the address to other hosts',
    longdesc:
      'The address is also announced on every start and after a link failure. The monitor sends the announcements, so its interval limits their frequency. 0 disables periodic announcements.',
  },
  watch_link: {
    type: 'boolean',
    default: false,
    reloadable: true,
    shortdesc: 'Fail when the interface has no link',
    longdesc:
      'The monitor fails, and so does a start after waiting 5 s for the link, which moves the address to another node. The meta-attribute follow-link is faster, and does not stop the address if every node loses its link.',
  },
  use_as_source: {
    type: 'boolean',
    default: false,
    reloadable: true,
    shortdesc: 'Allow an IPv6 address as the source of outgoing connections',
    longdesc:
      'By default the address is marked as deprecated, so that outgoing connections do not break when it moves.',
  },
} as const;

type Asked = Context<typeof PARAMETERS>;

export const agent = defineAgent({
  name: 'address',
  provider: 'holdfast',
  version: '1.0.0',
  shortdesc: 'Floating IP address',
  longdesc:
    'Adds an IP address to an interface of the node that runs the resource. The agent first checks that no other host uses the address. It then announces the address, and announces it again after a network outage. If another program removes the address, the monitor adds it again.',
  parameters: PARAMETERS,
  actions: {
    start: {
      timeout: '20s',
      run: (context) => inTurn(context, () => withAddress(context, startAddress)),
    },
    stop: {
      timeout: '20s',
      ignoresInvalidParameters: true,
      run: (context) => inTurn(context, () => withAddress(context, stopAddress)),
    },
    monitor: {
      timeout: '20s',
      interval: '10s',
      run: monitor,
    },
    // The next monitor uses the new values.
    'reload-agent': { timeout: '5s', run: () => success },
    preflight: {
      timeout: '10s',
      run: (context) =>
        withAddress(context, (_, { ip, nic }) =>
          Promise.resolve(
            needs(
              { kind: 'tool', name: 'ip' },
              { kind: 'tool', name: 'perl' },
              { kind: 'address', ip, nic },
            ),
          ),
        ),
    },
    'validate-all': {
      timeout: '5s',
      run: (context) => withAddress(context, validateAddress),
    },
  },
});

function monitor(context: Asked): Promise<Outcome> | Outcome {
  const action = context.meta['loan_action'];
  const run = (): Promise<Outcome> | Outcome =>
    withAddress(context, ownValue(LOAN_ACTIONS, action ?? '') ?? monitorAddress);
  // A query changes nothing, and a recurring monitor runs only while there is no loan.
  const isIndependent = action === undefined ? !context.isProbe : action === 'query';
  return isIndependent ? run() : inTurn(context, run);
}

function withAddress(
  context: Asked,
  act: (context: Asked, settings: AddressSettings) => Promise<Outcome>,
): Promise<Outcome> | Outcome {
  const { nic, cidr_netmask: prefix, ...rest } = context.parameters;
  const ip = rest.ip.includes('%') ? rest.ip : canonicalAddress(rest.ip);
  const fault = findAddressFault(ip);
  if (fault !== undefined) {
    // An invalid address was never added, and a failed stop would get the node fenced.
    if (context.task === 'stop') return success;
    return context.isProbe ? notRunning(fault) : failed(fault, OCF.notConfigured);
  }
  if (context.task !== 'stop' && context.task !== 'monitor' && isIPv4(ip) && (prefix ?? 0) > 32)
    return failed(
      `cidr_netmask=${prefix ?? ''} is invalid: the maximum for IPv4 is 32`,
      OCF.notConfigured,
    );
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
    ? `ip=${ip} is reserved; choose an unused address in the subnet`
    : undefined;
}
