/** The agents of the fake daemon. */

export const PARAMETERS: Readonly<Record<string, readonly string[]>> = {
  'ocf:heartbeat:Dummy': ['state', 'fake'],
  'ocf:pacemaker:Dummy': ['state', 'fake', 'op_sleep', 'passwd'],
  'ocf:pacemaker:Stateful': ['state'],
  'ocf:pacemaker:remote': ['server', 'port', 'reconnect_interval'],
  'ocf:pacemaker:ping': ['host_list*', 'multiplier', 'dampen', 'name'],
  'ocf:heartbeat:Delay': ['startdelay', 'stopdelay', 'mondelay'],
  'ocf:heartbeat:IPaddr2': ['ip*', 'cidr_netmask', 'nic'],
  'ocf:heartbeat:Filesystem': ['device*', 'directory*', 'fstype*', 'options'],
  'ocf:heartbeat:apache': ['configfile', 'port'],
  'ocf:linbit:drbd': ['drbd_resource*', 'drbdconf'],
  'systemd:two-node-ha-k8s-failover': [],
  'stonith:fence_ipmilan': ['ip*', 'username', 'password', 'lanplus'],
  'stonith:fence_apc_snmp': ['ip*', 'community', 'plug'],
};

export const SHOP_METADATA = `<resource-agent name="shop"><parameters><parameter name="pin" private="1"/>
<parameter name="dsn"/></parameters><actions/></resource-agent>`;

export const SLOW_METADATA = `<resource-agent name="slow"><actions><action name="stop" timeout="60"/></actions></resource-agent>`;

export function metadata(agent: string, parameters: readonly string[]): string {
  const list = parameters.map((name) => {
    const required = name.endsWith('*') ? '1' : '0';
    return `<parameter name="${name.replace('*', '')}" required="${required}"><shortdesc lang="en">about ${name.replace('*', '')}</shortdesc><longdesc lang="en">All there is to say
about it.</longdesc><content type="string"/></parameter>`;
  });
  const action = agent.startsWith('stonith:') ? 'status' : 'start';
  const isFenceAgent = agent.startsWith('stonith:');
  return `<?xml version="1.0"?><resource-agent name="${agent}"${isFenceAgent ? ' shortdesc="A fence agent"' : ''}><longdesc lang="en">Does it.</longdesc>${isFenceAgent ? '' : '<shortdesc lang="en">An agent</shortdesc>'}<parameters>${list.join('')}</parameters><actions><action name="${action}" timeout="20s"/></actions></resource-agent>`;
}
