/** The faults of cables and switches on hosts with their own kernels. Each lasts until it is repaired. */
import type { SystemdHost, SystemdHosts } from '@holdfast/harness/systemd-hosts.js';

export type Fault = {
  readonly begin: () => Promise<unknown>;
  readonly repair: () => Promise<unknown>;
};

/** 0 is eth0, and 1 is eth1. */
type Port = 0 | 1;

/** A host that is off has no carrier to change, and boots with one. */
async function setCarrier(host: SystemdHost, port: Port, state: 'up' | 'down'): Promise<void> {
  await host.run(`ip -netns test-host link set cable${port} ${state}`);
}

/** The hosts lose their carrier on one port: one host if its cable is pulled, and both with a switch or a direct cable. */
export function noCarrier(hosts: readonly SystemdHost[], port: Port): Fault {
  const setAll = (state: 'up' | 'down'): Promise<unknown> =>
    Promise.all(hosts.map((host) => setCarrier(host, port, state)));
  return { begin: () => setAll('down'), repair: () => setAll('up') };
}

/** The only cable of a host is pulled. The host stays disconnected when it is fenced and boots again. */
export function onlyCable(host: SystemdHost): Fault {
  return {
    begin: () => Promise.all([host.cut(), setCarrier(host, 0, 'down')]),
    repair: () => Promise.all([host.mend(), setCarrier(host, 0, 'up')]),
  };
}

/** The port of eth0 keeps its carrier, but reaches nothing. */
export function wrongVlan(host: SystemdHost): Fault {
  return { begin: () => host.cut(), repair: () => host.mend() };
}

/** The switches drop the frames of one host in the clients' VLAN, and forward the others. */
export function missingVlan({ client }: SystemdHosts, { name }: SystemdHost): Fault {
  return {
    begin: () => client.must(`ip link set ${name}-1 nomaster`),
    repair: () => client.must(`ip link set ${name}-1 master br1`),
  };
}

export function pduCable({ client }: SystemdHosts): Fault {
  const table =
    'table ip pdu { chain in { type filter hook input priority 0; udp dport 161 drop; }; }';
  return {
    begin: () => client.must('nft -f -', `${table}\n`),
    repair: () => client.must('nft delete table ip pdu'),
  };
}
