/** The services that run both on the pair and on the control. Each has its own port, and on the pair its own address. */
import { MOCK_DISK, SECOND_MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import type { SystemdHost } from '@holdfast/harness/systemd-hosts.js';

export const CONTROL_NAME = 'hathree';
export const CONTROL_ADDRESS = '10.79.0.3';
/** The servers outside the hosts have this address, and one port for each of their users. */
export const UPSTREAM_ADDRESS = '10.79.0.254';
export const UPSTREAM_PORTS = { api: 8090, feed: 8091, uploader: 8092 } as const;
export const SITE_TLS_PORT = 8443;

export type ServiceName = 'site' | 'api' | 'feed' | 'shop' | 'cart' | 'wiki' | 'ledger';

export type Service = {
  readonly name: ServiceName;
  readonly address: string;
  readonly port: number;
  /** The options of `crm setup service`, except for the name, the address and the check. */
  readonly options: string;
  /** Defaults to the page /health at the address. */
  readonly check?: string;
  /** Stops and starts the service on the control. */
  readonly restartCommand: string;
};

/** Services without a volume keep their orders on storage that both nodes share, as they would on NFS. */
export function ordersOf(name: ServiceName, host: Pick<SystemdHost, 'name'>): string {
  return `/srv/share/${host.name === CONTROL_NAME ? 'control' : 'pair'}/${name}`;
}

/** Returns the directory whose files make a service fail on one host. */
export const faultsOf = (name: ServiceName): string => `/etc/served/${name}`;

export const composeOf = (name: ServiceName): string =>
  `docker compose -f /opt/${name}/compose.yaml`;

export const feedCommand = (host: Pick<SystemdHost, 'name'>): string =>
  `/opt/app.py feed 8103 ${ordersOf('feed', host)} upstream.test ${UPSTREAM_PORTS.feed}`;

const NODE = { name: 'haone' };

/** The order is that of the setup. */
export const SERVICES: Readonly<Record<ServiceName, Service>> = {
  site: {
    name: 'site',
    address: '10.79.0.111',
    port: 8101,
    options: '--service pages.service --service nginx.service --disk none',
    check: `https://10.79.0.111:${SITE_TLS_PORT}/health`,
    restartCommand: 'systemctl restart pages nginx',
  },
  api: {
    name: 'api',
    address: '10.79.0.112',
    port: 8102,
    options: '--service api.service --disk none',
    restartCommand: 'systemctl restart api',
  },
  feed: {
    name: 'feed',
    address: '10.79.0.113',
    port: 8103,
    options: `--service '${feedCommand(NODE)}' --disk none`,
    restartCommand: 'systemctl restart feed',
  },
  shop: {
    name: 'shop',
    address: '10.79.0.114',
    port: 8104,
    options: `--service mariadb.service --service shop.service --disk ${MOCK_DISK} --data new --mount /var/lib/mysql --copy-from hatwo`,
    restartCommand: 'systemctl stop shop mariadb; systemctl start mariadb; systemctl start shop',
  },
  cart: {
    name: 'cart',
    address: '10.79.0.115',
    port: 8105,
    options: `--compose /opt/cart/compose.yaml --local ${ordersOf('cart', NODE)}`,
    check: 'http://cart.test:8105/health',
    restartCommand: `${composeOf('cart')} up -d --force-recreate`,
  },
  wiki: {
    name: 'wiki',
    address: '10.79.0.116',
    port: 8106,
    options: `--compose /opt/wiki/compose.yaml --disk ${SECOND_MOCK_DISK} --data new --mount /srv/wiki`,
    restartCommand: `${composeOf('wiki')} up -d --force-recreate`,
  },
  ledger: {
    name: 'ledger',
    address: '10.79.0.117',
    port: 8108,
    options: '--service ledger.service --with wiki-volume',
    restartCommand: 'systemctl restart ledger',
  },
};
