/** A pair with nginx as a hot standby, and a client on a third host. */
import { readFileSync } from 'node:fs';
import { bracketIpv6 } from '@holdfast/base';
import {
  formPair,
  hostsFor,
  type SystemdHost,
  type SystemdHosts,
} from '@holdfast/harness/systemd-hosts.js';
import type { Test } from 'tap';

export const ADDRESS = '10.78.0.100';

const NODE = '$(command -v /usr/lib/holdfast/runtime/bin/node || command -v node)';

export type Roles = { readonly owner: SystemdHost; readonly standby: SystemdHost };

/** What the client has seen. The times are those of the wall clock, which all hosts share. */
export type Seen = {
  /** The nodes that have responded, in order, without repetitions. */
  readonly servers: readonly string[];
  readonly outageMs: number;
  /** The first response of the last server. */
  readonly movedAtMs: number;
};

export async function bootShop(t: Test): Promise<SystemdHosts> {
  const hosts = await hostsFor(t, { count: 3, hasClientNetwork: true });
  await hosts.pair.each(async (host) => {
    await host.install('nginx');
    await host.must(`systemctl disable --now nginx; echo ${host.name} >/var/www/html/index.html`);
  });
  // Otherwise, the ring would get a second link.
  await hosts.pair.each((host) => host.must('ifdown eth1'));
  await formPair(hosts.pair);
  await hosts.pair.each((host) => host.must('ifup eth1'));
  await hosts.one.must(
    'crm --wait configure load update -',
    `primitive shop-service systemd:nginx meta service-check="http://localhost/" op monitor interval=10s
    clone shop-clone shop-service meta hot-standby=true
    primitive shop-address ocf:holdfast:address params ip=${ADDRESS} meta follow-link=true resource-stickiness=100 op monitor interval=10s
    group shop-addresses shop-address
    colocation shop-together inf: shop-addresses shop-clone\n`.replaceAll(/^ +/gm, ''),
  );
  await hosts.three.write(
    '/root/client.mjs',
    readFileSync(new URL('client.js', import.meta.url), 'utf8'),
  );
  await startClient(hosts, ADDRESS);
  return hosts;
}

const unitOf = (ip: string): string => `client-${ip.replaceAll(':', '-')}`;

export async function startClient({ three }: SystemdHosts, ip: string): Promise<void> {
  const unit = unitOf(ip);
  await three.must(
    `systemd-run --unit ${unit} --nice -10 -p StandardOutput=append:/run/${unit} ${NODE} /root/client.mjs http://${bracketIpv6(ip)}/`,
  );
  await three.until(`test -s /run/${unit}`);
}

/** Waits for a further response, and returns what the client has seen since the given time. */
export async function seenSince(
  { three }: SystemdHosts,
  sinceMs: number,
  ip = ADDRESS,
): Promise<Seen> {
  const file = `/run/${unitOf(ip)}`;
  await three.until(`[ "$(tail -1 ${file} | cut -d ' ' -f 1)" -gt ${Date.now()} ]`);
  const lines = await three.must(`awk '$1 >= ${sinceMs}' ${file}`);
  const responses = [...lines.matchAll(/^(\d+) (\w+)\n/gm)].map(([, at, name = '']) => ({
    atMs: Number(at),
    name,
  }));
  const moves = responses.filter(({ name }, index) => name !== responses[index - 1]?.name);
  return {
    servers: moves.map(({ name }) => name),
    outageMs: Math.max(
      ...responses.map(({ atMs }, index) => atMs - (responses[index - 1]?.atMs ?? sinceMs)),
    ),
    movedAtMs: moves.at(-1)?.atMs ?? NaN,
  };
}

export async function hasAddress(host: SystemdHost, ip = ADDRESS): Promise<boolean> {
  return (await host.must(`ip -o address show to ${ip}`)) !== '';
}

/** Waits until both nodes pass their checks, the cluster is idle, and only the owner has the address. */
export async function untilSettled(hosts: SystemdHosts): Promise<Roles> {
  const { one, two } = hosts;
  for (const host of [one, two]) {
    await host.until('crm_mon -1', /Online: \[ haone hatwo \][^]*Started: \[ haone hatwo \]/);
    await host.until('crm_resource --wait && ! ls /run/resource-agents/holdfast-loan-*');
  }
  const isOnOne = (await one.until('crm_resource --locate -r shop-address', /running on/)).includes(
    'haone',
  );
  return isOnOne ? { owner: one, standby: two } : { owner: two, standby: one };
}

/** Returns the number of times that a host has logged one of these events, in all boots. */
export async function countEvents(host: SystemdHost, pattern: string): Promise<number> {
  return Number((await host.run(`grep -cE '${pattern}' /var/log/holdfast/holdfast.log`)).out);
}
