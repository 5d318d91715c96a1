/** Maps the obsolete cluster-glue fence agents, which many guides still mention, to their current equivalents. */
type GlueSuccessor = {
  readonly agent: string;
  /** Maps old parameter names to new ones. */
  readonly renamed?: Readonly<Record<string, string>>;
};

const HOST_LIST = { hostlist: 'pcmk_host_list' };

/** `ipaddr`, `login`, `passwd` and `password` are accepted unchanged. */
const SUCCESSORS: Readonly<Record<string, GlueSuccessor>> = {
  apcmaster: { agent: 'fence_apc' },
  apcmastersnmp: { agent: 'fence_apc_snmp', renamed: { port: 'ipport' } },
  ibmhmc: { agent: 'fence_lpar' },
  ipmilan: {
    agent: 'fence_ipmilan',
    renamed: { hostname: 'pcmk_host_list', port: 'ipport', priv: 'privlvl' },
  },
  meatware: { agent: 'fence-manual', renamed: HOST_LIST },
  ssh: { agent: 'fence-ssh', renamed: HOST_LIST },
  wti_nps: { agent: 'fence_wti' },
  'external/drac5': {
    agent: 'fence_drac5',
    renamed: { hostname: 'pcmk_host_list', userid: 'username' },
  },
  'external/ec2': { agent: 'fence_aws' },
  'external/hmchttp': { agent: 'fence_lpar' },
  'external/ibmrsa': { agent: 'fence_rsa' },
  'external/ibmrsa-telnet': { agent: 'fence_rsa' },
  'external/ipmi': {
    agent: 'fence_ipmilan',
    renamed: { hostname: 'pcmk_host_list', userid: 'username', 'interface=lanplus': 'lanplus=1' },
  },
  'external/libvirt': { agent: 'fence_virsh', renamed: HOST_LIST },
  'external/rackpdu': { agent: 'fence_apc_snmp', renamed: { ...HOST_LIST, pduip: 'ip' } },
  'external/riloe': {
    agent: 'fence_ilo',
    renamed: {
      ...HOST_LIST,
      ilo_hostname: 'ip',
      ilo_user: 'username',
      ilo_password: 'password',
    },
  },
  'external/ssh': { agent: 'fence-ssh', renamed: HOST_LIST },
  'external/vcenter': { agent: 'fence_vmware_soap' },
};

/** Returns a message that suggests a replacement, or undefined if the agent is not a cluster-glue plugin. */
export function explainGlueAgent(agent: string): string | undefined {
  const type = agent.replace(/^stonith:/, '');
  const successor =
    type !== agent && Object.hasOwn(SUCCESSORS, type) ? SUCCESSORS[type] : undefined;
  if (successor === undefined)
    return type.startsWith('external/')
      ? `${agent} is a cluster-glue plugin, which is not supported; "crm ra list stonith" lists the available agents.`
      : undefined;
  const names = Object.entries(successor.renamed ?? {}).map(
    ([old, name]) => `${name} replaces ${old}`,
  );
  const parameters = names.length === 0 ? '' : ` (${names.join(', ')})`;
  return `${agent} is a cluster-glue plugin, which is not supported. Use stonith:${successor.agent} instead${parameters}; "crm ra info stonith:${successor.agent}" lists its parameters.`;
}
