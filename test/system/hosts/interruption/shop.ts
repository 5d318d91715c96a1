/** A unit and a database that both have data before the cluster takes them over. */
import { installMockDrbd, MOCK_DISK } from '@holdfast/harness/mock-drbd.js';
import type { SystemdHost, SystemdHosts } from '@holdfast/harness/systemd-hosts.js';

export const [SHOP, DATABASE] = ['10.78.0.100', '10.78.0.110'];
export const PASSWORD = '--password-file /root/password';
export const PSQL = `PGPASSWORD=tiger PGCONNECT_TIMEOUT=10 psql -XAt -h ${DATABASE} -U postgres`;
export const CREATE_ORDERS = "-c 'create table orders as select 42 as id'";
export const SETUP_SHOP = `setup service --name shop --service shop.service --address ${SHOP} --disk ${MOCK_DISK} --data new --mount /srv/shop --check 8080`;
export const SETUP_DATABASE = `setup postgres --address ${DATABASE} --data haone`;

export async function installSoftware(host: SystemdHost): Promise<void> {
  await host.install('postgresql');
  await host.write('/root/password', 'tiger\n', 0o600);
  for (const [name, port] of Object.entries({ shop: 8080, cache: 8081 }))
    await host.write(
      `/etc/systemd/system/${name}.service`,
      `[Service]\nExecStart=/usr/bin/python3 -m http.server ${port} -d /srv/shop\n[Install]\nWantedBy=multi-user.target\n`,
    );
}

export async function prepareShop(hosts: SystemdHosts): Promise<SystemdHosts> {
  await installMockDrbd(hosts);
  await hosts.each(installSoftware);
  await hosts.one.write('/srv/shop/orders', 'order 1\n');
  await hosts.one.must(`systemctl enable --now shop
    echo host all all samenet scram-sha-256 >>/etc/postgresql/*/main/pg_hba.conf
    runuser -u postgres -- psql -Xq ${CREATE_ORDERS}`);
  return hosts;
}

export const readShop = ({ client }: SystemdHosts, address = `${SHOP}:8080`): Promise<string> =>
  client.until(`curl -fsS -m 5 --noproxy '*' http://${address}/orders`, /^order 1$/m);

export const readDatabase = ({ client }: SystemdHosts): Promise<string> =>
  client.until(`${PSQL} -c 'table orders'`, /^42$/m);
