/** Scenarios for any OCF agent that takes `ip` and `nic`. Each runs in a new network namespace. */
import { execFileSync, spawnSync } from 'node:child_process';
import type { Test } from 'tap';

type Host = {
  readonly ip: (line: string) => string;
  readonly has: (address: string, nic: string) => boolean;
  /** Returns the agent's exit code. */
  readonly ask: (task: string, parameters: Record<string, string>) => number | null;
};
type Scenario = {
  readonly name: string;
  readonly run: (host: Host) => readonly unknown[];
  readonly expected: readonly unknown[];
  readonly debian?: readonly unknown[];
};

let hostCount = 0;

/** `eth0` has 10.77.0.1/24 and fd77::1/64, and `eth1` has 10.88.0.1/24. */
export function addressHost(t: Pick<Test, 'teardown' | 'testdir'>, agent: readonly string[]): Host {
  hostCount += 1;
  const space = `hf-existing-${process.pid}-${hostCount}`;
  const ip = (line: string) =>
    execFileSync('ip', ['-n', space, ...line.split(' ')], { encoding: 'utf8' });
  execFileSync('ip', ['netns', 'add', space]);
  t.teardown(() => spawnSync('ip', ['netns', 'del', space]));
  ip('link set lo up');
  for (const nic of ['eth0', 'eth1']) {
    ip(`link add ${nic} type veth peer name ${nic}p`);
    for (const end of [nic, `${nic}p`]) ip(`link set ${end} up`);
  }
  ip('address add 10.77.0.1/24 dev eth0');
  ip('address add fd77::1/64 dev eth0 nodad');
  ip('address add 10.88.0.1/24 dev eth1');
  const state = t.testdir();
  return {
    ip,
    has: (address: string, nic: string) => ip(`address show dev ${nic}`).includes(` ${address}/`),
    ask: (task: string, parameters: Record<string, string>) => {
      const given = Object.entries(parameters).map(
        ([name, value]) => [`OCF_RESKEY_${name}`, value] as const,
      );
      const env = {
        ...process.env,
        ...Object.fromEntries(given),
        HA_RSCTMP: state,
        OCF_ROOT: '/usr/lib/ocf',
        OCF_RESOURCE_INSTANCE: 'vip',
      };
      return spawnSync('ip', ['netns', 'exec', space, ...agent, task], { env, stdio: 'ignore' })
        .status;
    },
  };
}

/** Returns the results of a probe and a stop, and whether the address is still on `nic`. */
function probeAndStop({ ask, has }: Host, parameters: { ip: string; nic?: string }, nic: string) {
  return [ask('monitor', parameters), ask('stop', parameters), has(parameters.ip, nic)];
}

/** `debian` is the result of Debian 12's IPaddr2, where it differs. */
export const SCENARIOS: readonly Scenario[] = [
  {
    name: 'an address added by hand is found and removed',
    run: (host: Host): readonly unknown[] => {
      host.ip('address add 10.77.0.9/24 dev eth0');
      return [...probeAndStop(host, { ip: '10.77.0.9' }, 'eth0'), host.has('10.77.0.1', 'eth0')];
    },
    expected: [0, 0, false, true],
  },
  {
    name: 'the same address on another interface is left alone',
    run: (host: Host): readonly unknown[] => {
      host.ip('address add 10.77.0.9/32 dev eth1');
      const parameters = { ip: '10.77.0.9', nic: 'eth0' };
      return [...probeAndStop(host, parameters, 'eth1'), host.ask('start', parameters)];
    },
    expected: [7, 0, true, 1],
    debian: [7, 0, true, 0],
  },
  {
    name: 'a copy on the loopback interface is left alone',
    run: (host: Host): readonly unknown[] => {
      host.ip('address add 10.77.0.9/32 dev lo');
      const parameters = { ip: '10.77.0.9' };
      const started = [
        host.ask('monitor', parameters),
        host.ask('start', parameters),
        host.has('10.77.0.9', 'eth0'),
      ];
      return [...started, ...probeAndStop(host, parameters, 'lo')];
    },
    expected: [7, 0, true, 0, 0, true],
  },
  {
    name: "the node's only address in a subnet is left alone",
    run: (host: Host): readonly unknown[] => probeAndStop(host, { ip: '10.88.0.1' }, 'eth1'),
    expected: [7, 0, true],
    debian: [0, 0, false],
  },
  {
    name: 'an address from DHCP is left alone',
    run: (host: Host): readonly unknown[] => {
      host.ip('address add 10.77.0.50/24 dev eth0 valid_lft 600 preferred_lft 600');
      return probeAndStop(host, { ip: '10.77.0.50', nic: 'eth0' }, 'eth0');
    },
    expected: [7, 0, true],
    debian: [0, 0, false],
  },
  {
    name: 'an IPv6 address does not become the source of connections',
    run: ({ ask, ip }) => [
      ask('start', { ip: 'FD77:0::9' }),
      /src (\S+)/.exec(ip('route get fd77::8'))?.[1],
      ask('monitor', { ip: 'FD77:0::9' }),
    ],
    expected: [0, 'fd77::1', 0],
    debian: [0, 'fd77::9', 0],
  },
  {
    name: 'an address on a renamed interface is removed',
    run: ({ ask, ip, has }: Host): readonly unknown[] => {
      const parameters = { ip: '10.77.0.9', nic: 'eth0' };
      const started = ask('start', parameters);
      for (const change of ['eth0 down', 'eth0 name lan', 'lan up']) ip(`link set ${change}`);
      return [started, ask('stop', parameters), has('10.77.0.9', 'lan')];
    },
    expected: [0, 0, false],
    debian: [0, 0, true],
  },
  {
    name: 'an adopted address that has moved to another interface is removed',
    run: ({ ask, ip, has }: Host): readonly unknown[] => {
      const parameters = { ip: '10.77.0.9', nic: 'eth0' };
      ip('address add 10.77.0.9/24 dev eth0');
      const probed = ask('monitor', { ...parameters, CRM_meta_interval: '0' });
      ip('address delete 10.77.0.9/24 dev eth0');
      ip('address add 10.77.0.9/24 dev eth1');
      return [probed, ask('stop', parameters), has('10.77.0.9', 'eth1')];
    },
    expected: [0, 0, false],
    debian: [0, 0, true],
  },
  {
    name: "the node's end of a point-to-point link is left alone",
    run: (host: Host): readonly unknown[] => {
      host.ip('address add 10.99.0.1 peer 10.99.0.2 dev eth1');
      return [host.ask('stop', { ip: '10.99.0.1' }), host.ip('address').includes('10.99.0.1')];
    },
    expected: [0, true],
  },
  {
    name: 'a service address that was added with a peer is removed',
    run: (host: Host): readonly unknown[] => {
      host.ip('address add 10.77.0.9 peer 10.77.0.254 dev eth0');
      return [host.ask('stop', { ip: '10.77.0.9' }), host.ip('address').includes('10.77.0.9')];
    },
    expected: [0, false],
    debian: [0, true],
  },
  {
    name: 'an invalid address does not fail the stop',
    run: ({ ask }) => [
      ask('start', { ip: '10.77.0.900' }) !== 0,
      ask('stop', { ip: '10.77.0.900' }),
    ],
    expected: [true, 0],
  },
];
