/** The table of known fence agents: Holdfast's own, those of fence-agents, and the plugins of cluster-glue. */

/** The kind of hardware that a fence agent operates. */
export type FenceAgentKind =
  /** Controls one machine, and loses power together with it. */
  | 'bmc'
  /** Switches the outlets that feed a machine's power supplies. Smart plugs are included. */
  | 'pdu'
  /** A hypervisor, cloud or blade chassis, which can switch several nodes. */
  | 'controller'
  /** Logs in to the node's operating system, and therefore works only while the node does. */
  | 'login'
  /** Cuts the node off from its storage or network, and leaves it running. */
  | 'fabric'
  /** Waits for a person or for a crash kernel. */
  | 'passive'
  /** Switches nothing, and only allows the other devices of its level to proceed. */
  | 'condition'
  | 'sbd'
  | 'watchdog'
  | 'unknown';

export type FenceAgentFacts = {
  readonly kind: FenceAgentKind;
  /** Subdivides a kind. A `hypervisor` is one host or its manager, and `storage` uses reservations on the disks. */
  readonly variant?:
    | 'smartplug'
    | 'hypervisor'
    | 'cloud'
    | 'chassis'
    | 'storage'
    | 'ethernet'
    | 'fibre-channel'
    | 'manual'
    | 'kdump';
  readonly protocol?: 'snmp' | 'console' | 'ipmi' | 'redfish';
  /**
   * Whether the power status can be queried while no node is being fenced.
   *
   * - `safe`: the device allows several clients, and "off" means that the node has no power.
   * - `never`: a query would occupy the device's only login, or does not report power.
   */
  readonly queries?: 'safe' | 'never';
  /** Set for a BMC agent that also operates blade chassis, in which the plug selects the machine. */
  readonly hasBays?: true;
  /** The simulated device against which `crm ra test` runs the agent. */
  readonly simulation?: string;
};

const SNMP_PDU = { kind: 'pdu', protocol: 'snmp', queries: 'safe' } as const;
const CONSOLE_PDU = { kind: 'pdu', protocol: 'console' } as const;
const HYPERVISOR = { kind: 'controller', variant: 'hypervisor' } as const;

/**
 * The first matching row applies. A pattern is compared with the agent's name both with and without its prefix
 * `fence_` or `external/`. Rows that relax a safety rule therefore spell out the whole name.
 */
const AGENTS: readonly (readonly [RegExp, FenceAgentFacts])[] = [
  [
    /^fence_(ipmi|ipmilan|ipmilanplus|idrac|ilo[345]|imm)$/,
    { kind: 'bmc', protocol: 'ipmi', queries: 'safe', simulation: 'bmc' },
  ],
  [/^fence_redfish$/, { kind: 'bmc', protocol: 'redfish', queries: 'safe', simulation: 'redfish' }],
  [/^drac5?$/, { kind: 'bmc', hasBays: true }],
  [/^(ipmi|ilo(?!_moonshot)|i?drac|redfish|amt|rsa$|rsb$|alom|riloe|ibmrsa)/, { kind: 'bmc' }],

  [/^fence_(pdu|apc_snmp)$/, { ...SNMP_PDU, simulation: 'snmp' }],
  [/^fence_eaton_snmp$/, { ...SNMP_PDU, simulation: 'snmp:eaton-managed' }],
  [/^fence_(tripplite_snmp|emerson|ipdu)$/, SNMP_PDU],
  [
    /^fence_smartplug$/,
    { kind: 'pdu', variant: 'smartplug', queries: 'safe', simulation: 'smartplug' },
  ],
  [/^fence_console$/, { ...CONSOLE_PDU, queries: 'never', simulation: 'console' }],
  [/^fence_apc$/, { ...CONSOLE_PDU, simulation: 'console' }],
  [/^fence_(wti|netio|raritan|eaton_ssh|cyberpower_ssh|cdu)$/, CONSOLE_PDU],
  [
    /^(pdu|smartplug|console|apc|eaton|wti|raritan|netio|emerson|cyberpower|tripplite|ipdu|eps|powerman|rackpdu|baytech|lindy|servertech)/,
    { kind: 'pdu' },
  ],

  [/^fence_(virt|xvm)$/, { ...HYPERVISOR, queries: 'safe' }],
  [
    /^(vmware_vcloud|kubevirt|openstack|aws|ec2|azure|gce|aliyun|ibm_)/,
    { kind: 'controller', variant: 'cloud' },
  ],
  [
    /^(virsh|virt|xvm|libvirt|vmware|vcenter|vbox|pve|rhevm|ovirt|xen|nutanix|lpar|hmc|zvm|ldom|docker)/,
    HYPERVISOR,
  ],
  [
    /^(bladecenter|ibmblade|hpblade|cisco_ucs|ilo_moonshot)/,
    { kind: 'controller', variant: 'chassis' },
  ],

  [/^(scsi|mpath|nvme)/, { kind: 'fabric', variant: 'storage' }],
  [/^ifmib/, { kind: 'fabric', variant: 'ethernet' }],
  [/^(brocade|sanbox|cisco_mds)/, { kind: 'fabric', variant: 'fibre-channel' }],

  [/^ssh$/, { kind: 'login', queries: 'never' }],
  [/^fence_manual$/, { kind: 'passive', variant: 'manual' }],
  [/^fence_kdump$/, { kind: 'passive', variant: 'kdump' }],
  [/^(manual|meatware|kdump)/, { kind: 'passive' }],
  [/^fence_heuristics_/, { kind: 'condition' }],
  [/^(fence_|external\/)sbd$/, { kind: 'sbd' }],
  [/^fence_watchdog$/, { kind: 'watchdog' }],
];

const UNKNOWN: FenceAgentFacts = { kind: 'unknown' };

/** The fencer looks up the same few agents at every step. */
const cache = new Map<string, FenceAgentFacts>();
const MAX_CACHED = 256;

/** Returns what is known about an agent such as `fence-pdu`, `fence_holdfast_pdu` or `fence_apc_snmp`. */
export function fenceAgentFacts(agent: string): FenceAgentFacts {
  const cached = cache.get(agent);
  if (cached !== undefined) return cached;
  const name = agent.replaceAll('-', '_').replace(/^fence_holdfast_/, 'fence_');
  const short = name.replace(/^(fence_|external\/)/, '');
  const row = AGENTS.find(([pattern]) => pattern.test(name) || pattern.test(short));
  const facts = row?.[1] ?? UNKNOWN;
  if (cache.size < MAX_CACHED) cache.set(agent, facts);
  return facts;
}

/** The fence agents that run inside the daemon. Each also has an executable, such as `fence_holdfast_pdu`. */
export const BUILT_IN_FENCE_AGENTS: readonly string[] = [
  'fence-ipmi',
  'fence-redfish',
  'fence-pdu',
  'fence-smartplug',
  'fence-console',
  'fence-ssh',
  'fence-heuristics-ping',
  'fence-sbd',
  'fence-watchdog',
  'fence-manual',
];
