/** A web application that keeps its orders in a database on the same node. */
import { MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import type { SystemdHost } from '@holdfast/harness/systemd-hosts.js';
import {
  ADDRESS,
  type Application,
  readSource,
  SETUP_SERVICE,
  unitCommands,
} from './application.ts';

export const SCHEMA = 'create table orders (n int, note text); create index numbers on orders (n)';

/** Each row copies the disks into memory. */
export const SMALL_MARIADB = '[mariadbd]\ninnodb_log_file_size=8M\ninnodb_buffer_pool_size=32M\n';
/** With Debian's limit, a node whose volume hangs would be fenced only after 15 minutes. */
const SHORT_STOP = '[Service]\nTimeoutStopSec=90\n';

async function installShop(host: SystemdHost, store: string, user: string): Promise<void> {
  await host.write('/opt/shop.py', readSource('shop.py'), 0o755);
  const unit = `[Service]\nUser=${user}\nExecStart=/opt/shop.py ${store}\n`;
  await host.write('/etc/systemd/system/shop.service', unit);
  await host.must('systemctl daemon-reload');
}

export const POSTGRES: Application = {
  key: 'postgres',
  name: 'PostgreSQL',
  packages: ['postgresql'],
  hasEngines: false,
  storage: { kind: 'disk', directory: '/var/lib/postgresql' },
  ...unitCommands('shop'),
  signalDatabaseCommand: (signal) => `pkill -${signal} -x postgres`,
  install: (host) => installShop(host, 'postgres', 'postgres'),
  configure: async (host) => {
    await host.must(`echo secret | crm setup postgres --address ${ADDRESS} --data new --password-file - --yes
      PGPASSWORD=secret psql -h ${ADDRESS} -U postgres -c '${SCHEMA}'`);
    return host.must(`${SETUP_SERVICE} --service shop.service --with db`);
  },
};

export const MARIADB: Application = {
  key: 'mariadb',
  name: 'MariaDB',
  packages: [],
  hasEngines: true,
  storage: { kind: 'volume', directory: '/var/lib/mysql' },
  ...unitCommands('shop'),
  signalDatabaseCommand: unitCommands('mariadb').signalCommand,
  install: async (host) => {
    await host.write('/etc/mysql/mariadb.conf.d/90-small.cnf', SMALL_MARIADB);
    await host.write('/etc/systemd/system/mariadb.service.d/stop.conf', SHORT_STOP);
    await installShop(host, 'mariadb', 'mysql');
    await host.must('systemctl enable --now mariadb');
  },
  startStandalone: ({ two }) =>
    two.must(`mariadb -e 'create database shop; use shop; ${SCHEMA}'; systemctl start shop`),
  configure: (host) =>
    host.must(`${SETUP_SERVICE} --address ${ADDRESS} --service mariadb.service --service shop.service \
      --disk ${MOCK_DISK} --data new --mount /var/lib/mysql --copy-from hatwo`),
};
