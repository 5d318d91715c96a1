/** The PostgreSQL installations that are compared. They share two hosts, so that one hang affects all of them. */
import { eventually } from '@holdfast/base/test/eventually.js';
import { missing } from '@holdfast/base/test/needs.js';
import {
  HOST_WAIT,
  missingSystemdHosts,
  type SystemdHost,
  type SystemdHosts,
} from '@holdfast/harness/systemd-hosts.js';
import { rolesOf } from '../served/roles.ts';
import { ADDRESS } from '../served/setup/application.ts';
import { rehearse } from '../served/setup/steps.ts';

const PACKAGES = ['postgresql', 'patroni', 'python3-etcd'];
const ETCD = '10.78.0.254:2379';
const BINARIES = '/usr/lib/postgresql/*/bin';

export type Contender = {
  /** Also the name of the data directory. */
  readonly name: string;
  /** The client tries all of these at once. */
  readonly addresses: readonly string[];
  readonly port: number;
  readonly setUp: (hosts: SystemdHosts) => Promise<unknown>;
  /** Waits until a failure can be recovered from, and returns the host of the primary. */
  readonly untilReady: (hosts: SystemdHosts) => Promise<SystemdHost>;
  /** Undefined for a single server. */
  readonly switchOver?: (hosts: SystemdHosts, primary: SystemdHost) => Promise<unknown>;
};

export const dataDirectory = (name: string): string => `/var/lib/postgresql/${name}`;

async function startUnit(host: SystemdHost, name: string, service: string): Promise<void> {
  await host.write(
    `/etc/systemd/system/${name}.service`,
    `[Unit]\nAfter=network.target\nStartLimitIntervalSec=0
[Service]\nUser=postgres\nRestart=always\n${service}
[Install]\nWantedBy=multi-user.target\n`,
  );
  await host.must(`systemctl enable --now ${name}`);
}

/** The recipe's pair, after a rehearsal. */
export const HOLDFAST: Contender = {
  name: 'db',
  addresses: [ADDRESS],
  port: 5432,
  async setUp(hosts) {
    const { one, two } = hosts;
    await two.authorizeOn(one);
    await one.must(`crm cluster init --name pair --address ${one.address} ${one.pduOptions}`);
    await two.must(`crm cluster join haone --address ${two.address} ${two.pduOptions}
      echo secret | crm setup postgres --address ${ADDRESS} --data new --password-file - --yes`);
    await rehearse(hosts, '--set-delay');
  },
  async untilReady(hosts) {
    await hosts.one.until('crm --wait resource cleanup');
    await hosts.one.until('sleep 1; crm status', /Failover: ready(?!.*recalculated)/);
    return (await rolesOf(hosts)).active;
  },
  switchOver: (hosts, primary) =>
    primary.must(`crm --wait resource move db-clone ${hosts.peerOf(primary).name} --until-done`),
};

/** Its client connects to both hosts, so the pause includes no proxy and no floating address. */
function patroni(name: string, port: number, timers: Readonly<Record<string, number>>): Contender {
  const api = ({ address }: SystemdHost): string => `${address}:${port + 3000}`;
  const request = (host: SystemdHost, path: string): string =>
    `curl --noproxy '*' -sS --fail-with-body -m 60 ${api(host)}/${path}`;
  const configuration = (host: SystemdHost, binaries: string): object => ({
    scope: name,
    name: host.name,
    etcd3: { host: ETCD },
    watchdog: { mode: 'off' },
    restapi: { listen: api(host), connect_address: api(host) },
    bootstrap: { dcs: { ...timers, synchronous_mode: true, postgresql: { use_pg_rewind: true } } },
    postgresql: {
      listen: `0.0.0.0:${port}`,
      connect_address: `${host.address}:${port}`,
      data_dir: dataDirectory(name),
      bin_dir: binaries,
      pgpass: `${dataDirectory(name)}.pgpass`,
      // The standby would log each of the client's attempts.
      parameters: { log_min_messages: 'log' },
      pg_hba: ['local all all trust', 'host all,replication all 0.0.0.0/0 scram-sha-256'],
      authentication: {
        superuser: { username: 'postgres', password: 'secret' },
        replication: { username: 'replicator', password: 'secret' },
      },
    },
  });
  return {
    name,
    addresses: ['10.79.0.1', '10.79.0.2'],
    port,
    setUp: (hosts) =>
      hosts.each(async (host) => {
        const binaries = (await host.must(`echo ${BINARIES}`)).trim();
        await host.write(`/etc/${name}.yml`, JSON.stringify(configuration(host, binaries)));
        await startUnit(host, name, `ExecStart=/usr/bin/patroni /etc/${name}.yml`);
      }),
    async untilReady(hosts) {
      let primary = hosts.one;
      const isReplicating = async (): Promise<boolean> => {
        primary = hosts.peerOf(primary);
        const script = `${request(primary, 'primary')} | grep '"sync_state": "sync"' &&
          ${request(hosts.peerOf(primary), 'sync')}`;
        return (await hosts.client.run(script)).code === 0;
      };
      await eventually(`${name} has a synchronous standby`, isReplicating, HOST_WAIT);
      return primary;
    },
    switchOver(hosts, primary) {
      const body = JSON.stringify({ leader: primary.name, candidate: hosts.peerOf(primary).name });
      return hosts.client.must(`${request(primary, 'switchover')} -d @-`, body);
    },
  };
}

export const PATRONI_DEFAULT = patroni('patroni-default', 5441, {});

/** The minimum timers of Patroni's manual. A crashed primary fails over at once. */
export const PATRONI_FASTEST = patroni('patroni-fastest', 5442, {
  ttl: 20,
  loop_wait: 1,
  retry_timeout: 3,
  primary_start_timeout: 0,
  primary_stop_timeout: 5,
});

/** A server without a standby, which systemd restarts. */
export const ONE_SERVER: Contender = {
  name: 'one-server',
  addresses: ['10.79.0.1'],
  port: 5443,
  async setUp({ one }) {
    const data = dataDirectory(ONE_SERVER.name);
    const binaries = (await one.must(`echo ${BINARIES}`)).trim();
    await one.must(`su postgres -c 'cd /; ${binaries}/initdb --pwfile <(echo secret) ${data}'
      echo 'host all all 0.0.0.0/0 scram-sha-256' >>${data}/pg_hba.conf`);
    const command = `${binaries}/postgres -D ${data} -h 0.0.0.0 -p ${ONE_SERVER.port}`;
    // After a power cut, another contender may have the PID in this file.
    const cleanup = `rm -f ${data}/postmaster.pid`;
    await startUnit(one, ONE_SERVER.name, `ExecStartPre=${cleanup}\nExecStart=${command} -k ''`);
  },
  untilReady: ({ one }) => Promise.resolve(one),
};

export const CONTENDERS = [HOLDFAST, PATRONI_DEFAULT, PATRONI_FASTEST, ONE_SERVER];

/** Returns the reason why the comparison cannot run here, or false. */
export function missingForContenders(): string | false {
  return (
    missingSystemdHosts(PACKAGES) || missing({ packages: ['etcd-server', 'python3-psycopg2'] })
  );
}

/** Patroni's etcd has one member, outside the pair, and never fails. */
export async function setUpContenders(hosts: SystemdHosts): Promise<void> {
  const urls = `--listen-client-urls http://${ETCD} --advertise-client-urls http://${ETCD}`;
  hosts.client.start(`exec etcd --data-dir /run/etcd ${urls} &>/dev/null`);
  await hosts.each((host) => host.install(...PACKAGES));
  for (const { setUp } of CONTENDERS) await setUp(hosts);
}
