/** Three ways to wire a pair, each with a till on a volume and a PostgreSQL database, set up as in the guide. */
import { join } from 'node:path';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import { formPair, type SystemdHosts, untilPairOnline } from '@holdfast/harness/systemd-hosts.js';
import type { Template } from '../../host-pool.ts';
import {
  FAULTY_DISK,
  installTill,
  shutDown,
  TILL_DIRECTORY,
} from '../../volumes/setup/templates.ts';

export type Wiring = {
  readonly name: string;
  readonly tillAddress: string;
  readonly databaseAddress: string;
  readonly template: Template;
};

export const DATABASE_PASSWORD = 'secret';

const SOURCES = join(CHECKOUT, 'test/acceptance/wiring/setup');

/** Hosts with the software, but without a cluster. */
const INSTALLED: Template = {
  key: 'wiring-installed',
  sources: SOURCES,
  options: { hasOwnKernel: true, hasClientNetwork: true, diskMiB: 64 },
  prepare: async (hosts) => {
    for (const host of hosts.all) await installTill(hosts, host);
    await hosts.each(async (host) => {
      await host.install('postgresql');
      await host.shutDown();
    });
  },
};

type Plan = Omit<Wiring, 'template'> & {
  /** The contents of /etc/network/interfaces on host number `n`. */
  readonly interfaces: (n: number) => string;
  /** Configures the switches. The machine outside is also the gateway. */
  readonly switches: string;
};

function wiring({ interfaces, switches, ...plan }: Plan): Wiring {
  const connect = (hosts: SystemdHosts): Promise<string> => hosts.client.must(switches);
  const prepare = async (hosts: SystemdHosts): Promise<void> => {
    await connect(hosts);
    await hosts.each((host) =>
      host.must(
        'ifdown eth0 eth1; cat >/etc/network/interfaces; ifup --all',
        interfaces(host.outlet),
      ),
    );
    await formPair(hosts);
    await hosts.one.must(
      `crm setup service --yes --service till.service --address ${plan.tillAddress} \
        --disk ${FAULTY_DISK} --data new --mount ${TILL_DIRECTORY}
      echo ${DATABASE_PASSWORD} | crm setup postgres --yes --address ${plan.databaseAddress} \
        --data new --synchronous yes --password-file -
      PGPASSWORD=${DATABASE_PASSWORD} psql -h ${plan.databaseAddress} -U postgres -c 'create table numbers (n bigint)'`,
    );
    await shutDown(hosts);
  };
  const restore = (hosts: SystemdHosts): Promise<void> =>
    connect(hosts).then(() => untilPairOnline(hosts));
  const { sources, options } = INSTALLED;
  const key = `wiring-${plan.name}`;
  return { ...plan, template: { key, sources, options, base: INSTALLED, prepare, restore } };
}

const lan = (n: number): string => `auto eth0
iface eth0 inet static
  address 10.78.0.${n}/24
  gateway 10.78.0.254
`;

/** The clients, the PDU, the ring and the replication share one switch. */
export const ONE_LAN = wiring({
  name: 'lan',
  tillAddress: '10.78.0.100',
  databaseAddress: '10.78.0.110',
  interfaces: lan,
  switches: 'true',
});

/** The nodes also have a direct cable on eth1. The clients of the database use IPv6. */
export const LAN_AND_DIRECT = wiring({
  name: 'direct',
  tillAddress: '10.78.0.100',
  databaseAddress: 'fd00:78::110',
  interfaces: (n) => `${lan(n)}iface eth0 inet6 static
  address fd00:78::${n}/64
  gateway fd00:78::254
auto eth1
iface eth1 inet static
  address 10.79.0.${n}/24
`,
  switches: 'ip address flush dev br1; ip address replace fd00:78::254/64 dev br0 nodad',
});

/**
 * Each port of a bond is on one of two connected switches, and the clients are in VLAN 20. This machine's kernel may
 * lack VLANs, so each host's hidden bridges connect the untagged frames to br0, and those of the VLAN to br1.
 */
export const BOND_WITH_VLAN = wiring({
  name: 'bond',
  tillAddress: '10.79.0.100',
  databaseAddress: '10.79.0.110',
  interfaces: (n) => `auto bond0
iface bond0 inet static
  address 10.78.0.${n}/24
  pre-up ip link add bond0 type bond mode active-backup miimon 100
  pre-up for port in eth0 eth1; do ip link set $port down; ip link set $port master bond0; done
  pre-up for port in cable0 cable1; do ip -netns test-host link set $port master bridge0; done
  pre-up for port in cable0 cable1; do ip -netns test-host link add $port.20 link $port up master bridge1 type vlan id 20; done
auto bond0.20
iface bond0.20 inet static
  address 10.79.0.${n}/24
  gateway 10.79.0.254
`,
  switches: 'true',
});
