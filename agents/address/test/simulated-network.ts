/** Runs the agent on a simulated host. */
import type { Outcome } from '@holdfast/agent';
import { agent } from '@holdfast/address';
import { type AgentTestHost, createAgentTestHost } from '@holdfast/agent/test-host';

export type Network = {
  readonly host: AgentTestHost;
  /** Maps each address to its prefix length. All addresses are on eth0. */
  readonly addresses: Map<string, string>;
  /** Whether another host already uses the address. */
  isTaken: boolean;
  isPerlMissing?: boolean;
  /** Sets the link state in the files under /sys/class/net/eth0. */
  readonly setLink: (state: 'up' | 'down', changes: number) => void;
  readonly announced: () => number;
};

const NODELIST = `nodelist.node.0.name (str) = haone
nodelist.node.0.ring0_addr (str) = 10.0.0.1
nodelist.node.1.name (str) = hatwo
nodelist.node.1.ring0_addr (str) = hatwo.example
nodelist.node.1.ring1_addr (str) = FD00:0::2
`;

/** Simulates a host with one interface in the network 10.0.0.0/24. */
export function network(): Network {
  const addresses = new Map<string, string>();
  const sys = '/sys/class/net/eth0';
  const made: Network = {
    addresses,
    isTaken: false,
    setLink: (state, changes) => {
      made.host.fileTexts.set(`${sys}/operstate`, `${state}\n`);
      made.host.fileTexts.set(`${sys}/carrier_changes`, `${changes}\n`);
    },
    announced: () => made.host.commands.filter((each) => each.includes('@frames')).length,
    host: createAgentTestHost({
      run: ([program, ...words]) => {
        if (program === 'perl' && made.isTaken && !words[1]?.includes('@frames'))
          return { code: 3, stdout: '52:54:00:00:00:09' };
        if (program === 'perl' && made.isPerlMissing)
          return { code: undefined, failure: 'spawn perl ENOENT' };
        if (program === 'corosync-cmapctl') return NODELIST;
        if (program === 'getent') return '10.0.0.2 STREAM hatwo.example\n';
        if (program !== 'ip') return {};
        const [ip = '', prefix = ''] = (words[2] ?? '').split('/');
        if (words[1] === 'replace') addresses.set(ip, prefix);
        if (words[1] === 'delete')
          return addresses.get(ip) === prefix && addresses.delete(ip) ? {} : { code: 2 };
        if (words[2] === 'get') {
          const isNear = words[3]?.startsWith('10.0.0.') === true;
          return JSON.stringify([{ dev: 'eth0', ...(isNear ? {} : { gateway: '10.0.0.1' }) }]);
        }
        if (words[2] === 'show') return shown(addresses, made.isTaken);
        return {};
      },
    }),
  };
  made.setLink('up', 1);
  return made;
}

function shown(addresses: ReadonlyMap<string, string>, isTaken: boolean): string {
  const entries = [...addresses].map(([ip, prefix]) => ({
    local: ip,
    prefixlen: Number(prefix),
    ...(ip.includes(':') && isTaken ? { tentative: true, dadfailed: true } : {}),
  }));
  return JSON.stringify([
    {
      ifname: 'eth0',
      ifindex: 2,
      address: '52:54:00:00:00:01',
      addr_info: [{ local: '10.0.0.1', prefixlen: 24 }, ...entries],
    },
  ]);
}

export function ask(
  { host }: Network,
  task: string,
  more: Readonly<Record<string, string>> = {},
): Promise<Outcome> {
  const parameters = { ip: '10.0.0.9', ...more };
  return agent.perform({ task, resource: 'vip', parameters }, host);
}
